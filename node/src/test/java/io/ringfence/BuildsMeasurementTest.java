package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The writes of an event-sourced group with this build and with the jar of another one, in turns.
 * Run by hand only ({@code docs/internals/testing.md}).
 */
@EnabledIfSystemProperty(named = "builds.jar", matches = ".+")
class BuildsMeasurementTest {
    private static final int PAIRS = Integer.getInteger("builds.pairs", 15);
    private static final int WARM_PAIRS = Integer.getInteger("builds.warm", 15);
    private static final int KEYS = Integer.getInteger("builds.keys", 10_000);

    @TempDir Path root;

    @Test
    void writes() throws Exception {
        String classes = System.getProperty("java.class.path");
        String jar = System.getProperty("builds.jar");
        assertThat(Path.of(jar)).isRegularFile();
        try (Build other = new Build(jar + File.pathSeparator + classes, root.resolve("other"));
                Build own = new Build(classes, root.resolve("own"))) {
            compare(other, own, 512, WARM_PAIRS);
            for (int outstanding : new int[] {512, 64, 1}) {
                System.out.println(
                        outstanding + " outstanding: " + compare(other, own, outstanding, PAIRS));
            }
        }
    }

    /** Single turns differ by a fifth on a shared machine, so the result has its error with it. */
    private static String compare(Build other, Build own, int outstanding, int pairs)
            throws Exception {
        double[] logarithms = new double[pairs];
        for (int i = 0; i < pairs; i++) {
            double before = other.turn(outstanding);
            double after = own.turn(outstanding);
            System.out.printf("%d outstanding: %.0f, and %.0f here%n", outstanding, before, after);
            logarithms[i] = Math.log(after / before);
        }
        double mean = Arrays.stream(logarithms).sum() / pairs;
        double squares = Arrays.stream(logarithms).map(each -> Math.pow(each - mean, 2)).sum();
        double error = Math.sqrt(squares / (pairs - 1) / pairs);
        return "%.2f times as many writes (geometric mean, standard error %.2f)"
                .formatted(Math.exp(mean), Math.exp(mean) * error);
    }

    private static final class Build implements AutoCloseable {
        /** After a turn, snapshots are still written, which must not slow the other build. */
        private static final Duration IDLE = Duration.ofMillis(200);

        private final Process process;
        private final BufferedReader output;
        private final PrintStream input;

        Build(String classPath, Path directory) throws IOException {
            String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            String main = MeasuredWrites.class.getName();
            process =
                    new ProcessBuilder(
                                    java,
                                    "-Xmx2g",
                                    "-cp",
                                    classPath,
                                    main,
                                    directory.toString(),
                                    "" + KEYS)
                            .redirectErrorStream(true)
                            .start();
            output = process.inputReader(StandardCharsets.UTF_8);
            input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        }

        double turn(int outstanding) throws IOException, InterruptedException {
            input.println(outstanding);
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (!line.startsWith(MeasuredWrites.RESULT)) continue;
                awaitIdle();
                return Double.parseDouble(line.substring(MeasuredWrites.RESULT.length()));
            }
            throw new AssertionError("the program exited with " + process.waitFor());
        }

        private void awaitIdle() throws InterruptedException {
            Duration before;
            do {
                before = cpuTime();
            } while (!process.waitFor(IDLE.toMillis(), TimeUnit.MILLISECONDS)
                    && cpuTime().minus(before).compareTo(IDLE.dividedBy(4)) > 0);
        }

        private Duration cpuTime() {
            return process.info().totalCpuDuration().orElseThrow();
        }

        @Override
        public void close() {
            input.close();
            process.onExit().join();
        }
    }
}
