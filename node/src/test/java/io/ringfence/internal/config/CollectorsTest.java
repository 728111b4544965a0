package io.ringfence.internal.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.TestJvm;
import io.ringfence.protocol.message.HeapLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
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

    /** Returns the node's log. */
    private String fillAndEmpty(String options) throws IOException {
        Process process = TestJvm.of("-Xmx128m -Dtest.log=INFO " + options, getClass()).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assumeThat(output).doesNotContain("not supported", "Unrecognized VM option");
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
        NodeHeap heap = new NodeHeap(ConfigFactory.parseString("ringfence.heap.full = 70%"));
        heap.start();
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
}
