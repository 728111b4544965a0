package io.ringfence.app.command.mistakes;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The machines, disks and databases. A node that starts has all running nodes as its seeds. */
final class Site implements AutoCloseable {
    private static final Config FOR_ALL_NODES =
            ConfigFactory.parseString("ringfence.embedded-postgres.settings.max_connections = 100")
                    .withFallback(ConfigFactory.load());

    private final Scenario scenario;
    private final Path root;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();
    private final DataDirectory serverFiles;
    private final Optional<EmbeddedPostgres> server;
    private int names;

    Site(Scenario scenario, Path root) throws InterruptedException {
        this.scenario = scenario;
        this.root = root;
        serverFiles = DataDirectory.open(root.resolve("server"), "server", ReplicaId.of("server"));
        server =
                scenario.external()
                        ? Optional.of(EmbeddedPostgres.start(serverFiles, FOR_ALL_NODES))
                        : Optional.empty();
    }

    /** A path that was not used before. */
    Path newPath(String prefix) {
        return root.resolve(prefix + "-" + ++names);
    }

    List<Node> newNodes(Layout layout) {
        return layout.nodes().stream().map(id -> newNode(id, layout)).toList();
    }

    Node newNode(String id, Layout layout) {
        Node node = new Node(id, layout);
        nodes.add(node);
        newDirectory(node);
        newDatabase(node);
        return node;
    }

    void newDirectory(Node node) {
        node.directory = newPath(node.id);
        directories.add(node.directory);
    }

    /** Does nothing with embedded databases, which are in the directories. */
    void newDatabase(Node node) {
        node.database = server.map(EmbeddedPostgres::database).map(this::createDatabase);
    }

    private Database createDatabase(Database admin) {
        String name = "journal" + ++names;
        try (Connection sql = admin.connect(Duration.ofMinutes(1));
                Statement statement = sql.createStatement()) {
            statement.execute("CREATE DATABASE " + name);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
        String url = admin.jdbcUrl().replaceFirst("(:\\d+/)\\w+", "$1" + name);
        return new Database(url, admin.user(), admin.password());
    }

    /** Starts those of the nodes that are stopped, or that have refused. */
    void start(List<Node> some) {
        List<String> seeds =
                Stream.concat(nodes.stream().filter(Node::runs), some.stream())
                        .map(node -> node.address)
                        .distinct()
                        .toList();
        atOnce(
                some.stream().filter(node -> !node.runs() || node.refusal().isPresent()).toList(),
                node -> {
                    node.stop();
                    node.start(scenario.groups(), seeds);
                });
    }

    void stop(List<Node> some) {
        atOnce(some, Node::stop);
    }

    void crash(List<Node> some) {
        some.forEach(Node::crash);
        stop(some);
    }

    private static void atOnce(List<Node> some, Consumer<Node> action) {
        CompletableFuture.allOf(
                        some.stream()
                                .map(
                                        node ->
                                                CompletableFuture.runAsync(
                                                        () -> action.accept(node),
                                                        task -> new Thread(task).start()))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Override
    public void close() {
        crash(nodes);
        // A killed command leaves its server running.
        directories.stream().filter(Files::exists).forEach(EmbeddedPostgres::stopLeftover);
        server.ifPresent(EmbeddedPostgres::stop);
        serverFiles.close();
    }
}
