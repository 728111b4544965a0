package io.ringfence.style;

import static io.ringfence.style.Pages.blocks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestPorts;
import io.ringfence.api.RingfenceClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code that a reader copies out of the documents. */
@Tag("ci")
class DocumentedCodeTest {
    private static final String API = "docs/use/java-api.md";
    private static final String SPRING = "docs/use/spring-boot.md";
    private static final String BEANS = "docs/state-machines/spring-boot.md";
    private static final String PARTITIONS = "docs/state-machines/partitioned.md";
    private static final String EXAMPLE = "examples/spring-boot/";

    /** Each has a test of its own. */
    private static final Set<String> RUN_ELSEWHERE =
            Set.of(
                    "README.md",
                    "docs/use/tutorial.md",
                    "docs/use/existing-cluster.md",
                    "docs/use/from-akka.md",
                    "docs/server/java-client.md",
                    PARTITIONS,
                    BEANS,
                    SPRING);

    private static final String DOWNING = "akka.cluster.downing-provider-class";

    private static final String IMPORTS =
            """
            import static java.nio.charset.StandardCharsets.UTF_8;
            import static org.junit.jupiter.api.Assertions.assertEquals;

            import akka.actor.BootstrapSetup;
            import akka.actor.setup.ActorSystemSetup;
            import akka.actor.typed.ActorRef;
            import akka.actor.typed.ActorSystem;
            import akka.actor.typed.Behavior;
            import akka.actor.typed.Props;
            import akka.actor.typed.javadsl.AskPattern;
            import akka.actor.typed.javadsl.Behaviors;
            import akka.pattern.StatusReply;
            import akka.stream.javadsl.Source;
            import com.typesafe.config.*;
            import io.ringfence.*;
            import io.ringfence.api.*;
            import io.ringfence.entity.*;
            import io.ringfence.fence.*;
            import io.ringfence.http.OperatorHttp;
            import io.ringfence.outbox.*;
            import io.ringfence.table.*;
            import io.ringfence.testkit.MachineRun;
            import java.time.Instant;
            import io.ringfence.machines.*;
            import io.ringfence.machines.CounterCommand.Add;
            import io.ringfence.machines.CounterCommand.CompareAndSet;
            import io.ringfence.machines.LeaseCommand.Acquire;
            import io.ringfence.machines.RegistryCommand.*;
            import io.ringfence.machines.Transaction.Check;
            import io.ringfence.persistence.*;
            import io.ringfence.protocol.*;
            import io.ringfence.testkit.MachineCheck;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.List;
            import java.util.Optional;
            import java.util.concurrent.CompletionStage;
            import java.util.function.Function;
            import java.util.stream.Stream;
            import org.junit.jupiter.api.Test;
            import org.junit.jupiter.api.io.TempDir;
            """;

    /** Runs the manual's example of how to split an entity. */
    private static final String SPLIT =
            """
            class Split {
                static void run() {
                    var run = MachineRun.entities(new Page());
                    for (long n : List.of(0, 999, 1_000, 2_000, 10_000)) {
                        run.submit(Page.class, new Page.Post("ann", n, n));
                    }
                    var pages = run.scan(Page.class, "ann/", "", 9).values();
                    assertEquals("[[0, 999], [1000], [2000], [10000]]", pages.toString());
                }
            }
            """;

    /** What statements stand in, with what the text before them explains. */
    private static final String AROUND =
            """
            abstract class Code%d {
                interface Disk { void append(EntryId token, String line); }

                ActorSystem<Void> system;
                RegistryCommand command;
                GroupClient<RegistryCommand, RegistryReply> registry;
                GroupClient<LeaseCommand, LeaseReply> leases;
                Group<?, RegistryCommand, RegistryReply> group;
                Outcome.Done<RegistryReply> listing;
                ReplicaSetup<?, ?> setup;
                Group<?, ?, ?> shop;
                javax.sql.DataSource dataSource;
                java.sql.Connection connection;
                EntryId token;
                Duration within;
                Disk disk;
                String line;
                byte[] less, order;

                abstract void write(java.sql.Connection connection);
                abstract void learn(RegistryReply change, EntryId at);
                abstract void stopWorking();
                abstract void charge(String key, String seat);
                abstract Exception refused();

                void run() throws Exception {
            %s
                }
            }
            """;

    /** What the members of a kind of entity stand in. */
    private static final String IN_KIND =
            """
            abstract class Kind%1$d implements Entity<Kind%1$d.State, String, String, Void> {
                abstract String firstOf(String name);
                abstract String lastOf(String name);
                %2$s
            }
            """;

    @TempDir Path root;

