package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;

/** Checks that the logs in memory stay within the limits of their nodes. */
final class LogLedger {
    /** A decision may first have to activate a data format. */
    private static final int OWN_ENTRIES_MAX = 2;

    /** The entries that a leader may have pending, and one more append. */
    private static final int UNCOMMITTED_MAX = 16;

    private LogLedger() {}

    /** Called after each step of a leader. */
    static void onLeader(SimNode n, LeaderState before) {
        if (!before.phase().replicates() || !n.leader.phase().replicates()) return;
        Log was = before.replication().map(Replication::log).orElseThrow();
        Log log = n.leader.replication().map(Replication::log).orElseThrow();
        for (Entry entry : log.range(was.lastId().index().next(), log.lastId().index())) {
            boolean command =
                    entry.content() instanceof Content.Command
                            || entry.content() instanceof Content.Decided;
            if (!command) continue;
            long bytes = bytesUpTo(log, entry.index().value() - 1 - OWN_ENTRIES_MAX);
            if (bytes < n.logLimit.bytes()) continue;
            throw new PropertyViolation(
                    "a leader's log stays within its limit",
                    "the leader at " + n + " appends a command to " + bytes + " bytes");
        }
    }

    /** Called after a replica has written an event. */
    static void onEvent(SimNode n) {
        Log log = n.state.log();
        long bytes = bytesUpTo(log, log.lastId().index().value() - UNCOMMITTED_MAX);
        if (bytes <= 2 * n.logLimit.bytes()) return;
        throw new PropertyViolation(
                "a replica's log stays within twice its limit", n + " holds " + bytes + " bytes");
    }

    private static long bytesUpTo(Log log, long index) {
        Index last = Index.of(Math.max(index, log.base().index().value()));
        return log.totalBytes(last) - log.origin().totalBytes();
    }
}
