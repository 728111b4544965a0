package io.ringfence;

import static io.ringfence.Alarms.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Outbox#jdbc} with a real PostgreSQL. */
class SqlOutboxTest {
    @TempDir private static Path data;
    private static ReadModel model;
    private static AlarmNode node;

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(data);
        node = AlarmNode.alone(AlarmNode.disk(), "");
    }

    @BeforeEach
    void clear() {
        model.execute("TRUNCATE events");
    }

    @AfterAll
    static void stop() {
        node.close();
        model.close();
    }

    private static Outbox.BatchHandler<String> target(String name) {
        return ((Outbox.Batches<String, Void>)
                        Outbox.<String, Void>jdbcBatches(name, model.source(), ReadModel::insert))
                .handler();
    }

    private static Published<String> event(long index, long timeMillis) {
        return new Published<>(
                EntryId.of(1, index), 0, Instant.ofEpochMilli(timeMillis), "e" + index);
    }

    @Test
    void eventsThatAreDeliveredAgainOrLateAddNoRow() throws Exception {
        target("again").handle("g", List.of(event(1, 10), event(2, 20)));
        target("again").handle("g", List.of(event(2, 20), event(3, 20)));
        target("again").handle("g", List.of(event(1, 10)));

        assertThat(model.events()).containsExactly("e1", "e2", "e3");
    }

    @Test
    void thePositionOfAnEarlierGroupOfTheSameNameIsAnErrorUntilItIsDeleted() throws Exception {
        Outbox.BatchHandler<String> target = target("reused");
        target.handle("g", List.of(event(500, 10)));

        assertThatThrownBy(() -> target.handle("g", List.of(event(7, 99))))
                .hasMessageContaining("another group of this name", "delete the row");
        model.execute("DELETE FROM ringfence_outbox_position WHERE name = 'g/reused'");
        target.handle("g", List.of(event(7, 99)));

        assertThat(model.events()).containsExactly("e500", "e7");
    }

    @Test
    void aFailingEventIsIsolatedFromItsBatchAndCanBeSkipped() {
        for (String event : List.of("a", "b", "c", "bad", "d")) {
            node.write(publish("poison", event));
        }
        node.deliver(
                Outbox.jdbc(
                        "poison",
                        model.source(),
                        (sql, next) -> {
                            ReadModel.insert(sql, List.of(next));
                            if (next.event().equals("bad")) {
                                throw new SQLException("a constraint is violated");
                            }
                        }));
        node.await(() -> assertThat(node.outbox("poison").events()).isEqualTo(2));
        assertThat(model.events()).containsExactly("a", "b", "c");

        AlarmNode.done(
                node.group.skip(
                        "poison", node.outbox("poison").oldest().orElseThrow(), TestNode.TIMEOUT));

        node.awaitDelivered("poison");
        assertThat(model.events()).containsExactly("a", "b", "c", "d");
    }

    @Test
    @DisplayName("outbox O7: a backlog is written in few transactions")
    void aBacklogIsWrittenInFewTransactions() {
        List<String> events = IntStream.range(0, 10_000).mapToObj(i -> "e" + i).toList();
        node.write(new Alarms.Publish("backlog", events));
        List<Integer> batches = new CopyOnWriteArrayList<>();

        node.deliver(
                Outbox.jdbcBatches(
                        "backlog",
                        model.source(),
                        (sql, batch) -> {
                            batches.add(batch.size());
                            ReadModel.insert(sql, batch);
                        }));

        node.awaitDelivered("backlog");
        assertThat(batches).containsExactly(4_096, 4_096, 1_808);
        assertThat(model.events()).isEqualTo(events);
    }

    /** The steps of the manual. */
    @Test
    void aNewReadModelIsFilledFromAQueryAndContinuesWithoutAGap() {
        node.write(new Alarms.Note("m before the outbox"));
        node.write(publish("filled", "m before the query"));
        Outcome.Done<Alarms.Counts> read =
                (Outcome.Done<Alarms.Counts>)
                        node.group
                                .query(new Alarms.Read(), TestNode.TIMEOUT)
                                .toCompletableFuture()
                                .join();
        node.write(publish("filled", "m after the query"));

        AlarmNode.done(node.group.skip("filled", read.at(), TestNode.TIMEOUT));
        node.deliver(Outbox.jdbcBatches("filled", model.source(), ReadModel::insert));

        node.awaitDelivered("filled");
        assertThat(read.result().of("m")).isEqualTo(2);
        assertThat(model.events()).containsExactly("m after the query");
    }
}