    @Test
    void itCompilesAndTheTestOfAnActorPasses() throws Exception {
        StringBuilder source = new StringBuilder(IMPORTS + SPLIT);
        for (String page : Pages.manual()) {
            if (RUN_ELSEWHERE.contains(page)) continue;
            for (String piece : blocks(page, "java")) source.append(type(piece, source.length()));
        }
        String comment = Pages.text("node/src/main/java/io/ringfence/Ringfence.java");
        String hostless = Pages.found("(?s)<pre>\\{@code(.*?)}</pre>", comment).get(0);
        source.append(type(hostless.replace(" * ", ""), source.length()));
        compile(
                root.resolve("Documented.java"),
                source.toString().replace(":2551", ":" + TestPorts.free()));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {root.toUri().toURL()})) {
            Class<?> test = loader.loadClass("Documented");
            Method method = test.getDeclaredMethod("theFirstOrderIsNumberOne", Path.class);
            method.setAccessible(true);
            method.invoke(test.getConstructor().newInstance(), root.resolve("data"));
            Method split = loader.loadClass("Split").getDeclaredMethod("run");
            split.setAccessible(true);
            split.invoke(null);
        }
    }

    @Test
    void theExampleOfTheReadmeRunsAndKeepsItsState() throws Exception {
        String example = blocks("README.md", "java").get(0);
        Files.writeString(
                root.resolve("Tickets.java"), example.replace(":25520", ":" + TestPorts.free()));

        assertLinesMatch(
                List.of(
                        "INFO PostgreSQL in .* started in .*",
                        "INFO r1 creates the new group shop in .*",
                        "INFO r1-\\w+ of group shop: serving in epoch \\d+",
                        "INFO r1-\\w+ of group shop-0: serving in epoch \\d+",
                        "sold, 98 left",
                        "INFO PostgreSQL in .* stopped in .*"),
                messages(runTickets()));
        assertLinesMatch(
                List.of(
                        "INFO PostgreSQL in .* started in .*",
                        "INFO r1-\\w+ of group shop: serving in epoch \\d+",
                        "INFO r1-\\w+ of group shop-0: serving in epoch \\d+",
                        "sold, 96 left",
                        "INFO PostgreSQL in .* stopped in .*"),
                messages(runTickets()));
    }

    /** Without the times and the loggers, and without the true warnings of a busy machine. */
    private static List<String> messages(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.endsWith("this node is short of CPU time"))
                .map(line -> line.replaceFirst("^\\S+ ([A-Z]+) +\\w+: ", "$1 "))
                .toList();
    }

    private List<String> runTickets() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String jar = Pages.ROOT.resolve("node/target/ringfence.jar").toAbsolutePath().toString();
        String logging = Pages.found("java (-Dlogback\\S+)", Pages.text("README.md")).get(0);
        Path output = root.resolve("output");
        Process process =
                new ProcessBuilder(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                logging,
                                "-cp",
                                jar,
                                "Tickets.java")
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("the example exits").isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroy();
        }
    }

    private static String type(String piece, int number) {

        if (piece.startsWith("@Test")) return "public class Documented {" + piece + "}";
        if (piece.startsWith("interface ")) return piece;
        if (piece.startsWith("record ")) return IN_KIND.formatted(number, piece);
        if (piece.startsWith("public ")) return piece.substring("public ".length());
        return AROUND.formatted(number, piece);
    }

    /** Writes the file, and compiles it into its directory. */
    static void compile(Path file, String source) throws IOException {
        List<String> words = new ArrayList<>(List.of("--release", "17", "-proc:none"));
        words.addAll(
                List.of(
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        file.getParent().toString()));
        words.add(Files.writeString(file, source).toString());
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        int code =
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(out, out, words.toArray(String[]::new));
        assertThat(code).as(said::toString).isZero();
    }

    /** {@code SpringExampleIT} builds and runs it, and compiles the block for entities. */
    @Test
    void beansAndDependenciesAreThoseOfTheExample() {
        String application =
                Stream.of("Jobs", "FinishedJobs")
                        .map(name -> Pages.text(EXAMPLE + "src/main/java/jobs/" + name + ".java"))
                        .collect(Collectors.joining());
        assertThat(blocks(BEANS, "java"))
                .isNotEmpty()
                .allSatisfy(beans -> assertThat(application).containsIgnoringWhitespaces(beans));
        assertThat(Pages.text(EXAMPLE + "build.gradle"))
                .containsIgnoringWhitespaces(
                        blocks(SPRING, "groovy").get(0),
                        blocks("README.md", "groovy")
                                .get(0)
                                .replace("ringfence-node", "ringfence-spring-boot-starter"));
    }

    /** {@code SpringExampleIT} runs all blocks of that page that are marked as {@code yaml}. */
    @Test
    void noYamlIsOutOfReachOfTheTests() {
        assertThat(Pages.manual())
                .filteredOn(page -> !blocks(page, "ya?ml").isEmpty())
                .containsExactly(SPRING);
        assertThat(blocks(SPRING, "(?:yml|properties)")).isEmpty();
    }

    @Test
    void theCodeForPartitionsIsThatOfTheBank() {
        String bank =
                Stream.of(
                                "test/java/bank/partitioned/Accounts",
                                "test/java/bank/partitioned/AccountsTest")
                        .map(name -> Pages.text("examples/bank/src/" + name + ".java"))
                        .collect(Collectors.joining());
        assertThat(blocks(PARTITIONS, "java"))
                .hasSize(4)
                .allSatisfy(code -> assertThat(bank).containsIgnoringWhitespaces(code));
    }

    @Test
    void aReplicaTakesItsSettings() {
        Config config = RingfenceConfig.load(settings(0));
        assertThatCode(() -> RingfenceConfig.check(config)).doesNotThrowAnyException();
    }

    /** Akka lets nobody join a cluster who has another downing provider than its members. */
    @Test
    void aServiceWithoutAReplicaStartsWithItsSettings() {
        Config config =
                ConfigFactory.parseString(
                                """
                                akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                                akka.cluster.seed-nodes = []
                                """)
                        .withFallback(settings(1))
                        .withFallback(ConfigFactory.load());
        assertThat(config.getString(DOWNING))
                .isEqualTo(RingfenceConfig.load(settings(0)).getString(DOWNING));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ringfence", config);
        try {
            assertThatCode(() -> RingfenceClient.get(system)).doesNotThrowAnyException();
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static Config settings(int which) {
        return ConfigFactory.parseString(blocks(API, "hocon").get(which));
    }
}
