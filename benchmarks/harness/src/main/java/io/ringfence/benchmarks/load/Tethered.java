package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Runs another program's {@code main}, and exits when standard input is closed. The input is a pipe
 * from the parent process, so killing the parent leaves no orphans.
 */
public final class Tethered {
    /** Replaces the options of {@code ./ringfence node}, for servers and clients. */
    private static final Optional<List<String>> CHOSEN_OPTIONS =
            Optional.ofNullable(System.getenv("BENCHMARK_OPTS"))
                    .filter(options -> !options.isBlank())
                    .map(options -> List.of(options.strip().split("\\s+")));

    private static final List<String> NODE_OPTIONS =
            List.of(
                    "-Xmx4g",
                    "-XX:Tier4InvocationThreshold=1500",
                    "-XX:Tier4MinInvocationThreshold=300",
                    "-XX:Tier4CompileThreshold=4500",
                    "-XX:FreqInlineSize=150",
                    "-XX:InlineSmallCode=1000",
                    "-XX:MaxInlineLevel=9",
                    "-XX:MaxTenuringThreshold=0",
                    "-XX:MinHeapFreeRatio=60");

    /** Six larger heaps that are touched in advance may not fit into the memory. */
    private static final int TOUCHED_MEBIBYTES_MAX = 2_048;

    private static final Semaphore LINES = new Semaphore(0);

    private Tethered() {}

    /**
     * The command line of a JVM with this one's class path.
     *
     * @param options for the JVM
     */
    public static List<String> java(List<String> options, Class<?> main, String... arguments) {
        List<String> all = new ArrayList<>(memoryOptions());
        all.addAll(options);
        return javaWithOnly(all, main, arguments);
    }

    /** Like {@link #java}, with the heap and the compiler options of {@code ./ringfence node}. */
    public static List<String> node(Class<?> main, String... arguments) {
        return java(CHOSEN_OPTIONS.isPresent() ? List.of() : NODE_OPTIONS, main, arguments);
    }

    /** Like {@link #java}, without the {@link #memoryOptions}. */
    public static List<String> javaWithOnly(
            List<String> options, Class<?> main, String... arguments) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(options);
        words.addAll(List.of("-cp", System.getProperty("java.class.path")));
        words.addAll(List.of(Tethered.class.getName(), main.getName()));
        words.addAll(List.of(arguments));
        return words;
    }

    /** A fixed heap and the quick compiler, for many JVMs on one machine. */
    public static List<String> quickOptions(int heapMebibytes) {
        boolean touched = heapMebibytes <= TOUCHED_MEBIBYTES_MAX;
        return List.of(
                "-Xms" + heapMebibytes + "m",
                "-Xmx" + heapMebibytes + "m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                touched ? "-XX:+AlwaysPreTouch" : "-XX:-AlwaysPreTouch");
    }

    /** The collector and the initial heap that {@code ./ringfence node} chooses on this machine. */
    public static List<String> memoryOptions() {
        if (CHOSEN_OPTIONS.isPresent()) return CHOSEN_OPTIONS.get();
        if (Runtime.getRuntime().availableProcessors() > 2) return List.of("-Xmx1g");
        return List.of(
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-Xms512m",
                "-Xmn256m",
                "-XX:SurvivorRatio=4",
                "-XX:+AlwaysPreTouch",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages");
    }

    /** Takes the name of the program's class, and the program's arguments. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        InputStream input = System.in;
        // Not a daemon, so that a server keeps running after its main returns.
        new Thread(() -> endWith(input), "tether").start();
        String[] rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        try {
            Class.forName(arguments[0])
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) rest);
        } catch (InvocationTargetException e) {
            e.getCause().printStackTrace();
            System.exit(1);
        }
    }

    /** Waits for the next line of the input, which the program cannot read itself. */
    static void awaitLine() throws InterruptedException {
        LINES.acquire();
    }

    private static void endWith(InputStream input) {
        try {
            for (int next = input.read(); next >= 0; next = input.read()) {
                if (next == '\n') LINES.release();
            }
        } catch (IOException e) {
            System.err.println("the input failed, which ends this process too: " + e);
        }
        System.exit(1);
    }
}
