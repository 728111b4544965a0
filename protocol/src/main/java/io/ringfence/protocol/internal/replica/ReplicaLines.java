package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLines;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a replica's state, events and actions for {@link Describe}. */
public final class ReplicaLines {
    private ReplicaLines() {}

    /** The replica's persistent state, with the highest commit index that it knows. */
    public static String replica(ReplicaState s, VolatileState volatileState) {
        Standing me = s.standing();
        String vote = s.vote().map(LeaderId::toString).orElse("none");
        String standing = me.isVoter() ? "" : " " + me.kind().name().toLowerCase(Locale.ROOT);
        return s.replica()
                + " term="
                + s.term()
                + " vote="
                + vote
                + " last="
                + s.log().lastId()
                + " commit="
                + s.commitIndex().max(volatileState.commitIndex())
                + s.snapshot().map(taken -> compaction(s.log(), taken)).orElse("")
                + spare(s.snapshots())
                + (s.log().stepsMillis() > 0 ? " steps=" + s.log().stepsMillis() + "ms" : "")
                + standing;
    }

    private static String compaction(Log log, Snapshot snapshot) {
        return " base=" + log.base() + " snapshot=" + snapshot.at();
    }

    private static String spare(KeptSnapshots kept) {
        return kept.before().map(b -> " before=" + b.at()).orElse("")
                + kept.refused().map(r -> " refused=" + r.at()).orElse("");
    }

    public static String event(Event event) {
        if (event instanceof Event.Started e) return "Started incarnation=" + e.incarnation();
        if (event instanceof Event.TermAdvanced e) return "TermAdvanced term=" + e.term();
        if (event instanceof Event.VoteGranted e) {
            return "VoteGranted term=" + e.term() + " leader=" + e.leader();
        }
        if (event instanceof Event.GroupFounded e) {
            return "GroupFounded group=" + Describe.founding(e.founding());
        }
        if (event instanceof Event.EntriesAppended e) {
            return "EntriesAppended after="
                    + e.previous()
                    + " commit="
                    + e.commitIndex()
                    + " entries="
                    + LogLines.entries(e.entries());
        }
        if (event instanceof Event.Quarantined e) return "Quarantined reason=" + e.reason();
        if (event instanceof Event.RebuildStarted e) {
            return "RebuildStarted group=" + Describe.founding(e.founding());
        }
        if (event instanceof Event.Joined e) {
            return "Joined group=" + Describe.founding(e.founding()) + " since=" + e.since();
        }
        if (event instanceof Event.Rebuilt e) return "Rebuilt readmission=" + e.readmission();
        if (event instanceof Event.SetApart e) {
            return "SetApart from="
                    + e.from()
                    + " incarnation="
                    + e.incarnation()
                    + " term="
                    + e.term()
                    + (e.since().equals(EntryId.ZERO) ? "" : " since=" + e.since());
        }
        if (event instanceof Event.SnapshotTaken e) {
            return "SnapshotTaken " + LogLines.snapshot(e.snapshot()) + " base=" + e.base();
        }
        if (event instanceof Event.SnapshotInstalled e) {
            return "SnapshotInstalled " + LogLines.snapshot(e.snapshot());
        }
        if (event instanceof Event.SnapshotRefused e) {
            return "SnapshotRefused snapshot=" + e.snapshot() + " reason=" + e.reason();
        }
        throw new AssertionError("no line for " + event);
    }

    public static String action(Action action) {
        if (action instanceof Action.Reply a) {
            return "send " + a.response().leader() + ": " + MessageLines.message(a.response());
        }
        if (action instanceof Action.Keep) return "keep";
        if (action instanceof Action.Apply a) return "apply up to " + a.commitIndex();
        if (action instanceof Action.Reset) return "reset the state machine";
        if (action instanceof Action.ReportDiscarded a) return discarded(a.entries());
        if (action instanceof Action.ReportCritical a) return "CRITICAL " + a.sentence();
        if (action instanceof Action.Report a) return "report: " + a.sentence();
        return snapshotAction(action);
    }

    public static String discarded(Discarded entries) {
        List<String> parts = new ArrayList<>();
        if (!entries.replaced().isEmpty()) parts.add("discarded " + entries.replaced());
        if (!entries.doubtful().isEmpty()) {
            parts.add("discarded unless committed " + entries.doubtful());
        }
        return String.join(", ", parts);
    }

    private static String snapshotAction(Action action) {
        if (action instanceof Action.TakeFingerprint a) return "take fingerprint at " + a.at();
        if (action instanceof Action.TakeSnapshot a) return "take snapshot at " + a.at().id();
        if (action instanceof Action.Restore a) return "restore " + LogLines.snapshot(a.snapshot());
        if (action instanceof Action.DropChunks a) {
            return "drop chunks up to " + a.upTo() + " but of " + a.except();
        }
        if (action instanceof Action.DropSnapshot a) return "drop chunks of " + a.snapshot();
        if (action instanceof Action.FindChunks a) return "find chunks of " + a.snapshot().id();
        if (action instanceof Action.SendChunkMessage a) {
            return "send " + a.to() + ": " + MessageLines.message(a.message());
        }
        if (action instanceof Action.SendChunk a) {
            return "send chunk " + a.request().chunk() + " to " + a.request().from();
        }
        if (action instanceof Action.StoreChunk a) {
            return "store chunk " + a.chunk() + " of " + a.snapshot();
        }
        if (action instanceof Action.CheckSnapshot a) {
            return "check " + LogLines.snapshot(a.snapshot());
        }
        throw new AssertionError("no line for " + action);
    }
}
