package io.ringfence.persistence;

import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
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
import io.ringfence.persistence.journal.JournalDelete;
import io.ringfence.persistence.journal.JournalInsert;
import io.ringfence.persistence.journal.KeptConnection;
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
 * The plugin's journal, but that it writes the events of replicas itself: in one round trip to the
 * database, over a connection that does nothing else, and answers at once ({@code docs/adr/0032}).
 * What several replicas have to write at a time is written together. It also deletes events with a
 * statement of its own. It leaves all other requests, and events with tags or metadata, to the
 * plugin.
 *
 * <p>Its thread waits for the database, so it needs one of its own.
 */
public final class ReplicaJournal extends JdbcAsyncWriteJournal {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaJournal.class);

    /** More at once would keep the first of them waiting. */
    private static final long TOGETHER_BYTES_MAX = 1 << 20;

    /** Another session holds the row for too long. */
    private static final String LOCKED = "55P03";

    private final KeptConnection connection;
    private final JournalInsert insert;
    private final JournalDelete delete;
    private final Serialization serialization;
    private final Deque<JournalWrite> waiting = new ArrayDeque<>();

    /** All that was sent to this journal before it has been taken: write it. */
    private enum Flush {
        INSTANCE
    }

    /**
     * @param config the section of the plugin
     */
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

    /** All that this actor is sent comes through here first. */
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
        // Who reads or deletes finds what was written before.
        flush();
        super.aroundReceive(receive, message);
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

    /** Empty when the plugin has to write them, or to refuse them. */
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
            List<JournalWrite> together = new ArrayList<>();
            int rows = 0;
            long bytes = 0;
            do {
                JournalWrite next = waiting.remove();
                together.add(next);
                rows += next.rows().size();
                bytes += next.bytes();
            } while (!waiting.isEmpty()
                    && rows + waiting.peek().rows().size() <= JournalInsert.ROWS_MAX
                    && bytes + waiting.peek().bytes() <= TOGETHER_BYTES_MAX);
            write(together);
        }
    }

    private void write(List<JournalWrite> together) {
        try {
            insert.write(connection, together.stream().flatMap(w -> w.rows().stream()).toList());
        } catch (SQLException | RuntimeException e) {
            letGo(e);
            // Nothing was written, and only one of them is to blame.
            boolean refused = e instanceof SQLException s && isRefusal(s);
            if (refused && together.size() > 1) together.forEach(one -> write(List.of(one)));
            else together.forEach(one -> one.failed(e, self()));
            return;
        }
        together.forEach(one -> one.succeeded(self()));
    }

    /** Class 22 is a value that no row can have, 23 a number that is taken. */
    private static boolean isRefusal(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("22") || state.startsWith("23") || state.equals(LOCKED);
    }

    /** The next write finds out whether the database is back. */
    private void letGo(Exception why) {
        try {
            connection.giveBack();
        } catch (SQLException e) {
            why.addSuppressed(e);
        }
    }
}
