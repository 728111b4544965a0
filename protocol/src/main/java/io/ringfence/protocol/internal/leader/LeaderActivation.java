package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.Activate;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.message.Local.MarkKind;
import io.ringfence.protocol.internal.message.Local.Read;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.List;
import java.util.Optional;

/**
 * Changes the active shape for an operator, or in a partition after its group has activated a
 * release (ADR 0072).
 */
final class LeaderActivation {
    private final LeaderAdmission admission;
    private final LeaderEntries entries;
    private final LeaderReads reads;

    LeaderActivation(LeaderAdmission admission, LeaderEntries entries, LeaderReads reads) {
        this.admission = admission;
        this.entries = entries;
        this.reads = reads;
    }

    /** Activates all of a release or nothing, and can be repeated. */
    void onActivate(LeaderStep step, Activate m) {
        if (!admission.admits(step, m.request(), 0)) return;
        List<String> behind = LeaderTypes.behind(step);
        if (!behind.isEmpty()) {
            String why =
                    "nothing was activated, because these nodes are down, or run another release"
                            + " than "
                            + step.localReplica()
                            + ": "
                            + String.join(", ", behind);
            step.act(new LeaderAction.Reject(m.request(), new Rejection.Failed(why)));
            return;
        }
        respond(step, m.request(), entries.activate(step));
    }

    /** Changes the marks of one kind of entity, and can be repeated (ADR 0094). */
    void onMarkKind(LeaderStep step, MarkKind m) {
        if (!admission.admits(step, m.request(), 0)) return;
        TypeShape active = step.replication().log().shape();
        KindMarks before = KindMarks.of(active);
        Optional<String> why =
                whyNotSettled(step, m.change(), before).or(() -> before.whyNot(m.change(), active));
        if (why.isPresent()) {
            step.act(new LeaderAction.Reject(m.request(), new Rejection.Failed(why.get())));
            return;
        }
        KindMarks after = before.after(m.change());
        respond(
                step,
                m.request(),
                after.equals(before) ? Optional.empty() : Optional.of(entries.mark(step, after)));
    }

    /**
     * A mark may make the group refuse another release, so no node may run one. Reopening a kind
     * that is only closed affects no release, and works while nodes are down.
     */
    private static Optional<String> whyNotSettled(
            LeaderStep step, KindMarks.Change change, KindMarks marks) {
        boolean reopens = change.step() == KindMarks.Step.REOPENED;
        if (reopens && !marks.isRemoved(change.kind())) return Optional.empty();
        Log log = step.replication().log();
        boolean settled =
                Feature.KIND_MARKS.isActive(log.format())
                        && LeaderVersions.own(step).shape().hasTypesOf(log.shape())
                        && LeaderTypes.behind(step).isEmpty();
        if (settled) return Optional.empty();
        return Optional.of(
                "all nodes must be up, and run the active release in data format "
                        + Feature.KIND_MARKS.format()
                        + ": see ringfence status");
    }

    /** Without a new entry, an earlier one has done what the request asks for. */
    private void respond(LeaderStep step, long request, Optional<EntryId> entry) {
        if (entry.isPresent()) {
            step.act(new LeaderAction.Accept(request, entry.get()));
        } else if (isCommitted(step.replication().log(), step.replication().commitIndex())) {
            reads.onRead(step, new Read(request));
        } else {
            String why = "the activation is not committed yet";
            Rejection soon =
                    new Rejection.Overloaded(step.settings().heartbeatMillis(), why, false);
            step.act(new LeaderAction.Reject(request, soon));
        }
    }

    /** Whether the newest activation is committed. Otherwise the next leader may discard it. */
    private static boolean isCommitted(Log log, Index commit) {
        return log.version(commit) == log.version()
                && log.format(commit) == log.format()
                && log.shape(commit).equals(log.shape());
    }

    void onGroupRelease(LeaderStep step, GroupRelease m) {
        step.become(step.state().with(m));
        if (step.state().phase().replicates()) entries.raiseVersion(step);
    }
}
