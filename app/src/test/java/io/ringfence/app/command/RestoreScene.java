package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.OperatorHttp;
import io.ringfence.persistence.StartupException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The nodes of a service in this JVM, and their operator. */
final class RestoreScene extends TestHosts {
    private static final int ARTICLES = 12;
    private static final Pattern ADVICE = Pattern.compile("'ringfence ([^']+)'");

    private final Path root;
    private final List<String> voters;

    private final Terminal terminal = new Terminal();

    private final Map<String, OperatorHttp> servers = new TreeMap<>();

    RestoreScene(Path root, String... voters) {
        super(root, TestSettings.INSPECTED, List.of(voters));
        this.root = root;
        this.voters = List.of(voters);
    }

    /** Its data directory is {@code generation/node}. */
    ReplicaSetup<?, ?> setup(String generation, String node, Group<?, ?, ?>... groups) {
        ReplicaSetup<?, ?> setup = setup(node, groups[0], directory(generation, node));
        for (int i = 1; i < groups.length; i++) setup = setup.withGroup(groups[i]);
        return setup;
    }

    static ReplicaSetup<?, ?> with(String settings, ReplicaSetup<?, ?> setup) {
        return setup.withOverrides(ConfigFactory.parseString(settings));
    }

    Path directory(String generation, String node) {
        return root.resolve(generation).resolve(node);
    }

    String path(String name) {
        return root.resolve(name).toString();
    }

    @Override
    public <C, R> ReplicaHost<C, R> start(ReplicaSetup<C, R> setup) {
        ReplicaHost<C, R> host = super.start(setup);
        servers.put(nodeOf(setup), OperatorHttp.start(host, "127.0.0.1", 0));
        return host;
    }

    /** Returns why the node does not start. */
    String refused(ReplicaSetup<?, ?> setup) {
        Throwable refusal = catchThrowable(() -> start(setup));
        assertThat(refusal).isInstanceOf(StartupException.class);
        return refusal.getMessage();
    }

    /** Waits until the node is not ready, for that reason, and returns all of the reason. */
    String awaitUnready(String node, String why) {
        String[] reason = {""};
        await(
                () -> {
                    var readiness = host(node).readiness().toCompletableFuture().join();
                    reason[0] = readiness.reason();
                    assertThat(readiness.reason()).contains(why);
                    assertThat(readiness.ready()).isFalse();
                });
        return reason[0];
    }

    /** Gives each article that many items more than its number. */
    void fill(Group<?, ?, ?> group, long more) {
        var stock = host("r1").entities(group, Stock.class);
        IntStream.range(0, ARTICLES)
                .mapToObj(n -> stock.submit(new Stock.Add("a" + n, n + more), TIMEOUT))
                .toList()
                .forEach(TestMember::done);
    }

    static void assertFilled(ReplicaHost<?, ?> host, Group<?, ?, ?> group, long more) {
        for (int n = 0; n < ARTICLES; n++) {
            assertThat(done(host.entities(group, Stock.class).state("a" + n, TIMEOUT)))
                    .isEqualTo(n + more);
        }
    }

    void backUp(String group, String name, String... more) {
        String url = servers.get("r1").urlAt("127.0.0.1") + "/groups/" + group;
        run(
                Exit.OK,
                Map.of("RINGFENCE_URL", url, "RINGFENCE_TIMEOUT", "30s"),
                Stream.concat(Stream.of("backup", path(name)), Stream.of(more)));
    }

    /** Runs a command that must succeed on r1, and returns its standard output. */
    String online(String... line) {
        online(Exit.OK, line);
        return terminal.out();
    }

    /** Runs a command on r1, and returns its standard output and error. */
    String online(int exit, String... line) {
        String url = servers.get("r1").urlAt("127.0.0.1");
        return run(exit, Map.of("RINGFENCE_URL", url, "RINGFENCE_TIMEOUT", "30s"), Stream.of(line));
    }

    /** Runs a command on a stopped node, and returns its output. */
    String offline(int exit, ReplicaSetup<?, ?> node, String... line) {
        Map<String, String> variables = database(node);
        variables.put("RINGFENCE_REPLICA", nodeOf(node));
        variables.put("RINGFENCE_DATA_DIR", node.directory().toString());
        variables.put("RINGFENCE_VOTERS", String.join(",", voters));
        return run(exit, variables, Stream.of(line));
    }

    /** Runs the command that the text advises, and confirms it. */
    void follow(String text, ReplicaSetup<?, ?> node) {
        Matcher advice = ADVICE.matcher(text);
        assertThat(advice.find()).as(text).isTrue();
        List<String> line = List.of(advice.group(1).split(" ", -1));
        assertThat(run(Exit.REJECTED, database(node), line.stream())).contains("with --yes");
        run(Exit.OK, database(node), Stream.concat(line.stream(), Stream.of("--yes")));
    }

    private static Map<String, String> database(ReplicaSetup<?, ?> node) {
        Map<String, String> variables = new HashMap<>();
        node.database()
                .ifPresent(
                        own -> {
                            variables.put("RINGFENCE_JDBC_URL", own.jdbcUrl());
                            variables.put("RINGFENCE_JDBC_USER", own.user());
                            variables.put("RINGFENCE_JDBC_PASSWORD", own.password());
                        });
        return variables;
    }

    private String run(int exit, Map<String, String> variables, Stream<String> line) {
        assertThat(terminal.run(variables, line.toArray(String[]::new)))
                .as(() -> terminal.out() + terminal.err())
                .isEqualTo(exit);
        return terminal.out() + terminal.err();
    }

    @Override
    public void stopAll() {
        servers.values().parallelStream().forEach(OperatorHttp::close);
        servers.clear();
        super.stopAll();
    }
}
