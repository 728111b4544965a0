package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Failure;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Moment;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.leader.LeaderAction;
import io.ringfence.protocol.leader.LeaderDecision;
import io.ringfence.protocol.leader.LeaderLines;
import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.log.Committed;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.message.MembershipMessage;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import io.ringfence.protocol.replica.Action;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaClock;
import io.ringfence.protocol.replica.ReplicaDecision;
import io.ringfence.protocol.replica.ReplicaLines;
import io.ringfence.protocol.replica.ReplicaRules;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.SafetyRules;
import io.ringfence.protocol.replica.VolatileState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One simulated group: its replicas, their disks and messages, driven one operation at a time by a
 * seed or a script. It is deterministic: the same operations give the same run.
 */
final class SimCluster {
    /** The real time at the start, at which all wall clocks are right. */
    static final long START_MILLIS = 1_000_000;

    /** A message in flight. */
    record Packet(ReplicaId from, ReplicaId to, boolean toLeader, Message message) {}

    private final SafetyRules safety;
    private final SimSettings configured;
    private final SimHosts hosts;
    private final SimLinks links;
    private final Ledger ledger;
    private final TimeLedger times = new TimeLedger(this);
    private final GrowthLedger growth = new GrowthLedger(this);
    private final ReleaseLedger releases;
    private final SimGrowth plain;
    private final SimShell shell;
    private final SimClients clients;
    private final SimFaults faults;
    private final SimQuorumCheck quorumCheck;

    private final ReplicaRules joiner;
    private final LeaderRules rules;

    private final SortedMap<ReplicaId, SimNode> nodes = new TreeMap<>();
    private final SortedMap<Long, String> commands = new TreeMap<>();
    private SimPlacement placement = SimPlacement.NOBODY;
    private Consumer<String> trace;
    private Roster roster;
    private ReplicaRules founder;
    private long ruleSteps;
    private long payloads;

    private static final Roster JOINING = Roster.joining("g");

    SimCluster(SafetyRules safety, int replicas, SimSettings configured) {
        this(safety, replicas, configured, new SimHosts());
    }

    SimCluster(SafetyRules safety, int replicas, SimSettings configured, SimHosts hosts) {
        this.hosts = hosts;
        this.links = new SimLinks(hosts);
        this.configured = configured;
        SnapshotSettings snapshots = configured.snapshots();
        String[] names = new String[replicas];
        for (int i = 0; i < replicas; i++) names[i] = "r" + (i + 1);

        this.safety = safety;
        this.joiner = rulesWith(JOINING, configured.program());
        configure(Roster.of("g", names));
        this.ledger = new Ledger(snapshots);
        if (configured.effects()) ledger.decisions().useEffects();
        this.releases = new ReleaseLedger(ledger.decisions());
        this.clients = new SimClients(ledger, this::traceLine);
        this.shell = new SimShell(ledger, configured.tuned(), this::tell, links::send, this::crash);
        this.plain = new SimGrowth(ledger.sessions());
        this.rules = configured.leaderRules(safety, plain);
        this.faults = new SimFaults(this::traceLine);
        this.quorumCheck = new SimQuorumCheck(nodes.values(), ledger);
        for (int i = 1; i <= replicas + configured.joiners(); i++) {
            ReplicaId id = ReplicaId.of("r" + i);
            SimNode node = new SimNode(id, hosts.host(id));
            node.joins = i > replicas;
            node.leader = LeaderState.blank(roster(node), node.id, configured.leader());
            nodes.put(node.id, node);
        }
    }

    private ReplicaRules rulesWith(Roster named, Program program) {
        return new ReplicaRules(safety, named, configured.times(), configured.snapshots(), program);
    }

    /** Sets the roster of the replicas that do not join. */
    void configure(Roster initial) {
        roster = initial;
        founder = rulesWith(initial, configured.program());
    }

    SimSettings settings() {
        return configured;
    }

    SimHosts hosts() {
        return hosts;
    }

