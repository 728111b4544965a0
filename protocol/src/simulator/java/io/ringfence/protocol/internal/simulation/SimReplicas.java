package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for {@code ReplicaActor}: runs a replica's rules, writes their events, and carries out
 * their actions. {@link SimSnapshots} carries out the actions that concern snapshots.
 */
final class SimReplicas {
    private final SimCluster world;
    private final SimRules rules;
    private final SimHosts hosts;
    private final SimLinks links;
    private final Ledger ledger;
    private final SimClients clients;
    private final SimTrace trace;
    private long steps;

    SimReplicas(SimCluster world) {
        this.world = world;
        this.rules = world.rules();
        this.hosts = world.hosts();
        this.links = world.links();
        this.ledger = world.ledger();
        this.clients = world.clients();
        this.trace = world.trace();
    }

    /** How many messages the replicas have handled. */
    long steps() {
        return steps;
    }

    /** The replica has replayed its journal. Resets its state machine and its background jobs. */
    void recover(SimNode n) {
        n.reset();
        n.store.jobs.clear();
        n.checkpoints.clear();
        perform(n, rules.of(n).on(n.state, n.volatileState, new Local.Recovered()).actions());
    }

    void tick(SimNode n, Local.Tick tick) {
        perform(n, rules.of(n).on(n.state, n.volatileState, tick).actions());
    }

    /** Handles a message from the replica's own process. */
    void tell(SimNode n, Message message) {
        receive(n, n.id, message);
    }

    void receive(SimNode n, ReplicaId sender, Message m) {
        steps++;
        if (world.isStale(n, n.volatileState.nowMillis())) {
            n.volatileState = rules.of(n).at(n.volatileState, n.host.nowMillis);
        }
        if (!n.taker.isIdle()) n.volatileState = n.volatileState.limited(n.taker.limit(n));
        if (n.altered) ledger.divergence().onAltered(n);
        ReplicaState before = n.state;
        ReplicaDecision decision = rules.of(n).on(before, n.volatileState, m);
        if (trace.isOn()) trace.line("> " + n + " receives " + SimTrace.describe(m));
        if (!decision.events().isEmpty()) {
            meanwhile(n, ReplicaRules.fold(before, decision.events()));
        }
        if (n.lacksRoomFor(decision.events())) {
            world.lifecycle().failJournal(n);
            return;
        }
        if (!decision.events().isEmpty() && n.crash != SimNode.Crash.NONE) {
            tearWrite(n, decision.events());
            return;
        }
        ledger.onDecision(before, decision);
        for (Event event : decision.events()) write(n, event);
        if (!decision.events().isEmpty() && world.lifecycle().replaceIfRefused(n)) {
            world.lifecycle().crash(n);
            return;
        }
        n.clock = n.clock.after(decision.events(), n.host.nowMillis);
        for (Action action : decision.actions()) perform(n, sender, m, action);
        TransferLedger.onReceived(n, m);
        if (trace.isOn()) trace.line(ReplicaLines.replica(n.state, n.volatileState));
    }

    /** Models a write that is slow enough for all appends in flight to arrive during it. */
    private void meanwhile(SimNode n, ReplicaState written) {
        List<Message.Append> waiting = new ArrayList<>();
        // Applying an entry may give a local leader its state, and that leader may then send.
        for (Packet p : List.copyOf(links.inFlight())) {
            if (!p.to().equals(n.id) || links.isCut(p)) continue;
            if (p.message() instanceof Message.Append m) waiting.add(m);
            Optional<Committed> early =
                    rules.of(n).committedEarly(written, n.volatileState, waiting);
            if (trace.isOn()) {
                early.ifPresent(c -> trace.line("  meanwhile apply up to " + c.index()));
            }
            early.ifPresent(c -> applyUpTo(n, c.log(), c.index()));
        }
    }

    private void tearWrite(SimNode n, List<Event> events) {
        int written = 0;
        if (n.crash == SimNode.Crash.AFTER) written = events.size();
        if (n.crash == SimNode.Crash.IN) written = events.size() / 2;
        for (Event event : events.subList(0, written)) write(n, event);
        world.lifecycle().crash(n);
    }

    void write(SimNode n, Event event) {
        ReplicaState before = n.state;
        n.state = before.apply(event);
        n.journal.add(event);
        if (trace.isOn()) trace.line("  write " + ReplicaLines.event(event));
        ledger.onEvent(before, event, n.state);
        world.quorumCheck().onEvent(n, before, event);
        LogLedger.onEvent(n);
        ledger.divergence().onEvent(n, before, event);
        ledger.snapshots().onEvent(n, before.snapshots(), event);
    }

    /** Carries out actions that no message has caused. */
    void perform(SimNode n, List<Action> actions) {
        for (Action action : actions) perform(n, n.id, null, action);
    }

    private void perform(SimNode n, ReplicaId sender, Message received, Action action) {
        if (trace.isOn() && !(action instanceof Action.Keep)) {
            trace.line("  " + ReplicaLines.action(action));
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
            links.send(new Packet(n.id, to, true, withNode(n, withClocks(n, a.response()))));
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
            world.snapshots().perform(n, action);
            if (action instanceof Action.Restore) {
                world.releases().onRead(n);
                clients.onRestored(n);
                applyUpTo(n, n.state.log(), Index.ZERO);
            }
        }
    }

    /** Without real time the nodes' clocks are unrelated, so responses have no readings. */
    private Response withClocks(SimNode n, Response response) {
        if (!hosts.hasRealTime()) return response;
        world.times().onRead(n);
        return n.clock.addTo(response, new Moment(n.host.nowMillis, n.host.wallMillis));
    }

    private Response withNode(SimNode n, Response response) {
        if (response instanceof Response.ProbeAnswer m) return m.with(ledger.consents().of(n.id));
        return response instanceof Response.Appended appended
                ? appended.with(n.host.reading())
                : response;
    }

    private void applyUpTo(SimNode n, Log log, Index commit) {
        while (n.applied < commit.value() && !n.lost) {
            Entry entry = log.entry(Index.of(n.applied + 1));
            n.digest = Ledger.digest(n.digest, entry);
            if (n.faultyApply && SimFaults.miscount(n, entry)) ledger.divergence().onAltered(n);
            n.chain = Ledger.chain(n.chain, entry);
            ledger.onApplied(n, n.applied, entry, n.digest);
            n.chains.put(++n.applied, n.chain);
            world.releases().onRead(n);
            ledger.decisions().onApplied(n, entry, rules.safety());
            clients.onApplied(n, entry);
        }
        clients.answerReads(n);
        ledger.decisions().handOver(n).ifPresent(state -> world.leaders().tell(n, state));
    }
}
