package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.Activate;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.message.Local.Read;
import java.util.List;
import java.util.Optional;

/** Activates a release for an operator, or in a partition after its group has (ADR 0072). */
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
        Optional<EntryId> entry = entries.activate(step);
        if (entry.isPresent()) {
            step.act(new LeaderAction.Accept(m.request(), entry.get()));
        } else if (isCommitted(step.replication().log(), step.replication().commitIndex())) {
            reads.onRead(step, new Read(m.request()));
        } else {
            String why = "the activation is not committed yet";
            Rejection soon =
                    new Rejection.Overloaded(step.settings().heartbeatMillis(), why, false);
            step.act(new LeaderAction.Reject(m.request(), soon));
        }
    }

    /** Whether the newest activation is committed. Otherwise the next leader may discard it. */
    private static boolean isCommitted(Log log, Index commit) {
        return log.version(commit) == log.version()
                && log.format(commit) == log.format()
                && log.shape(commit).hasTypesOf(log.shape());
    }

    void onGroupRelease(LeaderStep step, GroupRelease m) {
        step.become(step.state().with(m));
        if (step.state().phase().replicates()) entries.raiseVersion(step);
    }
}
