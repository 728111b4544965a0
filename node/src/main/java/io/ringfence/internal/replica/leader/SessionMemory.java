package io.ringfence.internal.replica.leader;

import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.session.Session;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Limits the replies that all sessions of a group remember together (ADR 0063). The leader looks at
 * the sessions that its local replica has applied, and acts before an entry exists, so replicas
 * need not agree on the limit.
 */
final class SessionMemory {
    /** How often the leader looks for sessions to close. */
    static final long INTERVAL_MILLIS = 1_000;

    /** So that closing takes little of the room for uncommitted entries. */
    private static final int CLOSED_MAX = 64;

    private SessionMemory() {}

    /** At the limit, only retries and commands that acknowledge enough replies pass. */
    static Optional<Rejection> rejection(Operation operation, Sessions sessions, long bytesMax) {
        if (sessions.bytes() < bytesMax) return Optional.empty();
        boolean adds =
                operation instanceof Operation.OpenSession
                        || operation
                                .session()
                                .filter(command -> adds(command, sessions))
                                .isPresent();
        if (!adds) return Optional.empty();
        String reason =
                ("the sessions remember %d bytes of replies, and the limit is %d bytes"
                                + " (ringfence.heap.budget): close sessions, or acknowledge their"
                                + " replies")
                        .formatted(sessions.bytes(), bytesMax);
        return Optional.of(new Rejection.SessionsFull(reason, INTERVAL_MILLIS));
    }

    /** The largest session has at least the average size, so it can always continue. */
    private static boolean adds(InSession command, Sessions sessions) {
        Session session = sessions.get(command.session()).orElse(null);
        // A session that the local replica has yet to apply was opened before the limit.
        if (session == null || session.resultOf(command.sequence()).isPresent()) return false;
        return session.bytesBelow(command.acknowledgedBelow())
                < sessions.bytes() / sessions.all().size();
    }

    /**
     * The sessions that have expired, and at the limit also the largest ones that are idle for long
     * enough to be evicted.
     *
     * @param appliedMillis the steady time of the last applied entry. No command in flight can
     *     renew a session that had expired by then
     * @param nowMillis the leader's steady time
     */
    static List<EntryId> toClose(
            Sessions sessions, long appliedMillis, long nowMillis, long bytesMax) {
        List<EntryId> closed = new ArrayList<>();
        List<Session> idle = new ArrayList<>();
        long bytes = sessions.bytes();
        for (Session each : sessions.all()) {
            if (each.isExpired(appliedMillis)) {
                closed.add(each.id());
                bytes -= each.bytes();
            } else if (nowMillis - each.aliveAtMillis() >= each.limits().silentMillis()) {
                idle.add(each);
            }
        }
        if (bytes >= bytesMax) idle.sort(Comparator.comparingLong(Session::bytes).reversed());
        for (Session each : idle) {
            if (bytes < bytesMax || each.answers().isEmpty()) break;
            closed.add(each.id());
            bytes -= each.bytes();
        }
        return closed.subList(0, Math.min(closed.size(), CLOSED_MAX));
    }
}
