package io.ringfence.internal.replica.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.ringfence.TestJvm;
import io.ringfence.internal.replica.memory.Heap.Kind;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.io.IOException;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills and empties a real heap, in a JVM for each collector. */
class CollectorsTest {
    private static final int PIECE_BYTES = 10_000;
    private static final long DEADLINE_NANOS = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);

    /** The garbage is stored here, so that the compiler cannot remove it. */
    static volatile byte[] garbage;

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void aHeapWarnsFillsAndHasRoomAgain(String options) throws IOException {
        assertThat(fillAndEmpty(options))
                .containsSubsequence("the heap is filling up", "this node is full");
    }

    @Tag("ci")
    @ParameterizedTest
    @MethodSource("io.ringfence.TestJvm#collectors")
    void wasteCountsAndGarbageDoesNot(String options) throws IOException {
        // Otherwise ZGC of JDK 17 never frees a quarter of a page, not even for lack of memory.
        String pages = options.contains("ZGC") ? " -XX:ZFragmentationLimit=5" : "";
        assertThat(run(options + pages + " -XX:+ExitOnOutOfMemoryError", Shapes.class))
                .contains("all shapes fit")
                .doesNotContain("WARN");
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "-XX:+UnlockExperimentalVMOptions -XX:+UseEpsilonGC, cannot measure its heap",
        "-XX:+UseSerialGC -XX:+DisableExplicitGC, ignores requests",
        "-XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent, ignores requests"
    })
    void aNodeThatCannotMeasureSaysSoAtTheStart(String options, String warning) throws IOException {
        assertThat(run(options, Empty.class)).containsSubsequence("WARN", warning, "has started");
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void aRequestThatMeetsCompressionIsRepeated(String options) throws IOException {
        assertThat(run(options, Compressing.class))
                .contains("measured: true")
                .doesNotContain("WARN");
    }

    /** The names are from OpenJ9's manual, for the policies gencon and balanced. */
    @Test
    void noCollectionOfOpenJ9OrOfAnUnknownCollectorCountsAsFullUnlessItWasRequested() {
        assertThat(Stream.of("scavenge", "partial gc").map(Kind::of)).containsOnly(Kind.YOUNG);
        assertThat(Stream.of("global", "global garbage collect").map(Kind::of))
                .containsOnly(Kind.CONCURRENT);
        assertThat(Kind.of("GPGC New")).isEqualTo(Kind.UNKNOWN);
    }

    private static String run(String options, Class<?> program) throws IOException {
        Process process =
                TestJvm.of("-Xmx128m -Dtest.log=INFO " + options, program, options).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assumeThat(output).doesNotContain("not supported", "Unrecognized VM option");
        return output;
    }

    /** Returns the node's log. */
    private String fillAndEmpty(String options) throws IOException {
        String output = run(options, getClass());
        assertThat(output)
                .containsSubsequence(
                        "this node is full",
                        "this node is no longer full",
                        "stopped without a thread");
        assertThat(output.contains("ignores requests")).isEqualTo(options.contains("Explicit"));
        return output;
    }

    /** Their figures may be so much higher that the node is full without a warning first. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseParallelGC",
                "-XX:+UseZGC",
                "-XX:+UseShenandoahGC",
                "-XX:+UseG1GC -XX:+DisableExplicitGC",
                "-XX:+UseSerialGC -XX:+DisableExplicitGC",
                "-XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent"
            })
    void alsoWithOtherCollectorsAndWithoutFullCollections(String options) throws IOException {
        fillAndEmpty(options);
    }

    public static void main(String[] arguments) throws InterruptedException {
        NodeHeap heap = started();
        List<byte[]> state = new ArrayList<>();
        until(() -> !add(state, heap, 54));
        until(() -> heap.level().isAtLeast(HeapLevel.WARNING));
        until(() -> heap.level().isAtLeast(HeapLevel.FULL) || !add(state, heap, 78));
        until(() -> heap.level().isAtLeast(HeapLevel.FULL));
        for (int i = 0; i < state.size(); i++) if (i % 4 > 0) state.set(i, null);
        heap.freed();
        until(() -> !heap.level().isAtLeast(HeapLevel.FULL));
        heap.stop();
        until(
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().equals("ringfence-heap")));
        System.out.println("stopped without a thread, after " + state.size() + " pieces");
    }

    private static NodeHeap started() {
        NodeHeap heap = new NodeHeap(70);
        heap.start();
        return heap;
    }

    /** False once the state has that share of the heap. The JVM itself takes less than a tenth. */
    private static boolean add(List<byte[]> state, NodeHeap heap, int percent) {
        for (int i = 0; i < 30; i++) state.add(new byte[PIECE_BYTES]);
        heap.accepted(30 * PIECE_BYTES);
        return (long) state.size() * PIECE_BYTES < Runtime.getRuntime().maxMemory() / 100 * percent;
    }

    /** Makes garbage meanwhile, as a node does. */
    private static void until(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - DEADLINE_NANOS > 0) throw new AssertionError("timed out");
            for (int i = 0; i < 40; i++) garbage = new byte[PIECE_BYTES];
            TimeUnit.MILLISECONDS.sleep(3);
        }
    }

    /** Starts to measure, and no more. */
    static final class Empty {
        private Empty() {}

        public static void main(String[] arguments) {
            started().stop();
            System.out.println("it has started");
        }
    }

    /** Needs a measurement while native code holds an array, when JDK 17 skips collections. */
    static final class Compressing {
        private static final int INPUT_BYTES = 3 << 20;

        private Compressing() {}

        public static void main(String[] arguments) throws InterruptedException {
            NodeHeap heap = started();
            byte[] input = new byte[INPUT_BYTES];
            new Random(1).nextBytes(input);
            Thread compressing = new Thread(() -> compress(input));
            compressing.start();
            while (compressing.isAlive() && !isDeflating(compressing)) Thread.onSpinWait();
            heap.restored(Runtime.getRuntime().maxMemory());
            until(() -> !heap.reading().measuring());
            System.out.println("measured: " + Heap.ofThisJvm().lastComplete().complete());
        }

        private static void compress(byte[] input) {
            Deflater deflater = new Deflater();
            deflater.setInput(input);
            deflater.deflate(new byte[input.length]);
            deflater.end();
        }

        private static boolean isDeflating(Thread thread) {
            return Stream.of(thread.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().startsWith("deflateBytes"));
        }
    }

    /** Measures objects of several sizes, in percent of the heap. */
    static final class Shapes {
        private static final Heap HEAP = Heap.ofThisJvm();
        private static final long PERCENT = HEAP.maxBytes() / 100;
        private static final long EMPTY = empty();

        private Shapes() {}

        /**
         * @param arguments the JVM's options
         */
        public static void main(String[] arguments) {
            long live = amongGarbage();
            // ZGC counts whole pages, each a sixtieth of this heap.
            check(
                    live >= 48 && live <= (arguments[0].contains("ZGC") ? 68 : 62),
                    live + " % for 53 %");
            // Just over half of a region: of Shenandoah's, and of G1's.
            fillUpToTheMark(135_000);
            fillUpToTheMark(530_000);
            // Two of these fit into a region of G1, and one takes two regions of Shenandoah.
            long taken = fillUpToTheMark(352_000);
            check(
                    taken >= 19 || !arguments[0].matches(".*(G1|Shenandoah).*"),
                    taken + " % for 15 %");
            if (arguments[0].contains("ZGC")) whileCyclesFollowOneAnother();
            System.out.println("all shapes fit");
        }

        /** The first measurement loads classes, which stay in the heap. */
        private static long empty() {
            started().stop();
            HEAP.collect();
            return HEAP.collect().leftBytes() / PERCENT;
        }

        private static long amongGarbage() {
            List<byte[]> state = new ArrayList<>();
            fill(state, PIECE_BYTES, 66 * PERCENT);
            HEAP.collect();
            for (int i = 0; i < state.size(); i += 5) state.set(i, null);
            return measured(state);
        }

        /** Returns what 15 % of such objects take. A figure that is far too low ends the JVM. */
        private static long fillUpToTheMark(int bytes) {
            List<byte[]> state = new ArrayList<>();
            fill(state, bytes, 15 * PERCENT);
            long taken = measured(state);
            fill(state, bytes, 15 * PERCENT * (70 - EMPTY) / taken);
            return taken;
        }

        /**
         * What is allocated during other cycles must not be taken off the requested one's figure.
         */
        private static void whileCyclesFollowOneAnother() {
            List<byte[]> state = new ArrayList<>();
            fill(state, PIECE_BYTES, 60 * PERCENT);
            Thread allocating =
                    new Thread(
                            () ->
                                    Stream.generate(() -> new byte[1_000])
                                            .forEach(bytes -> garbage = bytes));
            allocating.setDaemon(true);
            allocating.start();
            HEAP.collect();
            long highest = 0;
            for (int i = 0; i < 3; i++) highest = Math.max(highest, measured(state));
            check(highest >= 48, highest + " % for 60 %");
        }

        private static long measured(List<byte[]> state) {
            try {
                return HEAP.collect().leftBytes() / PERCENT - EMPTY;
            } finally {
                Reference.reachabilityFence(state);
            }
        }

        private static void fill(List<byte[]> state, int bytes, long totalBytes) {
            while ((long) state.size() * bytes < totalBytes) state.add(new byte[bytes]);
        }

        private static void check(boolean right, String figure) {
            if (!right) throw new AssertionError(figure);
            System.out.println(figure);
        }
    }
}
