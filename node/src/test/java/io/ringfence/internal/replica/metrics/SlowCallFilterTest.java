package io.ringfence.internal.replica.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.metrics.SlowCallFilter.Sample;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SlowCallFilterTest {
    private final List<Long> reportedMillis = new ArrayList<>();
    private Sample sample;
    private final SlowCallFilter filter =
            new SlowCallFilter(
                    50, thread -> sample, (thread, call, millis) -> reportedMillis.add(millis));

    private void check(long millis, boolean blocked, long cpuMillis, long loadedClasses) {
        sample = new Sample(blocked, cpuMillis, loadedClasses);
        filter.running(Thread.currentThread(), "decide", millis);
    }

    @Test
    void aCallThatBlocksIsReportedAlsoWhileOtherThreadsLoadClasses() {
        check(25, true, 0, 1);
        check(50, true, 0, 2);

        assertThat(reportedMillis).containsExactly(50L);
    }

    @Test
    void aCallThatComputesIsReportedOnceItHasUsedThatMuchCpuTime() {
        check(25, false, 900, 1);
        check(50, false, 949, 1);
        check(100, false, 950, 1);

        assertThat(reportedMillis).containsExactly(100L);
    }

    @Test
    void aCallThatGetsNoCpuIsNotReportedForOneShortWait() {
        check(25, false, 0, 1);
        check(500, true, 1, 1);
        check(1_000, false, 2, 1);

        assertThat(reportedMillis).isEmpty();
    }

    @Test
    void theCpuTimeOfLoadingClassesDoesNotCount() {
        check(25, false, 0, 1);
        check(500, false, 475, 300);

        assertThat(reportedMillis).isEmpty();
    }

    @Test
    void shortCallsDoNotAddUp() {
        check(25, true, 0, 1);
        check(25, true, 500, 1);
        check(25, false, 1_000, 1);

        assertThat(reportedMillis).isEmpty();
    }

    @Test
    void aCallThatIsStuckIsReportedWhateverTheCause() {
        check(25, false, 0, 1);
        check(SlowCallFilter.STUCK_MILLIS, false, 0, 2);

        assertThat(reportedMillis).containsExactly(SlowCallFilter.STUCK_MILLIS);
    }

    @Test
    void aThreadThatReadsFromAChannelIsBlocked() throws IOException {
        Pipe pipe = Pipe.open();
        try (var source = pipe.source();
                var sink = pipe.sink()) {
            Thread reader = start(() -> source.read(ByteBuffer.allocate(1)));

            until(() -> SlowCallFilter.sample(reader).blocked());

            assertThat(reader.getState()).isEqualTo(Thread.State.RUNNABLE);
            sink.write(ByteBuffer.allocate(1));
        }
    }

    @Test
    void aThreadThatWaitsIsBlockedUnlessItLoadsAClass() {
        var gate = new CompletableFuture<Class<?>>();
        ClassLoader slow =
                new ClassLoader() {
                    @Override
                    protected Class<?> findClass(String name) {
                        return gate.join();
                    }
                };
        Thread waiting = start(gate::join);
        Thread loading = start(() -> slow.loadClass("Missing"));
        try {
            until(() -> waiting.getState() == Thread.State.WAITING);
            until(() -> loading.getState() == Thread.State.WAITING);

            assertThat(SlowCallFilter.sample(waiting).blocked()).isTrue();
            assertThat(SlowCallFilter.sample(loading).blocked()).isFalse();
        } finally {
            gate.complete(Object.class);
        }
    }

    @Test
    void aSampleHasTheCpuTimeOfItsThread() {
        Thread self = Thread.currentThread();
        long before = SlowCallFilter.sample(self).cpuMillis();

        until(() -> SlowCallFilter.sample(self).cpuMillis() > before);

        assertThat(before).isNotNegative();
    }

    private static Thread start(Callable<?> work) {
        Thread thread = new Thread(new FutureTask<>(work));
        thread.start();
        return thread;
    }

    private static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("the time is up").isFalse();
            Thread.onSpinWait();
        }
    }
}
