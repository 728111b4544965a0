package io.ringfence.internal;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.actor.SchedulerException;
import akka.event.NoLogging;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;
import scala.concurrent.ExecutionContext$;

/** In virtual time, with ticks of 10 ms and beats of 50 ms. */
class SleepingSchedulerTest {
    private static final Config CONFIG =
            ConfigFactory.parseString("akka.scheduler.tick-duration = 10 ms");
    private static final Duration HOUR = Duration.ofHours(1);

    private final ExecutionContext here = ExecutionContext$.MODULE$.fromExecutor(Runnable::run);
    private final VirtualClock clock = new VirtualClock();
    private final SleepingScheduler scheduler =
            new SleepingScheduler(CONFIG, clock, () -> clock.nanos);

    /** The times at which tasks ran. */
    private final List<Long> millis = new ArrayList<>();

    /** Runs tasks on the test's thread. Each has a placeholder in the real queue meanwhile. */
    private static final class VirtualClock extends ScheduledThreadPoolExecutor {
        private record Due(long nanos, Runnable task, Future<?> placeholder) {}

        private final Queue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::nanos));
        private long nanos;

        VirtualClock() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            ScheduledFuture<?> placeholder = super.schedule(task, 1, TimeUnit.DAYS);
            due.add(new Due(nanos + unit.toNanos(delay), task, placeholder));
            return placeholder;
        }

        /** Advances the clock without running tasks. */
        void pause(long millis) {
            nanos += ofMillis(millis).toNanos();
        }

        void pass(long millis) {
            long end = nanos + ofMillis(millis).toNanos();
            while (!due.isEmpty() && due.peek().nanos() <= end) {
                Due next = due.remove();
                nanos = Math.max(nanos, next.nanos());
                if (next.placeholder().cancel(false)) next.task().run();
            }
            nanos = end;
        }
    }

    private void record() {
        millis.add(TimeUnit.NANOSECONDS.toMillis(clock.nanos));
    }

    @AfterEach
    void close() {
        scheduler.close();
    }

    @Test
    void aTaskRunsOnceAtTheFirstTickAfterItsTime() {
        scheduler.scheduleOnce(ofMillis(120), this::record, here);
        Cancellable timer = scheduler.scheduleOnce(ofMillis(31), this::record, here);
        clock.pass(1_000);
        assertThat(millis).containsExactly(40L, 120L);
        assertThat(timer.cancel()).isFalse();
        assertThat(timer.isCancelled()).isFalse();
    }

    @Test
    void aTaskWithoutDelayRunsAtOnce() {
        scheduler.scheduleOnce(Duration.ZERO, this::record, here);
        assertThat(millis).containsExactly(0L);
    }

    @Test
    void aCancelledTaskIsReleasedAndDoesNotRun() {
        assertReleased(scheduler.scheduleOnce(ofMillis(30), this::record, here));
    }

    @Test
    void aCancelledPeriodicTaskIsReleased() {
        assertReleased(scheduler.scheduleWithFixedDelay(ofMillis(30), HOUR, this::record, here));
        assertReleased(scheduler.scheduleAtFixedRate(ofMillis(30), HOUR, this::record, here));
    }

    @Test
    void aPeriodicTaskThatIsCancelledAfterItRanIsReleased() {
        Duration interval = ofMillis(100);
        Cancellable timer =
                scheduler.scheduleWithFixedDelay(interval, interval, this::record, here);
        clock.pass(250);
        assertThat(millis).containsExactly(100L, 200L);
        millis.clear();
        assertReleased(timer);
    }

    @Test
    void aPeriodicTaskThatCancelsItselfIsReleased() {
        AtomicReference<Cancellable> timer = new AtomicReference<>();
        timer.set(
                scheduler.scheduleAtFixedRate(
                        ofMillis(50), HOUR, () -> timer.get().cancel(), here));
        clock.pass(50);
        assertThat(clock.getQueue()).isEmpty();
    }

    /** The queue keeps a task, and all that the task refers to, in the heap. */
    private void assertReleased(Cancellable timer) {
        assertThat(clock.getQueue()).hasSize(1);
        assertThat(timer.cancel()).isTrue();
        assertThat(clock.getQueue()).isEmpty();
        assertThat(timer.cancel()).isFalse();
        assertThat(timer.isCancelled()).isTrue();
        clock.pass(1_000);
        assertThat(millis).isEmpty();
    }

    @Test
    void aFixedRateCatchesUpAfterAPause() {
        scheduler.scheduleAtFixedRate(ofMillis(13), ofMillis(13), this::record, here);
        clock.pause(40);
        clock.pass(25);
        assertThat(millis).containsExactly(40L, 40L, 40L, 52L, 65L);
    }

    @Test
    void aFixedDelayDoesNotCatchUpAfterAPause() {
        scheduler.scheduleWithFixedDelay(ofMillis(100), ofMillis(100), this::record, here);
        clock.pause(330);
        clock.pass(250);
        assertThat(millis).containsExactly(330L, 450L, 550L);
    }

    @Test
    void aPeriodicTaskStopsWithItsActor() {
        Runnable task =
                () -> {
                    record();
                    throw new SchedulerException("ended");
                };
        scheduler.scheduleAtFixedRate(ofMillis(30), ofMillis(30), task, here);
        clock.pass(1_000);
        assertThat(millis).containsExactly(30L);
    }

    @Test
    void closeRunsOnlyAkkasShutdownTasks() {
        List<String> done = new ArrayList<>();
        scheduler.scheduleOnce(HOUR, () -> done.add("plain"), here);
        scheduler.scheduleOnce(HOUR, (Scheduler.TaskRunOnClose) () -> done.add("on close"), here);
        scheduler
                .scheduleOnce(HOUR, (Scheduler.TaskRunOnClose) () -> done.add("cancelled"), here)
                .cancel();
        scheduler.close();
        assertThat(done).containsExactly("on close");
        assertThatThrownBy(() -> scheduler.scheduleOnce(HOUR, this::record, here))
                .isInstanceOf(IllegalStateException.class)
                .hasCauseInstanceOf(SchedulerException.class);
    }

    @Test
    void aTaskWithALongIntervalStartsOnTime() {
        scheduler.scheduleWithFixedDelay(ofMillis(30), HOUR, this::record, here);
        clock.pass(1_000);
        assertThat(millis).containsExactly(50L);
    }

    /** Tasks with the same interval share wake-ups, whenever they were started. */
    @Test
    void periodicTasksAreAligned() {
        for (int i = 0; i < 3; i++) {
            clock.pass(11);
            scheduler.scheduleWithFixedDelay(ofMillis(50), ofMillis(50), this::record, here);
        }
        clock.pass(120);
        assertThat(millis).containsExactly(100L, 100L, 100L, 150L, 150L, 150L);
    }

    @Test
    void itSleepsWhileNothingIsDue() {
        scheduler.scheduleOnce(HOUR, this::record, here);
        assertThat(clock.due).extracting(VirtualClock.Due::nanos).containsExactly(HOUR.toNanos());
    }

    @Test
    void inRealTimeATaskRunsOnAThreadOfTheActorSystem() {
        CompletableFuture<String> thread = new CompletableFuture<>();
        try (SleepingScheduler real =
                new SleepingScheduler(
                        CONFIG, NoLogging.getInstance(), task -> new Thread(task, "timers"))) {
            real.scheduleOnce(
                    ofMillis(1), () -> thread.complete(Thread.currentThread().getName()), here);
            assertThat(thread).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("timers");
        }
    }
}
