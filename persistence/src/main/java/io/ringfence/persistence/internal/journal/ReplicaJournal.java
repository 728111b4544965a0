package io.ringfence.persistence.internal.journal;

import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
import akka.persistence.JournalProtocol.ReplayMessages;
import akka.persistence.JournalProtocol.WriteMessages;
import akka.persistence.PersistentEnvelope;
import akka.persistence.PersistentRepr;
import akka.persistence.jdbc.journal.JdbcAsyncWriteJournal;
import akka.persistence.journal.Tagged;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.typesafe.config.Config;
import io.ringfence.persistence.Journal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;
import scala.util.Try;
import slick.jdbc.JdbcDataSource;

/**
 * Extends the JDBC plugin's journal with a faster write path: it writes replica events in one round
 * trip over a dedicated connection, and responds immediately ({@code docs/adr/0032}). Concurrent
 * writes of several replicas are batched. It also deletes events with its own statement. All other
 * requests, and events with tags or metadata, go to the plugin.
 *
 * <p>It blocks on the database, so it needs a dedicated thread.
 */
public final class ReplicaJournal extends JdbcAsyncWriteJournal {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaJournal.class);

    /** A larger batch would delay its first write. */
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /** SQLSTATE {@code lock_not_available}: another session held the row for too long. */
    private static final String LOCKED = "55P03";

    private final KeptConnection connection;
    private final JournalInsert insert;
    private final JournalDelete delete;
    private final Serialization serialization;
    private final Deque<JournalWrite> waiting = new ArrayDeque<>();

    /** Sent to self, so that all writes already in the mailbox join the batch. */
    private enum Flush {
        INSTANCE
    }

    /** Called by Akka with the plugin's configuration section. */
    public ReplicaJournal(Config config) {
        super(config);
        Config pool = Journal.writerPool(system().settings().config());
        this.connection =
                new KeptConnection(
                        JdbcDataSource.forConfig(pool, null, "", getClass().getClassLoader()));
        this.insert = new JournalInsert(journalConfig().eventJournalTableConfiguration());
        this.delete = new JournalDelete(journalConfig().eventJournalTableConfiguration());
        this.serialization = SerializationExtension.get(system());
    }

    @Override
    public void postStop() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.warn("the journal's connection was not closed: {}", e.toString());
        }
        super.postStop();
    }

    /** Intercepts every message before the plugin sees it. */
    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        if (message == Flush.INSTANCE) {
            flush();
            return;
        }
        if (message instanceof WriteMessages write) {
            Optional<List<JournalInsert.Row>> rows = rows(write);
            if (rows.isPresent()) {
                if (waiting.isEmpty()) self().tell(Flush.INSTANCE, self());
                waiting.add(new JournalWrite(write, rows.get()));
                return;
            }
        }
        // Reads and deletions must see all earlier writes.
        flush();
        super.aroundReceive(
                receive,
                message instanceof ReplayMessages replay
                        ? Replays.relayed(replay, context())
                        : message);
    }

    /** Runs on a thread and a connection of the plugin, so that writes continue meanwhile. */
    @Override
    public Future<BoxedUnit> asyncDeleteMessagesTo(String persistenceId, long upTo) {
        return Futures.future(
                () -> {
                    try (Connection borrowed = db().source().createConnection()) {
                        delete.run(borrowed, persistenceId, upTo);
                    }
                    return BoxedUnit.UNIT;
                },
                db().ioExecutionContext());
    }

    /** Empty if the plugin must write or reject the events. */
    private Optional<List<JournalInsert.Row>> rows(WriteMessages write) {
        long now = System.currentTimeMillis();
        List<JournalInsert.Row> rows = new ArrayList<>();
        for (PersistentEnvelope envelope : CollectionConverters.asJava(write.messages())) {
            if (!(envelope instanceof AtomicWrite events)) return Optional.empty();
            for (PersistentRepr event : CollectionConverters.asJava(events.payload())) {
                Try<JournalInsert.Row> row = Try.apply(() -> row(event, now));
                if (row.isFailure() || !isPlain(row.get().event())) return Optional.empty();
                rows.add(row.get());
            }
        }
        boolean fits = !rows.isEmpty() && rows.size() <= JournalInsert.ROWS_MAX;
        return fits ? Optional.of(rows) : Optional.empty();
    }

    private static boolean isPlain(PersistentRepr event) {
        return !(event.payload() instanceof Tagged) && event.metadata().isEmpty();
    }

    private JournalInsert.Row row(PersistentRepr event, long now) {
        PersistentRepr adapted = adaptToJournal(event).withTimestamp(now);
        Object payload = adapted.payload();
        Serializer serializer = serialization.findSerializerFor(payload);
        return new JournalInsert.Row(
                adapted,
                serializer.identifier(),
                Serializers.manifestFor(serializer, payload),
                serialization.serialize(payload).get());
    }

    private void flush() {
        while (!waiting.isEmpty()) {
            List<JournalWrite> batch = new ArrayList<>();
            int rows = 0;
            long bytes = 0;
            do {
                JournalWrite next = waiting.remove();
                batch.add(next);
                rows += next.rows().size();
                bytes += next.bytes();
            } while (!waiting.isEmpty()
                    && rows + waiting.peek().rows().size() <= JournalInsert.ROWS_MAX
                    && bytes + waiting.peek().bytes() <= BATCH_BYTES_MAX);
            write(batch);
        }
    }

    private void write(List<JournalWrite> batch) {
        try {
            List<JournalInsert.Row> rows = new ArrayList<>();
            for (JournalWrite each : batch) rows.addAll(each.rows());
            insert.write(connection, rows);
        } catch (SQLException | RuntimeException e) {
            releaseConnection(e);
            // The batch was rolled back. Retry separately, so that only the faulty write fails.
            boolean rejected = e instanceof SQLException s && isRejection(s);
            if (rejected && batch.size() > 1) batch.forEach(one -> write(List.of(one)));
            else batch.forEach(one -> one.failed(e, self()));
            return;
        }
        batch.forEach(one -> one.succeeded(self()));
    }

    /** SQLSTATE class 22 is an invalid value, and 23 a duplicate sequence number. */
    private static boolean isRejection(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("22") || state.startsWith("23") || state.equals(LOCKED);
    }

    /** Returns the connection to the pool. The next write borrows one again. */
    private void releaseConnection(Exception why) {
        try {
            connection.release();
        } catch (SQLException e) {
            why.addSuppressed(e);
        }
    }
}
