package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Completes the pending requests of a simulated node, each with exactly one outcome. */
final class SimClients {
    /**
     * The outcome of a request that is known.
     *
     * @param applied the index of a write, or of the state that a read has seen
     * @param entry of a write that is done
     */
    record Result(long applied, Optional<Entry> entry, Optional<Rejection> rejection) {}

    private final Map<Long, Consumer<Result>> callers = new HashMap<>();
    private final Ledger ledger;
    private final Consumer<String> trace;
    private boolean premature;
    private long fullLogs;
    private long awaitedUpgrades;

    SimClients(Ledger ledger, Consumer<String> trace) {
        this.ledger = ledger;
        this.trace = trace;
    }

    /** Injects a bug: from now on, clients get their response before the commit. */
    void respondBeforeCommit() {
        premature = true;
    }

    /** The caller gets the result in the middle of a step, so it may only schedule something. */
    void await(long request, Consumer<Result> caller) {
        callers.put(request, caller);
    }

    private void respond(long request, Result result) {
        Consumer<Result> caller = callers.remove(request);
        if (caller != null) caller.accept(result);
    }

    void onMembers(LeaderAction.RespondMembers answer) {
        ledger.onMembers(answer);
        respond(
                answer.request(),
                new Result(answer.at().index().value(), Optional.empty(), Optional.empty()));
    }

    void onAccepted(SimNode n, LeaderAction.Accept accepted) {
        if (premature) ledger.onWritten(accepted.request(), accepted.entry());
        else n.pending.put(accepted.entry().index().value(), accepted);
    }

    void onRejected(LeaderAction.Reject rejected) {
        if (rejected.rejection().reason().contains("its snapshots fail")) fullLogs++;
        if (rejected.rejection().awaitsUpgrade()) awaitedUpgrades++;
        respond(
                rejected.request(),
                new Result(0, Optional.empty(), Optional.of(rejected.rejection())));
    }

    /** How many requests were rejected because snapshots fail. */
    long fullLogs() {
        return fullLogs;
    }

    long awaitedUpgrades() {
        return awaitedUpgrades;
    }

    private void outcome(long request, String outcome) {
        trace.accept("  #" + request + " " + outcome);
        ledger.onOutcome(request, outcome);
    }

    void onApplied(SimNode n, Entry entry) {
        LeaderAction.Accept accepted = n.pending.remove(entry.index().value());
        if (accepted == null) return;
        if (accepted.entry().equals(entry.id())) {
            trace.accept("  #" + accepted.request() + " done at " + entry.id());
            ledger.timestamps().onWritten(n, accepted.request(), entry);
            ledger.onWritten(accepted.request(), entry.id());
            ledger.sessions().onWritten(entry);
            respond(
                    accepted.request(),
                    new Result(n.applied, Optional.of(entry), Optional.empty()));
        } else {
            outcome(accepted.request(), "unknown: another entry took its place");
        }
    }

    /** A request whose entry is covered by a restored snapshot has an unknown outcome. */
    void onRestored(SimNode n) {
        SortedMap<Long, LeaderAction.Accept> below = n.pending.headMap(n.applied + 1);
        for (LeaderAction.Accept a : below.values()) {
            outcome(a.request(), "unknown: a snapshot stands for it");
        }
        below.clear();
        answerReads(n);
    }

    void answerReads(SimNode n) {
        for (SimNode.WaitingRead r : List.copyOf(n.reads)) {
            if (r.at().value() > n.applied) continue;
            n.reads.remove(r);
            trace.accept("  #" + r.request() + " reads the state at " + n.applied);
            ledger.timestamps().onRead(n, r.request());
            ledger.onRead(r.request(), n.applied);
            respond(r.request(), new Result(n.applied, Optional.empty(), Optional.empty()));
        }
    }

    /**
     * The leader's step has failed, so its state knows nothing of this message. The real actor
     * registers each request before the step, and completes it when it stops.
     */
    void onDiscarded(Message message, String why) {
        String unknown = "unknown: " + why;
        if (message instanceof Local.Propose m) outcome(m.request(), unknown);
        else if (message instanceof MachineMessage.Acknowledge m) outcome(m.request(), unknown);
        else if (message instanceof Local.OpenSession m) outcome(m.request(), unknown);
        else if (message instanceof Local.CloseSession m) outcome(m.request(), unknown);
        else if (message instanceof Local.MarkSnapshot m) outcome(m.request(), unknown);
        else if (message instanceof Local.Activate m) outcome(m.request(), unknown);
        else if (message instanceof Local.Read m) outcome(m.request(), "rejected: " + why);
        else if (message instanceof Local.LeaseRead m) outcome(m.request(), "rejected: " + why);
        else if (message instanceof MembershipMessage.ChangeMembers m) {
            outcome(m.request(), unknown);
        }
    }

    /** The leader's process or actor has stopped. */
    void onLeaderEnded(SimNode n, String why) {
        for (LeaderAction.Accept a : n.pending.values()) outcome(a.request(), "unknown: " + why);
        for (SimNode.WaitingRead r : n.reads) outcome(r.request(), "rejected: " + why);
        for (long read : n.leader.reads().all()) outcome(read, "rejected: " + why);
        List<Long> changes =
                n.leader.replication().map(r -> r.membership().requests()).orElse(List.of());
        for (long change : changes) outcome(change, "unknown: " + why);
        for (long request :
                n.leader.replication().map(r -> r.deferred().numbers()).orElse(List.of())) {
            outcome(request, "unknown: " + why);
        }
        n.pending.clear();
        n.reads.clear();
    }

    void onAbandon(SimNode n, LeaderAction.Abandon a) {
        for (Map.Entry<Long, LeaderAction.Accept> p : n.pending.entrySet()) {
            boolean unsent = p.getKey() >= a.unsentFrom().value();
            if (unsent) ledger.onRejected(p.getValue().entry());
            outcome(p.getValue().request(), (unsent ? "rejected: " : "unknown: ") + a.reason());
        }
        n.pending.clear();
        for (SimNode.WaitingRead r : n.reads) outcome(r.request(), "rejected: " + a.reason());
        n.reads.clear();
    }
}
