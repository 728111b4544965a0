package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Message.Append;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.util.List;

/** Decides what to send to one replica: missing entries, only the commit index, or a heartbeat. */
final class LeaderAppends {
    private LeaderAppends() {}

    /**
     * Sends the missing entries, as far as the replica's window allows. A partial batch usually
     * waits until the previous append is acknowledged, because a round trip costs the same with
     * more entries.
     */
    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    static void fill(LeaderStep step, Progress p) {
        LeaderSettings settings = step.settings();
        Log log = step.replication().log();
        Progress now = p;
        while (now.open()
                && now.catchUp().isEmpty()
                && !now.next().isAfter(log.lastId().index())
                && maySendMore(step, now)
                && LeaderLogLimit.maySend(step, now)) {
            List<Entry> entries =
                    log.slice(now.next(), settings.batchEntriesMax(), settings.batchBytesMax());
            append(step, now, entries);
            Index end = entries.get(entries.size() - 1).index();
            now = now.sent(end, step.replication().commitIndex(), step.now());
        }
        if (now != p) step.become(step.replication().with(now).sent(now.next()));
    }

    private static boolean maySendMore(LeaderStep step, Progress p) {
        if (p.inFlight().isEmpty()) return true;
        if (fillsInbox(step, p)) return false;
        if (isDistant(step, p)) return true;
        LeaderSettings settings = step.settings();
        Log log = step.replication().log();
        if (p.inFlight().size() >= settings.windowMax()) return false;
        Index sent = Index.of(p.next().value() - 1);
        Index last = log.lastId().index();
        return last.minus(sent) >= settings.batchEntriesMax()
                || log.totalBytes(last) - log.totalBytes(sent) >= settings.batchBytesMax();
    }

    /** One entry may be larger than a batch, and a replica holds only a window of batches. */
    private static boolean fillsInbox(LeaderStep step, Progress p) {
        Log log = step.replication().log();
        Index first = p.inFlight().get(0).max(log.base().index());
        long waitingBytes = log.totalBytes(Index.of(p.next().value() - 1)) - log.totalBytes(first);
        return waitingBytes >= (long) step.settings().windowMax() * step.settings().batchBytesMax();
    }

    /**
     * Whether the local replica has already written entries that still wait to be sent to this one.
     * Then the network is slower than the disk, and waiting would cost a round trip. Such appends
     * take at most half of the window (ADR 0033).
     */
    private static boolean isDistant(LeaderStep step, Progress p) {
        Index local = step.replication().progress().get(step.localReplica()).match();
        return p.inFlight().size() < step.settings().windowMax() / 2 && !local.isBefore(p.next());
    }

    /** Called after the local replica has written entries. */
    static void fillDistant(LeaderStep step) {
        for (Progress p : step.replication().progress().values()) {
            if (!p.inFlight().isEmpty() && isDistant(step, p)) fill(step, p);
        }
    }

    private static void append(LeaderStep step, Progress p, List<Entry> entries) {
        append(step, p, entries, false);
    }

    private static void append(LeaderStep step, Progress p, List<Entry> entries, boolean quiet) {
        LeaderState s = step.state();
        Replication r = step.replication();
        EntryId previous = r.log().idAt(Index.of(p.next().value() - 1)).orElseThrow();
        step.send(
                p.replica(),
                new Append(
                        s.term(),
                        s.id(),
                        p.stream(),
                        previous,
                        entries,
                        r.commitIndex(),
                        s.reads().round(),
                        quiet,
                        step.now()));
    }

    /** Sends an empty append, as a heartbeat or to confirm a read round. */
    static void heartbeat(LeaderStep step, Progress p) {
        if (!p.open()) return;
        append(step, p, List.of());
        Replication r = step.replication();
        step.become(r.with(p.heartbeatSent(r.commitIndex(), step.now())));
    }

    /** Sends only the commit index. The replica does not respond. */
    static void sendCommitIndex(LeaderStep step, Progress p) {
        append(step, p, List.of(), true);
        Replication r = step.replication();
        step.become(r.with(p.told(r.commitIndex())));
    }

    /** Whether some replica lacks the commit index, with no append in flight to carry it. */
    static boolean owesCommit(LeaderState s) {
        if (!s.phase().replicates()) return false;
        Replication r = s.replication().orElseThrow();
        for (Progress p : r.progress().values()) if (p.lacks(r.commitIndex())) return true;
        return false;
    }

    /** Whether every replica holds all of the log, and knows that it is committed. */
    static boolean allCaughtUp(LeaderState s) {
        Replication r = s.replication().orElseThrow();
        Index last = r.log().lastId().index();
        for (Progress p : r.progress().values()) if (!p.isCaughtUpTo(last)) return false;
        return r.commitIndex().equals(last);
    }
}
