package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Members.Aim;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local.SnapshotChecked;
import io.ringfence.protocol.internal.message.Local.SnapshotLost;
import io.ringfence.protocol.internal.replica.VolatileState.DiskCheck;
import java.util.List;
import java.util.Optional;

/**
 * Verifies a replica's snapshot on disk before the replica becomes a voter. Otherwise corruption
 * would only show at its next start, when the group already relies on it.
 */
final class ReplicaDiskCheck {
    private final SafetyRules rules;
    private final ReplicaRestore restore;

    ReplicaDiskCheck(SafetyRules rules, ReplicaRestore restore) {
        this.rules = rules;
        this.restore = restore;
    }

    /** While the check is pending, the replica reports to the leader that it is still restoring. */
    static boolean isAwaited(ReplicaState s, VolatileState volatileState) {
        return !volatileState.isDiskChecked() && isAboutToVote(s);
    }

    /** A learner that is to be promoted, or a recovering replica that is to be readmitted. */
    private static boolean isAboutToVote(ReplicaState s) {
        if (s.standing().isRecovering()) return s.recovery().started();
        return s.founding()
                .flatMap(f -> s.log().memberHistory().namedMembers(f))
                .map(named -> named.members().learners().get(s.replica()))
                .filter(Aim::votes)
                .isPresent();
    }

    /** Called for each append, which may have changed whether a check is due. */
    static VolatileState next(ReplicaState s, VolatileState volatileState) {
        if (!isAboutToVote(s)) return volatileState.with(DiskCheck.DUE);
        boolean due = volatileState.unreported().check() == DiskCheck.DUE;
        // An incoming snapshot is checked anyway before it is installed.
        if (!due || volatileState.transfer().isPresent()) return volatileState;
        return volatileState.with(
                s.snapshot().isPresent() ? DiskCheck.UNDER_WAY : DiskCheck.PASSED);
    }

    static List<Action> startIfDue(ReplicaState s, VolatileState before, VolatileState now) {
        boolean starts =
                now.unreported().check() == DiskCheck.UNDER_WAY
                        && before.unreported().check() != DiskCheck.UNDER_WAY;
        return starts ? List.of(new Action.CheckSnapshot(s.snapshot().orElseThrow())) : List.of();
    }

    /** A damaged snapshot is handled as it would be at startup. */
    ReplicaDecision onChecked(ReplicaState s, VolatileState volatileState, SnapshotChecked m) {
        if (volatileState.unreported().check() != DiskCheck.UNDER_WAY) {
            return ReplicaDecision.NOTHING;
        }
        VolatileState again = volatileState.with(DiskCheck.DUE);
        boolean newest = s.snapshot().map(Snapshot::id).equals(Optional.of(m.snapshot()));
        if (!newest) return ReplicaDecision.act(new Action.Keep(again));
        if (rules.isSound(m)) {
            return ReplicaDecision.act(new Action.Keep(volatileState.with(DiskCheck.PASSED)));
        }
        return restore.onLost(s, again, new SnapshotLost(m.snapshot(), m.flaw().orElseThrow()));
    }
}
