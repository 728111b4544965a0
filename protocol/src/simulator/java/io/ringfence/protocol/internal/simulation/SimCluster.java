package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One simulated group. This class connects its parts, and hands ticks and packets to its replicas
 * and leaders. A seed or a script drives the parts one operation at a time, and the same operations
 * give the same run.
 */
final class SimCluster {
    private final SortedMap<ReplicaId, SimNode> nodes = new TreeMap<>();
    private final SimSettings settings;
    private final SimHosts hosts;
    private final SimRules rules;
    private final SimLinks links;
    private final SimTrace trace = new SimTrace();
    private final Ledger ledger;
    private final TimeLedger times = new TimeLedger(this);
    private final GrowthLedger growth = new GrowthLedger(this);
    private final ReleaseLedger releases;
    private final SimQuorumCheck quorumCheck;
    private final SimClients clients;
    private final SimFaults faults;
    private final SimLifecycle lifecycle;
    private final SimReplicas replicas;
    private final SimSnapshots snapshots;
    private final SimLeaders leaders;
    private final SimCalls calls;

    SimCluster(SafetyRules safety, int voters, SimSettings settings) {
        this(safety, voters, settings, new SimHosts());
    }

    SimCluster(SafetyRules safety, int voters, SimSettings settings, SimHosts hosts) {
        this.settings = settings;
        this.hosts = hosts;
        this.rules = new SimRules(safety, voters, settings);
        this.links = new SimLinks(hosts);
        this.ledger = new Ledger(settings.snapshots());
        if (settings.effects()) ledger.decisions().useEffects();
        this.releases = new ReleaseLedger(ledger.decisions());
        this.quorumCheck = new SimQuorumCheck(nodes.values(), ledger);
        this.clients = new SimClients(ledger, trace::line);
        this.faults = new SimFaults(trace::line);
        // These parts call one another, so their constructors take only the parts above.
        this.lifecycle = new SimLifecycle(this);
        this.replicas = new SimReplicas(this);
        this.snapshots = new SimSnapshots(this);
        this.leaders = new SimLeaders(this);
        this.calls = new SimCalls(this);
        for (int i = 1; i <= voters + settings.joiners(); i++) {
            ReplicaId id = ReplicaId.of("r" + i);
            SimNode node = new SimNode(id, hosts.host(id), new SimTaker(settings.snapshots()));
            node.joins = i > voters;
            node.leader = LeaderState.blank(rules.roster(node), node.id, settings.leader());
            nodes.put(node.id, node);
        }
    }

    SimNode node(ReplicaId id) {
        return nodes.get(id);
    }

    SortedMap<ReplicaId, SimNode> nodes() {
        return nodes;
    }

    SimSettings settings() {
        return settings;
    }

    SimHosts hosts() {
        return hosts;
    }

    SimRules rules() {
        return rules;
    }

    SimLinks links() {
        return links;
    }

    SimTrace trace() {
        return trace;
    }

    Ledger ledger() {
        return ledger;
    }

    TimeLedger times() {
        return times;
    }

    GrowthLedger growth() {
        return growth;
    }

    ReleaseLedger releases() {
        return releases;
    }

    SimQuorumCheck quorumCheck() {
        return quorumCheck;
    }

    SimClients clients() {
        return clients;
    }

    SimFaults faults() {
        return faults;
    }

    SimLifecycle lifecycle() {
        return lifecycle;
    }

    SimReplicas replicas() {
        return replicas;
    }

    SimSnapshots snapshots() {
        return snapshots;
    }

    SimLeaders leaders() {
        return leaders;
    }

    SimCalls calls() {
        return calls;
    }

    /** The node's clocks move by that much, beyond real time, and then its actors get a tick. */
    void tick(SimNode n, long millis, long wallJumpMillis, long chance) {
        n.host.nowMillis += millis;
        n.host.wallMillis = Math.max(0, n.host.wallMillis + millis + wallJumpMillis);
        if (!n.up) return;
        n.volatileState =
                n.volatileState
                        .skipping(settings.skipping(chance).withSecondCopy(n.hasFile))
                        .limited(n.taker.onTick(n));
        Local.Tick tick = new Local.Tick(n.host.nowMillis, n.host.wallMillis, chance);
        if (!n.host.hangs) {
            snapshots.relieve(n);
            replicas.tick(n, tick);
        }
        if (!n.up || !n.leading) return;
        ledger.decisions().storedTimers().onTick(n, chance);
        leaders.tell(n, ledger.decisions().effects().after(tick, n, ledger));
    }

    /** As in the actors: before a message, the rules get the time if theirs is one tick old. */
    boolean isStale(SimNode n, long knownMillis) {
        return hosts.hasRealTime() && n.host.nowMillis - knownMillis >= settings.tickMillis();
    }

    /** Whether the node's actors need a tick only once in each heartbeat interval. */
    boolean isIdle(SimNode n) {
        return rules.of(n).isIdle(n.volatileState) && (!n.leading || leaders.isIdle(n));
    }

    /** Delivers a packet, unless its link is cut or its receiver is down. */
    void deliver(Packet p) {
        SimNode n = nodes.get(p.to());
        if (links.isCut(p) || !n.up) return;
        if (!p.toLeader()) replicas.receive(n, p.from(), p.message());
        else if (n.leading) leaders.tell(n, SimLinks.asUnderstood(nodes.get(p.from()), p));
    }
}
