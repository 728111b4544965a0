package io.ringfence.sample;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import io.ringfence.persistence.Database;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;

/**
 * An application whose entities number their events. It has the consumer {@code broker}, which
 * calls a receiver, the read model {@code counted}, and the table {@code tallies} with a history.
 */
public final class TallyNode {
    /** The system property with the receiver's port. */
    public static final String RECEIVER = "tallies.receiver";

    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final int OUTSTANDING = 64;

    public record State(long count) {}

    public record Count(String key, int events) {}

    public record Counted(long number) {}

    /** Replies with the number of its events. */
    public static final class Tally implements Entity<State, Count, Counted, Long> {
        @Override
        public String name() {
            return "tally";
        }

        @Override
        public String key(Count command) {
            return command.key();
        }

        @Override
        public State empty() {
            return new State(0);
        }

        @Override
        public Decision<Counted, Long> decide(State state, Context context, Count command) {
            long last = state.count() + command.events();
            return Decision.persistAll(
                    LongStream.rangeClosed(state.count() + 1, last).mapToObj(Counted::new).toList(),
                    last);
        }

        @Override
        public State apply(State state, Counted event) {
            return new State(event.number());
        }
    }

    private final HostedPartitions<?, ?> partitions;
    private final EntityClient<State, Count, Long> tallies;

    private TallyNode(HostedPartitions<?, ?> partitions, EntityClient<State, Count, Long> tallies) {
        this.partitions = partitions;
        this.tallies = tallies;
    }

    /** The database of the arguments is that of the read model and the table. */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        SampleNode node = SampleNode.of(arguments);
        Database database = node.database().orElseThrow();
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.jdbcUrl());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setConnectionTimeout(1_000);
        pool.setMinimumIdle(0);
        pool.setInitializationFailTimeout(-1);
        var group = node.placed(Group.of("tallies", new Tally()));
        var broker = EntityOutbox.batches("broker", Counted.class, TallyNode::send);
        var counted = EntityOutbox.jdbcBatches("counted", Counted.class, pool, TallyNode::insert);
        var table = StateTable.of("tallies", Tally.class, pool).withHistory(Duration.ofDays(1));
        var host =
                node.setup(group)
                        .withOutbox(group, broker.fromNow())
                        .withOutbox(group, counted.fromNow())
                        .withTable(group, table)
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .start();
        node.serve(
                host, new TallyNode(host.partitioned(group), host.entities(Tally.class))::respond);
    }

    /** Posts a line for each event: the entity's key, the sequence number, and the event's own. */
    private static void send(List<Published<Counted>> batch) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (Published<Counted> each : batch) {
            lines.append(
                    each.entityKey() + " " + each.sequence() + " " + each.event().number() + "\n");
        }
        URI receiver = URI.create("http://127.0.0.1:" + System.getProperty(RECEIVER));
        HttpURLConnection call = (HttpURLConnection) receiver.toURL().openConnection();
        call.setDoOutput(true);
        try (OutputStream body = call.getOutputStream()) {
            body.write(lines.toString().getBytes(StandardCharsets.UTF_8));
        }
        if (call.getResponseCode() != HttpURLConnection.HTTP_NO_CONTENT) {
            throw new IOException("the receiver is down");
        }
    }

    private static void insert(Connection sql, List<Published<Counted>> batch) throws SQLException {
        String text = "INSERT INTO counted SELECT * FROM unnest(?, ?)";
        try (PreparedStatement insert = sql.prepareStatement(text)) {
            insert.setArray(
                    1,
                    sql.createArrayOf("text", batch.stream().map(Published::entityKey).toArray()));
            insert.setArray(
                    2,
                    sql.createArrayOf("bigint", batch.stream().map(Published::sequence).toArray()));
            insert.execute();
        }
    }

    private Object respond(String[] words) throws InterruptedException {
        return switch (words[0]) {
            case "count" -> count(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            case "waiting" -> waiting(words[1]);
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    /** One command for each of the keys from 0 on. Returns the replies, and any other outcomes. */
    private List<String> count(int keys, int events) throws InterruptedException {
        Semaphore room = new Semaphore(OUTSTANDING);
        List<CompletableFuture<Outcome<Long>>> outcomes = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            room.acquire();
            outcomes.add(
                    tallies.submit(new Count(String.valueOf(key), events), WITHIN)
                            .whenComplete((outcome, failure) -> room.release())
                            .toCompletableFuture());
        }
        return outcomes.stream()
                .map(CompletableFuture::join)
                .map(
                        each ->
                                String.valueOf(
                                        each instanceof Outcome.Done<Long> done
                                                ? done.result()
                                                : each))
                .toList();
    }

    /** What waits for that outbox in all partitions; -1 while a partition does not respond. */
    private long waiting(String name) {
        long sum = 0;
        for (var partition :
                partitions.outboxes(Duration.ofSeconds(5)).toCompletableFuture().join()) {
            if (!(partition instanceof Outcome.Done)) return -1;
            for (var each : partition.orElseThrow()) {
                if (each.name().equals(name)) sum += each.events();
            }
        }
        return sum;
    }
}
