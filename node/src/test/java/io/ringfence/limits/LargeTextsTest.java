package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.TestHosts;
import io.ringfence.TestJvm;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.EmbeddedPostgres;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Fills a node with texts that waste a third of each region, and restarts it with the same heap. An
 * {@link OutOfMemoryError} ends its JVM.
 */
@Tag("release")
class LargeTextsTest {
    private static final Duration WITHIN = Duration.ofMinutes(3);

    /** The euro sign makes each character take two bytes. */
    private static final String TEXT = "x".repeat(176_000) + "€";

    @TempDir Path root;

    @Test
    void aNodeIsFullInTimeAndRestarts() throws Exception {
        fillAndRestart(System.getProperty("heap.options", "-Xmx384m -XX:+UseG1GC"));
    }

    @ParameterizedTest
    @MethodSource("io.ringfence.TestJvm#collectors")
    void withEachCollector(String options) throws Exception {
        fillAndRestart("-Xmx128m " + options);
    }

    private void fillAndRestart(String options) throws Exception {
        for (String run : new String[] {"first", "second"}) {
            Path output = root.resolve(run);
            Path data = root.resolve("r1");
            String all = options + " -XX:+ExitOnOutOfMemoryError";
            Process node =
                    TestJvm.of(all, Texts.class, data.toString(), run)
                            .redirectOutput(output.toFile())
                            .start();
            try {
                assertThat(node.waitFor(2 * WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
            } finally {
                node.destroyForcibly().waitFor();
                EmbeddedPostgres.stopLeftover(data);
            }
            String printed = Files.readString(output);
            assumeThat(printed).doesNotContain("GC not supported");
            assertThat(printed).as("the %s run", run).contains("full at ", "deleted");
            System.out.println(
                    options
                            + ": "
                            + printed.lines().filter(line -> line.startsWith("full at ")).toList());
        }
    }

    public record State(PMap<String, String> texts) {}

    /** An empty text deletes the key. */
    public record Put(String key, String text) {}

    /** Runs in the other JVM. */
    public static final class Texts implements EventSourced<State, Put, Put, Integer> {
        /**
         * @param args the data directory and a prefix for the keys
         */
        public static void main(String[] args) throws Exception {
            var group = Group.of("texts", new Texts()).withVoters("r1");
            var setup = TestHosts.alone(group, Path.of(args[0]), ConfigFactory.empty());
            var host = setup.start();
            String outcome = "";
            for (int key = 0; !outcome.contains("full=true"); key++) {
                Put put = new Put(args[1] + key, key + TEXT);
                outcome = host.submit(put, WITHIN).toCompletableFuture().join().toString();
            }
            String reported = outcome.replaceAll(".* used (\\d+ %).*", "$1");
            System.out.println("full at " + reported + ", objects take " + objectsPercent() + " %");
            var deleted = host.submit(new Put("first0", ""), WITHIN).toCompletableFuture().join();
            if (deleted instanceof Outcome.Done<Integer> done && done.result() > 50) {
                System.out.println("deleted");
            }
            Runtime.getRuntime().halt(0);
        }

        private static long objectsPercent() throws JMException {
            Object histogram =
                    ManagementFactory.getPlatformMBeanServer()
                            .invoke(
                                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                    "gcClassHistogram",
                                    new Object[] {new String[0]},
                                    new String[] {String[].class.getName()});
            String rows = histogram.toString().strip();
            long bytes = Long.parseLong(rows.substring(rows.lastIndexOf(' ') + 1));
            return 100 * bytes / Runtime.getRuntime().maxMemory();
        }

        @Override
        public State empty() {
            return new State(HashTreePMap.empty());
        }

        @Override
        public Decision<Put, Integer> decide(State state, Context context, Put put) {
            return Decision.persist(put, state.texts().size());
        }

        @Override
        public State apply(State state, Put put) {
            PMap<String, String> texts = state.texts();
            return new State(
                    put.text().isEmpty()
                            ? texts.minus(put.key())
                            : texts.plus(put.key(), put.text()));
        }
    }
}
