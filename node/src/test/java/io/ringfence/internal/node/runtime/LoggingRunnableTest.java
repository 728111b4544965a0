package io.ringfence.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoggingRunnableTest {
    @Test
    void aFailedRunDoesNotCancelTheTask() throws InterruptedException {
        CountDownLatch rounds = new CountDownLatch(3);
        Runnable noFilesLeft =
                () -> {
                    rounds.countDown();
                    throw new UncheckedIOException(new IOException("too many open files"));
                };
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        try {
            executor.scheduleWithFixedDelay(
                    new LoggingRunnable(noFilesLeft), 0, 1, TimeUnit.MILLISECONDS);
            assertThat(rounds.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            executor.shutdownNow();
        }
    }
}
