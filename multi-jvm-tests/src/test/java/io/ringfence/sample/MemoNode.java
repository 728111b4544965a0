package io.ringfence.sample;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.Migration;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;

/**
 * An application whose entities keep the number of their last write. It has the table {@code memos}
 * with a history, and a handler that keeps the table {@code copies}.
 */
public final class MemoNode<S extends MemoNode.Versioned> {
    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final int PAGE = 500;
    private static final ObjectMapper JSON = new ObjectMapper();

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
    public static final class Second extends Memo<Doubled> {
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

    private final HostedPartitions<?, ?> partitions;
    private final EntityClient<S, Write, Long> memos;

    private MemoNode(HostedPartitions<?, ?> partitions, EntityClient<S, Write, Long> memos) {
        this.partitions = partitions;
        this.memos = memos;
    }

    /**
     * @param arguments the data directory, the ports for operators and for clients, the number of
     *     partitions, whether this is the second release, and the URL, user and password of the
     *     table's database
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        if (Boolean.parseBoolean(arguments[4])) start(new Second(), Second.class, arguments);
        else start(new First(), First.class, arguments);
    }

    private static <S extends Versioned> void start(
            Memo<S> kind, Class<? extends Memo<S>> type, String[] arguments)
            throws InterruptedException, IOException {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(arguments[5]);
        pool.setUsername(arguments[6]);
        pool.setPassword(arguments[7]);
        pool.setMaximumPoolSize(3);
        pool.setConnectionTimeout(1_000);
        pool.setInitializationFailTimeout(-1);
        var group =
                Group.of("memos", kind)
                        .withPartitions(Integer.parseInt(arguments[3]))
                        .withVoters("r1", "r2", "r3");
        StateTable<S> table =
                StateTable.of("memos", type, pool)
                        .withHistory(Duration.ofDays(1))
                        .withHandler(MemoNode::copy);
        var host =
                ReplicaSetup.of(group, Path.of(arguments[0]))
                        .withOverrides(ConfigFactory.parseString("ringfence.inspector = on"))
                        .withTable(group, table)
                        .start();
        MemoNode<S> node = new MemoNode<>(host.partitioned(group), host.entities(type));
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress("127.0.0.1", Integer.parseInt(arguments[2])), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", node::handle);
        server.start();
        OperatorHttp.start(host, "127.0.0.1", Integer.parseInt(arguments[1]));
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

    private void handle(HttpExchange exchange) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/", -1);
        Outcome<?> outcome =
                switch (path[1]) {
                    case "put" -> write(new Write(path[2], Long.parseLong(path[3]), false));
                    case "delete" -> write(new Write(path[2], Long.parseLong(path[3]), true));
                    case "scan" -> scan(path[2]);
                    case "table" -> table(Integer.parseInt(path[2]));
                    default -> throw new IllegalArgumentException(path[1]);
                };
        boolean done = outcome instanceof Outcome.Done;
        byte[] body =
                JSON.writeValueAsBytes(
                        done
                                ? outcome.orElseThrow()
                                : Map.of("outcome", "unknown", "reason", outcome.toString()));
        try (exchange) {
            exchange.sendResponseHeaders(done ? 200 : 504, body.length);
            exchange.getResponseBody().write(body);
        }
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
        return table.problem().orElse("lacks " + table.events());
    }
}