    /** Sends a trace of all later steps to {@code lines}; {@code null} turns tracing off. */
    void trace(Consumer<String> lines) {
        trace = lines;
    }

    /** Without this, a leader stays until a script stops it. */
    void place(SimPlacement by) {
        placement = by;
    }

    SimClients clients() {
        return clients;
    }

    Roster roster() {
        return roster;
    }

    /** The roster in the node's configuration. */
    Roster roster(SimNode n) {
        return n.joins ? JOINING : roster;
    }

    private ReplicaRules rules(SimNode n) {
        if (n.rules != null) return n.rules;
        return n.joins ? joiner : founder;
    }

    SafetyRules safety() {
        return safety;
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

    SimFaults faults() {
        return faults;
    }

    SimQuorumCheck quorumCheck() {
        return quorumCheck;
    }

    SimLinks links() {
        return links;
    }

    SimNode node(ReplicaId id) {
        return nodes.get(id);
    }

    SortedMap<ReplicaId, SimNode> nodes() {
        return nodes;
    }

    long ruleSteps() {
        return ruleSteps;
    }

    private void traceLine(String line) {
        if (trace != null) trace.accept(line);
    }

    // Processes and disks.

    void start(SimNode n) {
        n.up = true;
        n.leader = LeaderState.blank(roster(n), n.id, n.leader.seat().settings());
        n.starts++;
        n.state = n.recovered();
        n.clock = ReplicaClock.NONE;
        replaceIfRefused(n);
        releases.onStarted(n);
        if (n.release.number() > 0) n.rules = rulesWith(roster(n), n.release.program());
        restart(n, n.starts > 1 ? " (recovered)" : "");
        if (n.leading) introduce(n);
    }

    /** As in {@code ReplicaActor}, a release has to read the newest shape in its replica's log. */
    private boolean replaceIfRefused(SimNode n) {
        int needed = SimRelease.numberOf(n.state.log().shape());
        if (needed <= n.release.number()) return false;
        traceLine("! release " + n.release.number() + " of " + n + " is refused");
        n.release = new SimRelease(needed, n.release.manual());
        n.refused = true;
        return true;
    }

    /** Notifies the leader of the replicas in the cluster, if any of them are joiners. */
    private void introduce(SimNode n) {
        if (nodes.size() == roster.voters().size()) return;
        atLeader(n, new MembershipMessage.ReplicasPresent(new TreeSet<>(nodes.keySet())));
    }

    /** Restarts only the replica, from its journal. */
    void restart(SimNode n, String remark) {
        n.crash = SimNode.Crash.NONE;
        n.volatileState = VolatileState.NONE.at(n.host.nowMillis).limited(n.logLimit);
        traceLine(ReplicaLines.replica(n.state, n.volatileState) + remark);
        recover(n);
        if (n.state.incarnation().isEmpty()) {
            atReplica(n, n.id, new Local.Start(n.id + "i" + n.starts));
        }
    }

    /** The replica has replayed its journal. Resets its state machine and its background jobs. */
    void recover(SimNode n) {
        n.reset();
        n.store.jobs.clear();
        n.checkpoints.clear();
        ReplicaDecision decision = rules(n).on(n.state, n.volatileState, new Local.Recovered());
        for (Action action : decision.actions()) perform(n, n.id, null, action);
    }

    /** A journal failure restarts the replica. A local leader is notified, and keeps running. */
    void failJournal(SimNode n) {
        restart(n, " (its journal failed)");
        if (n.leading) localReplicaFails(n, new Failure.Transient("its journal failed"));
    }

    void localReplicaFails(SimNode n, Failure failure) {
        atLeader(n, new Local.LocalReplicaFailed(failure));
    }

    void wipe(SimNode n) {
        quorumCheck.onWiped(n);
        faults.wipe(n);
    }

    void crash(SimNode n) {
        traceLine("! " + n + " crashes");
        n.up = false;
        n.store.jobs.clear();
        ledger.decisions().onProcessEnded(n);
        stopLeading(n, "its process ended");
    }

    /** All other nodes learn that {@code n} was removed from the cluster. */
    void lost(SimNode n) {
        for (SimNode other : nodes.values()) if (other != n) lost(n, other);
    }

    /** Only the node {@code at} learns that {@code n} was removed from the cluster. */
    void lost(SimNode n, SimNode at) {
        if (at.up) atReplica(at, n.id, new MembershipMessage.LeaderNodeLost(n.id));
    }

    /** Makes a stopped replica the recovery source, after a majority of the disks was lost. */
    void makeRecoverySource(SimNode n) {
        n.crash = SimNode.Crash.NONE;
        n.state = n.recovered();
        atReplica(n, n.id, new Local.FoundAnew(n.id + "a" + n.starts, false, 0));
    }

    /** Runs one step of the node's background jobs; returns false if there is none. */
    boolean work(SimNode n) {
        return n.up && shell.work(n);
    }

    private void tell(SimNode n, Message message) {
        atReplica(n, n.id, message);
    }

    void lead(SimNode n) {
        n.leading = true;
        n.leader = LeaderState.blank(roster(n), n.id, n.leader.seat().settings());
        introduce(n);
    }

    /** Stops the node's leader actor, which loses its state. */
    void stopLeader(SimNode n) {
        stopLeading(n, "it was moved");
        n.leading = false;
    }

    private void stopLeading(SimNode n, String why) {
        ledger.decisions().onLeaderEnded(n);
        clients.onLeaderEnded(n, why);
        n.leader = LeaderState.blank(roster(n), n.id, n.leader.seat().settings());
    }

    // Time.

    /** The one real time, on the scale of the wall clocks. */
    long realMillis() {
        return hosts.realMillis();
    }

    /** False in a script that moves each node's clocks by its ticks alone. */
    boolean hasRealTime() {
        return realMillis() > START_MILLIS;
    }

    /** Real time passes, and with it the clocks of all nodes. */
    void elapse(long millis) {
        hosts.elapse(millis);
    }

    /** As in the actors: before a message, the rules get the time if theirs is one tick old. */
    private boolean isStale(SimNode n, long knownMillis) {
        return hasRealTime() && n.host.nowMillis - knownMillis >= configured.tickMillis();
    }

    private List<Message> withTickIfStale(SimNode n, List<Message> input) {
        LeaderState.Clock known = n.leader.clock();
        boolean blank = known.nowMillis() == 0;
        if (blank || input.get(0) instanceof Local.Tick || !isStale(n, known.nowMillis())) {
            return input;
        }
        long chance = new SplittableRandom(known.chance()).nextLong();
        List<Message> messages = new ArrayList<>(input);
        messages.add(0, new Local.Tick(n.host.nowMillis, n.host.wallMillis, chance));
        return messages;
    }

    /** As in {@code LeaderActor}, the leader reads its clocks after the messages have arrived. */
    private LeaderState atPresent(SimNode n, List<Message> messages) {
        boolean blank = n.leader.clock().nowMillis() == 0;
        if (!hasRealTime() || blank || messages.get(0) instanceof Local.Tick) return n.leader;
        return LeaderRules.at(n.leader, new Moment(n.host.nowMillis, n.host.wallMillis));
    }

    /** Without real time the nodes' clocks are unrelated, so responses have no readings. */
    private Response withClocks(SimNode n, Response response) {
        if (!hasRealTime()) return response;
        times.onRead(n);
        return n.clock.addTo(response, new Moment(n.host.nowMillis, n.host.wallMillis));
    }

    private static Response withHeap(SimNode n, Response response) {
        return response instanceof Response.Appended appended
                ? appended.with(n.host.reading())
                : response;
    }

    /** Whether the node's actors need a tick only once in each heartbeat interval. */
    boolean isIdle(SimNode n) {
        if (!rules(n).isIdle(n.volatileState)) return false;
        if (!n.leading) return true;
        return n.pending.isEmpty()
                && rules.isIdle(n.leader)
                && !LeaderRules.needsFlush(n.leader)
                && LeaderRules.wakeAtMillis(n.leader).isEmpty();
    }

    /** The node's clocks move by that much, beyond real time, and then its actors get a tick. */
    void tick(SimNode n, long millis, long wallJumpMillis, long chance) {
        n.host.nowMillis += millis;
        n.host.wallMillis = Math.max(0, n.host.wallMillis + millis + wallJumpMillis);
        if (!n.up) return;
        n.volatileState =
                n.volatileState
                        .skipping(configured.skipping(chance).withSecondCopy(n.hasFile))
                        .limited(n.taker.onTick(n));
        Local.Tick tick = new Local.Tick(n.host.nowMillis, n.host.wallMillis, chance);
        if (!n.host.hangs) {
            relieve(n);
            ReplicaDecision decision = rules(n).on(n.state, n.volatileState, tick);
            for (Action action : decision.actions()) perform(n, n.id, null, action);
        }
        if (n.up && n.leading) atLeader(n, ledger.decisions().effects().after(tick, n, ledger));
    }

    /** As in {@code LogKeeper}. */
    private void relieve(SimNode n) {
        if (!n.taker.isIdle()) return;
        if (n.lost || n.state.log().sizeBytes() <= n.logLimit.highBytes()) return;
        if (n.store.jobs.stream().anyMatch(SimStore.Write.class::isInstance)) return;
        rules(n).relieve(n.state, n.volatileState, Index.of(n.applied), false)
                .forEach(action -> perform(n, n.id, null, action));
    }

    /** Delivers a packet, unless its link is cut or its receiver is down. */
    void deliver(Packet p) {
        SimNode n = nodes.get(p.to());
        if (links.isCut(p) || !n.up) return;
        if (!p.toLeader()) atReplica(n, p.from(), p.message());
        else if (n.leading) atLeader(n, SimLinks.asUnderstood(nodes.get(p.from()), p));
    }

    // Clients.

    /** Proposes the commands in one step, like requests that were queued together. */
    void propose(SimNode n, List<String> all) {
        List<Message> proposals = new ArrayList<>();
        for (String command : all) {
            long request = ledger.onInvoked();
            commands.put(request, command);
            proposals.add(new Local.Propose(request, Payload.utf8(command)));
        }
        atLeader(n, proposals);
    }

    /** Proposes one command, or sometimes two. */
    void propose(SimNode n) {
        payloads++;
        String first = "c" + payloads;
        if (payloads % 3 != 0) propose(n, List.of(first));
        else propose(n, List.of(first, "c" + ++payloads));
    }

    /** The session client sends or resends its current request. */
    void proposeInSession(SimNode n) {
        payloads++;
        Payload payload = Payload.utf8("c" + payloads);
        atLeader(n, ledger.sessions().next(ledger.onInvoked(), payload));
    }

    void mark(SimNode n) {
        atLeader(n, new Local.MarkSnapshot(ledger.onInvoked()));
    }

    void change(SimNode n, MemberChange change) {
        long request = ledger.onInvoked();
        atLeader(n, new MembershipMessage.ChangeMembers(request, change, Optional.empty()));
    }

    void activate(SimNode n) {
        atLeader(n, new Local.Activate(ledger.onInvoked()));
    }

    void promote(SimNode n) {
        atLeader(n, new Local.Promote());
    }

    void read(SimNode n) {
        atLeader(n, new Local.Read(ledger.onInvoked()));
    }

    // Replicas.

    private void atReplica(SimNode n, ReplicaId sender, Message m) {
        ruleSteps++;
        if (isStale(n, n.volatileState.nowMillis())) {
            n.volatileState = rules(n).at(n.volatileState, n.host.nowMillis);
        }
        if (n.altered) ledger.divergence().onAltered(n);
        ReplicaState before = n.state;
        ReplicaDecision decision = rules(n).on(before, n.volatileState, m);
        if (trace != null) traceLine("> " + n + " receives " + SimShell.line(m));
        if (!decision.events().isEmpty()) {
            meanwhile(n, ReplicaRules.fold(before, decision.events()));
        }
        if (n.lacksRoomFor(decision.events())) {
            failJournal(n);
            return;
        }
        if (!decision.events().isEmpty() && n.crash != SimNode.Crash.NONE) {
            tearWrite(n, decision.events());
            return;
        }
        ledger.onDecision(before, decision);
        for (Event event : decision.events()) write(n, event);
        if (!decision.events().isEmpty() && replaceIfRefused(n)) {
            crash(n);
            return;
        }
        n.clock = n.clock.after(decision.events(), n.host.nowMillis);
        for (Action action : decision.actions()) perform(n, sender, m, action);
        TransferLedger.onReceived(n, m);
        if (trace != null) traceLine(ReplicaLines.replica(n.state, n.volatileState));
    }

    /** Models a write that is slow enough for all appends in flight to arrive during it. */
    private void meanwhile(SimNode n, ReplicaState written) {
        List<Message.Append> waiting = new ArrayList<>();
        // Applying an entry may give a local leader its state, and that leader may then send.
        for (Packet p : List.copyOf(links.inFlight())) {
            if (!p.to().equals(n.id) || links.isCut(p)) continue;
            if (p.message() instanceof Message.Append m) waiting.add(m);
            Optional<Committed> early = rules(n).committedEarly(written, n.volatileState, waiting);
            if (trace != null) {
                early.ifPresent(c -> traceLine("  meanwhile apply up to " + c.index()));
            }
            early.ifPresent(c -> applyUpTo(n, c.log(), c.index()));
        }
    }

    private void tearWrite(SimNode n, List<Event> events) {
        int written = 0;
        if (n.crash == SimNode.Crash.AFTER) written = events.size();
        if (n.crash == SimNode.Crash.IN) written = events.size() / 2;
        for (Event event : events.subList(0, written)) write(n, event);
        crash(n);
    }

    void write(SimNode n, Event event) {
        ReplicaState before = n.state;
        n.state = before.apply(event);
        n.journal.add(event);
        if (trace != null) traceLine("  write " + ReplicaLines.event(event));
        ledger.onEvent(before, event, n.state);
        quorumCheck.onEvent(n, before, event);
        LogLedger.onEvent(n);
        ledger.divergence().onEvent(n, before, event);
        ledger.snapshots().onEvent(n, before.snapshots(), event);
    }

    private void perform(SimNode n, ReplicaId sender, Message received, Action action) {
        if (trace != null && !(action instanceof Action.Keep)) {
            traceLine("  " + ReplicaLines.action(action));
        }
        if (action instanceof Action.Reply a) {
            if (received instanceof Message.FromLeader f) {
                ledger.onResponse(n.state, f, a.response());
            }
            boolean local = received == null || received instanceof Local;
            ReplicaId to =
                    local || received instanceof SnapshotChunkMessage
                            ? a.response().leader().replica()
                            : sender;
            links.send(new Packet(n.id, to, true, withHeap(n, withClocks(n, a.response()))));
        } else if (action instanceof Action.Keep a) {
            n.volatileState = a.volatileState();
        } else if (action instanceof Action.Apply a) {
            applyUpTo(n, n.state.log(), a.commitIndex());
        } else if (action instanceof Action.Reset) {
            n.reset();
            n.store.abandon();
        } else if (action instanceof Action.ReportCritical a) {
            // Unless a disk was damaged on purpose, nothing critical ever happens.
            if (n.damaged) return;
            throw new PropertyViolation("nothing critical without damage", a.sentence());
        } else if (!(action instanceof Action.ReportDiscarded || action instanceof Action.Report)) {
            shell.perform(n, action);
            if (action instanceof Action.Restore) {
                releases.onRead(n);
                clients.onRestored(n);
                applyUpTo(n, n.state.log(), Index.ZERO);
            }
        }
    }

    private void applyUpTo(SimNode n, Log log, Index commit) {
        while (n.applied < commit.value() && !n.lost) {
            Entry entry = log.entry(Index.of(n.applied + 1));
            n.digest = Ledger.digest(n.digest, entry);
            if (n.faultyApply && SimFaults.miscount(n, entry)) ledger.divergence().onAltered(n);
            n.chain = Ledger.chain(n.chain, entry);
            ledger.onApplied(n, n.applied, entry, n.digest);
            n.chains.put(++n.applied, n.chain);
            releases.onRead(n);
            ledger.decisions().onApplied(n, entry, safety);
            clients.onApplied(n, entry);
        }
        clients.answerReads(n);
        ledger.decisions().handOver(n).ifPresent(state -> atLeader(n, state));
    }

    // Leaders.

    void atLeader(SimNode n, Message m) {
        atLeader(n, List.of(m));
    }

    private void atLeader(SimNode n, List<Message> atOnce) {
        ruleSteps++;
        LeaderState before = n.leader;
        List<Message> messages = withTickIfStale(n, atOnce);
        plain.stepOf(n);
        LeaderDecision decision =
                ledger.decisions()
                        .reads()
                        .step(() -> rules.on(atPresent(n, messages), messages))
                        .orElse(null);
        if (decision == null) {
            onFailedRead(n, messages);
            return;
        }
        boolean quiet = atOnce.get(0) instanceof Local.Tick && decision.actions().isEmpty();
        if (trace != null && !quiet) {
            for (Message m : atOnce) {
                traceLine("> leader at " + n + " receives " + SimShell.line(m));
            }
        }
        n.leader = decision.state();
        ledger.decisions().offer(n);
        ledger.onLeader(before, n.leader);
        growth.onLeader(n, before, messages, decision.actions());
        releases.onLeader(n, before, messages);
        LogLedger.onLeader(n, before);
        SimHolds.onLeader(n, before);
        if (hasRealTime()) times.onLeader(n, before, messages);
        for (LeaderAction action : decision.actions()) perform(n, action);
        if (trace != null && before.phase() != n.leader.phase()) {
            traceLine(LeaderLines.leader(n.leader));
        }
    }

    /** The exception has discarded the whole step, and the leader's actor restarts. */
    private void onFailedRead(SimNode n, List<Message> messages) {
        traceLine("! the leader at " + n + " cannot read its state");
        for (Message m : messages) {
            if (m instanceof Local.Propose p) ledger.onOutcome(p.request(), "unknown: no state");
            if (m instanceof MachineMessage.Acknowledge a) {
                ledger.onOutcome(a.request(), "unknown: no state");
            }
        }
        stopLeading(n, "a read failed");
        placement.onRestart(n);
    }

    private void perform(SimNode n, LeaderAction action) {
        if (trace != null) traceLine("  " + LeaderLines.action(action));
        if (action instanceof LeaderAction.Send a) {
            links.send(new Packet(n.id, a.to(), false, a.message()));
        } else if (action instanceof LeaderAction.Publish a) {
            if (a.state() instanceof ServingState.Serving s) ledger.onServing(n.leader, s.epoch());
        } else if (action instanceof LeaderAction.Accept a) {
            clients.onAccepted(n, a);
        } else if (action instanceof LeaderAction.Reject a) {
            clients.onRejected(a);
            ledger.onOutcome(a.request(), "rejected");
        } else if (action instanceof LeaderAction.AllowRead a) {
            n.reads.add(new SimNode.WaitingRead(a.request(), a.at()));
            clients.answerReads(n);
        } else if (action instanceof LeaderAction.RespondMembers a) {
            clients.onMembers(a);
        } else if (action instanceof LeaderAction.RespondUnknown a) {
            ledger.onOutcome(a.request(), "unknown: " + a.reason());
        } else if (action instanceof LeaderAction.Abandon a) {
            clients.onAbandon(n, a);
        } else if (action instanceof LeaderAction.TakeState a) {
            ledger.decisions().want(n, a.fence());
        } else if (action instanceof LeaderAction.HandOver) {
            placement.onHandOver(n);
        } else if (action instanceof LeaderAction.End) {
            placement.onEnd(n);
        }
    }
}
