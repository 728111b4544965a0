package io.ringfence.sample;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.Migration;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.persistence.Database;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An application whose entities keep the number of their last write. It has the table {@code memos}
 * with a history, and a handler that keeps the table {@code copies}.
 */
public final class MemoNode<S extends MemoNode.Versioned> {
    /** The system property that selects the release, from 1 to 3. */
    public static final String RELEASE = "memos.release";

    /** The system property that adds the kind {@link Note}. */
    public static final String NOTES = "memos.notes";

    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final int PAGE = 500;

    /** The state of either release. */
    public interface Versioned {
        long version();
    }

    public record Plain(long version) implements Versioned {}

    public record Doubled(long version, long twice) implements Versioned {}

    public record Write(String key, long version, boolean deletes) {}

    public record Written(long version) {}

    /** Replies with the time of the decision. */
    public abstract static class Memo<T> implements Entity<T, Write, Written, Long> {
        @Override
        public String name() {
            return "memo";
        }

        @Override
        public String key(Write command) {
            return command.key();
        }

        @Override
        public T empty() {
            return apply(null, new Written(0));
        }

        @Override
        public Decision<Written, Long> decide(T state, Context context, Write command) {
            if (command.deletes()) return delete().reply(context.timeMillis());
            return Decision.persist(new Written(command.version()), context.timeMillis());
        }
    }

    /** The first release. */
    public static final class First extends Memo<Plain> {
        @Override
        public Plain apply(Plain state, Written event) {
            return new Plain(event.version());
        }
    }

    /** The second release migrates the state. */
    public static class Second extends Memo<Doubled> {
        @Override
        public Migration<Doubled> migration() {
            return Migration.from(Plain.class)
                    .to(Doubled.class, old -> of(old.version()), now -> new Plain(now.version()));
        }

        @Override
        public Doubled apply(Doubled state, Written event) {
            return of(event.version());
        }

        private static Doubled of(long version) {
            return new Doubled(version, 2 * version);
        }
    }

    /** The third release has dropped the step. */
    public static final class Third extends Second {
        @Override
        public Migration<Doubled> migration() {
            return Migration.from(2, Doubled.class);
        }
    }

    /** A kind without entities. */
    public static final class Note implements Entity<Long, Written, Written, Void> {
        @Override
        public String name() {
            return "note";
        }

        @Override
        public String key(Written command) {
            return "only";
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Written, Void> decide(Long state, Context context, Written command) {
            return Decision.persist(command, null);
        }

        @Override
        public Long apply(Long state, Written event) {
            return event.version();
        }
    }

    private final HostedPartitions<?, ?> partitions;
    private final EntityClient<S, Write, Long> memos;

    private MemoNode(HostedPartitions<?, ?> partitions, EntityClient<S, Write, Long> memos) {
        this.partitions = partitions;
        this.memos = memos;
    }

    /** The database of the arguments is that of the tables. */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        SampleNode node = SampleNode.of(arguments);
        switch (Integer.getInteger(RELEASE)) {
            case 1 -> start(new First(), First.class, node);
            case 2 -> start(new Second(), Second.class, node);
            default -> start(new Third(), Third.class, node);
        }
    }

    private static <S extends Versioned> void start(
            Memo<S> kind, Class<? extends Memo<S>> type, SampleNode node)
            throws InterruptedException, IOException {
        Database database = node.database().orElseThrow();
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.jdbcUrl());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(3);
        pool.setConnectionTimeout(1_000);
        pool.setInitializationFailTimeout(-1);
        Group<?, ?, ?> kinds =
                Boolean.getBoolean(NOTES)
                        ? Group.of("memos", kind, new Note())
                        : Group.of("memos", kind);
        var group = node.placed(kinds);
        StateTable<S> table =
                StateTable.of("memos", type, pool)
                        .withHistory(Duration.ofDays(1))
                        .withHandler(MemoNode::copy);
        var host = node.setup(group).withTable(group, table).start();
        node.serve(host, new MemoNode<>(host.partitioned(group), host.entities(type))::respond);
    }

    private static void copy(Connection sql, String key, Optional<? extends Versioned> state)
            throws SQLException {
        String put =
                "INSERT INTO copies VALUES (?, jsonb_build_object('version', ?)) ON CONFLICT (key)"
                        + " DO UPDATE SET state = excluded.state";
        try (PreparedStatement statement =
                sql.prepareStatement(
                        state.isPresent() ? put : "DELETE FROM copies WHERE key = ?")) {
            statement.setString(1, key);
            if (state.isPresent()) statement.setLong(2, state.get().version());
            statement.executeUpdate();
        }
    }

    private Outcome<?> respond(String[] words) {
        return switch (words[0]) {
            case "put" -> write(new Write(words[1], Long.parseLong(words[2]), false));
            case "delete" -> write(new Write(words[1], Long.parseLong(words[2]), true));
            case "scan" -> scan(words[1]);
            case "table" -> table(Integer.parseInt(words[1]));
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private Outcome<Map<String, Number>> write(Write command) {
        int partition = Partition.of("memo/" + command.key(), partitions.count());
        return memos.submit(command, Map.of("write", String.valueOf(command.version())), WITHIN)
                .toCompletableFuture()
                .join()
                .map(millis -> Map.of("millis", millis, "partition", partition));
    }

    private Outcome<Map<String, Long>> scan(String after) {
        return memos.scan("", after, PAGE, WITHIN)
                .toCompletableFuture()
                .join()
                .map(MemoNode::versions);
    }

    private static Map<String, Long> versions(SortedMap<String, ? extends Versioned> page) {
        Map<String, Long> versions = new TreeMap<>();
        page.forEach((key, state) -> versions.put(key, state.version()));
        return versions;
    }

    private Outcome<List<String>> table(int partition) {
        return partitions
                .outboxes(Duration.ofSeconds(5))
                .toCompletableFuture()
                .join()
                .get(partition)
                .map(
                        all ->
                                all.stream()
                                        .filter(each -> each.name().equals("table.memos"))
                                        .map(MemoNode::describe)
                                        .toList());
    }

    private static String describe(OutboxStatus table) {
        if (table.stopped().isPresent()) return "stopped as " + table.stopped().get();
        String kept = table.oldest().map(first -> ", and keeps " + first).orElse("");
        return table.problem().orElse("lacks " + table.events() + kept);
    }
}
