package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.CloseSession;
import io.ringfence.protocol.internal.message.Local.MarkSnapshot;
import io.ringfence.protocol.internal.message.Local.OpenSession;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.util.Optional;

/** Decides whether the leader accepts a request, and appends those that need no state machine. */
final class LeaderAdmission {
    private final SafetyRules rules;
    private final LeaderSnapshots snapshots;
    private final LeaderEntries entries;
    private final LeaderMembers members;

    LeaderAdmission(
            SafetyRules rules,
            LeaderSnapshots snapshots,
            LeaderEntries entries,
            LeaderMembers members) {
        this.rules = rules;
        this.snapshots = snapshots;
        this.entries = entries;
        this.members = members;
    }

    void onOpenSession(LeaderStep step, OpenSession m) {
        propose(step, m.request(), new Content.OpenSession(m.limits(), true));
    }

    void onCloseSession(LeaderStep step, CloseSession m) {
        propose(step, m.request(), new Content.CloseSession(m.session()));
    }

    /** The marker makes all replicas take a snapshot at the same index. */
    void onMark(LeaderStep step, MarkSnapshot m) {
        Optional<Rejection> why = rejection(step, 0).or(() -> LeaderLogLimit.markerRejection(step));
        if (!passes(step, m.request(), why)) return;
        Log log = step.replication().log();
        Content.SnapshotMarker marker =
                new Content.SnapshotMarker(m.purgesUpTo().min(log.lastId().index()));
        append(step, m.request(), marker);
    }

    private void propose(LeaderStep step, long request, Content content) {
        if (admits(step, request, 0)) append(step, request, content);
    }

    private void append(LeaderStep step, long request, Content content) {
        step.act(new LeaderAction.Accept(request, entries.append(step, content)));
        step.appended();
    }

    /** Rejects the request, and returns false, if nothing of that size can be appended now. */
    boolean admits(LeaderStep step, long request, int bytes) {
        Optional<Rejection> why = rejection(step, bytes);
        if (why.isEmpty()) {
            snapshots.makeRoom(step);
            why = rules.heedsLogLimit(LeaderLogLimit.rejection(step, bytes));
        }
        return passes(step, request, why);
    }

    private static boolean passes(LeaderStep step, long request, Optional<Rejection> why) {
        if (why.isPresent()) step.act(new LeaderAction.Reject(request, why.get()));
        return why.isEmpty();
    }

    boolean isLeaving(LeaderStep step) {
        return members.isLeaving(step);
    }

    /** Applies backpressure: a request that exceeds a limit is rejected, not queued. */
    private Optional<Rejection> rejection(LeaderStep step, int bytes) {
        LeaderSettings settings = step.settings();
        if (bytes > settings.commandBytesMax()) {
            return Optional.of(new Rejection.TooLarge(bytes, settings.commandBytesMax()));
        }
        if (step.state().phase() != LeaderPhase.SERVING) {
            return Optional.of(new Rejection.NotServing(notServing(step.state())));
        }
        if (members.isLeaving(step)) return Optional.of(leaving(step));
        Replication r = step.replication();
        long pending = r.log().lastId().index().minus(r.commitIndex());
        boolean full =
                pending >= settings.pendingEntriesMax()
                        || r.pendingBytes() + bytes > settings.pendingBytesMax();
        return full
                ? Optional.of(new Rejection.Overloaded(settings.heartbeatMillis()))
                : Optional.empty();
    }

    static Rejection leaving(LeaderStep step) {
        return new Rejection.NotServing(
                step.localReplica() + " was removed, and another replica leads next");
    }

    static String notServing(LeaderState s) {
        ServingState serving = s.serving().elsewhere();
        return serving instanceof ServingState.NotServing n ? n.reason() : s.phase().name();
    }
}
