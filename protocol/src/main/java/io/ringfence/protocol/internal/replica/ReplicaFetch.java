package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Message.FetchLog;
import io.ringfence.protocol.internal.message.Response;
import java.util.List;
import java.util.Optional;

/** Lets a new leader read the log of a replica that voted for it. */
final class ReplicaFetch {
    private ReplicaFetch() {}

    /** Serves only the leader that has the vote, and only if the log has not changed since. */
    static ReplicaDecision on(ReplicaState s, FetchLog m) {
        if (!isAsGranted(s, m)) {
            String reason = "the log here is no longer the one that was granted";
            return ReplicaRules.reject(s, m.leader(), Boundary.FETCH, reason);
        }
        Log log = s.log();
        if (!log.holds(m.after())) {
            Index hint = ReplicaAppend.hint(log, m.after(), log.base().index());
            return ReplicaRules.reply(
                    new Response.FetchMismatch(
                            s.standing(), s.term(), m.leader(), m.after(), hint, log.origin()));
        }
        Index from = m.after().index().next();
        List<Entry> entries =
                m.leader().replica().equals(s.replica())
                        ? log.localSlice(from, m.entriesMax(), m.bytesMax())
                        : log.slice(from, m.entriesMax(), m.bytesMax());
        return ReplicaRules.reply(
                new Response.LogFetched(s.standing(), s.term(), m.leader(), m.after(), entries));
    }

    /**
     * Safety does not depend on this check, because a leader adopts only a log that ends with the
     * entry named in the vote. The check lets the leader know at once that it has to campaign
     * again.
     */
    private static boolean isAsGranted(ReplicaState s, FetchLog m) {
        return s.vote().equals(Optional.of(m.leader()))
                && s.standing().isVoter()
                && s.standing().incarnation().equals(m.incarnation())
                && s.log().lastId().equals(m.last());
    }
}
