package io.ringfence.persistence.internal.timeline;

import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.Internals;
import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.SessionLock;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.journal.StoreIdentity;
import io.ringfence.persistence.internal.snapshot.ChunkConnections;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The lock on a node's replicas, with the timeline of its session, which never changes. The
 * database also keeps a stamp of each replica's timeline, for a node with a new data directory.
 */
public final class GuardedLock extends Facade<ChunkConnections.LockSession>
        implements Ownership, JournalGuard.Source {
    /** A stamp is a row among the claims, so that earlier releases can still open the tables. */
    private static final String STAMP_PREFIX = "timeline|";

    private static final String STAMPS =
            "SELECT persistence_id, claim FROM ringfence_chunk_claim WHERE persistence_id LIKE '"
                    + STAMP_PREFIX
                    + "%'";
    private static final String STAMP =
            "INSERT INTO ringfence_chunk_claim VALUES (?, ?) ON CONFLICT (persistence_id)"
                    + " DO UPDATE SET claim = excluded.claim";

    /** Before the node has created its tables, the search path may show those of another node. */
    private static final String HAS_STAMPS =
            "SELECT FROM pg_tables WHERE schemaname = current_schema()"
                    + " AND tablename = 'ringfence_chunk_claim'";

    private static final String LAST_EVENT =
            """
            SELECT greatest(0,
                (SELECT max(sequence_number) FROM event_journal WHERE persistence_id = ?),
                (SELECT max(sequence_number) FROM snapshot WHERE persistence_id = ?))
            """;

    private final SessionLock lock;
    private final Acknowledgements marks;
    private final String tables;
    private final Timeline timeline;
    private final Map<String, Long> stamps;

    /**
     * Reads the timeline of the tables as they are now. Blocks.
     *
     * @throws StartupException if the database does not respond
     */
    public GuardedLock(SessionLock lock, Database database, Acknowledgements marks) {
        this.lock = lock;
        this.marks = marks;
        this.tables = StoreIdentity.of(database).tablesCreated().orElse("");
        try {
            this.timeline = internals().run("reading the timeline", Timeline::of);
            this.stamps = internals().run("reading the timeline", GuardedLock::stamps);
        } catch (ChunkFailure.Unavailable e) {
            throw new StartupException(e.getMessage(), e);
        }
    }

    private static Map<String, Long> stamps(Connection session) throws SQLException {
        Map<String, Long> stamps = new ConcurrentHashMap<>();
        try (Statement statement = session.createStatement()) {
            if (!statement.executeQuery(HAS_STAMPS).next()) return stamps;
            ResultSet row = statement.executeQuery(STAMPS);
            while (row.next()) stamps.put(row.getString(1), row.getLong(2));
            return stamps;
        }
    }

    @Override
    public void prove(Runnable then) {
        lock.prove(then);
    }

    @Override
    public CompletionStage<String> lost() {
        return lock.lost();
    }

    @Override
    protected ChunkConnections.LockSession internals() {
        return Internals.of(lock);
    }

    @Override
    public JournalGuard guard(String persistenceId) {
        return new Guard(persistenceId);
    }

    /** Like {@link JournalGuard#loss}, for the state of a stopped replica. Blocks. */
    public Optional<String> loss(String persistenceId, ReplicaState state) {
        long event =
                internals()
                        .run("reading the journal", session -> lastEvent(session, persistenceId));
        return guard(persistenceId).loss(state, event);
    }

    private static long lastEvent(Connection session, String persistenceId) throws SQLException {
        return Sql.one(session, row -> row.getLong(1), LAST_EVENT, persistenceId, persistenceId);
    }

    private final class Guard implements JournalGuard {
        private final String id;
        private volatile int replays;
        private boolean stamped;

        Guard(String id) {
            this.id = id;
        }

        @Override
        public synchronized Optional<String> loss(ReplicaState state, long event) {
            replays++;
            Optional<Mark> mark = marks.of(id).filter(found -> found.tables().equals(tables));
            if (mark.isPresent()) return mark.get().loss(timeline, state, event);
            boolean moved = stamps.containsKey(STAMP_PREFIX + id) && !hasStamp();
            if (!moved || !Mark.isInGroup(state)) return Optional.empty();
            return Optional.of(
                    ("its database has changed to (%s), and its data directory has no record of"
                                    + " what it had acknowledged")
                            .formatted(timeline));
        }

        @Override
        public Runnable recording(ReplicaState state, long event, Runnable send) {
            if (!Mark.isInGroup(state)) return send;
            int replay = replays;
            String nonce = state.incarnation().orElseThrow().nonce();
            return () -> {
                if (record(replay, new Mark(tables, timeline, nonce, event, true))) send.run();
            };
        }

        private synchronized boolean record(int replay, Mark mark) {
            if (replay != replays) return false;
            if (!stamped && !hasStamp()) internals().run("recording the timeline", this::stamp);
            stamped = true;
            return marks.advance(id, mark);
        }

        private boolean hasStamp() {
            return Long.valueOf(timeline.digest()).equals(stamps.get(STAMP_PREFIX + id));
        }

        private int stamp(Connection session) throws SQLException {
            int rows = Sql.update(session, STAMP, STAMP_PREFIX + id, timeline.digest());
            stamps.put(STAMP_PREFIX + id, timeline.digest());
            return rows;
        }

        @Override
        public void release() {
            marks.replace(id, new Mark(tables, timeline, "", 0, false));
        }
    }
}
