package io.ringfence.api.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.LeaseTimeoutException;
import akka.coordination.lease.TimeoutSettings;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.coordination.LeaseGroup.Way;
import io.ringfence.machines.LeaseReply;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks Akka's documented lease contract, point by point, against the real state machine. */
class KeptLeaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DRIFT = TIMEOUT.dividedBy(100);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration OPERATION = Duration.ofSeconds(3);
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final ManualClock clock = new ManualClock();
    private final LeaseGroup group = new LeaseGroup(clock);
    private final List<Optional<Throwable>> lost = new ArrayList<>();
    private final KeptLease<LeaseReply> a = lease("a:1");
    private final KeptLease<LeaseReply> b = lease("b:1");

    private KeptLease<LeaseReply> lease(String owner) {
        return new KeptLease<>(group::submit, settings(owner, TIMEOUT, INTERVAL), clock);
    }

    private static LeaseSettings settings(String owner, Duration timeout, Duration interval) {
        TimeoutSettings times =
                TimeoutSettings.apply(ConfigFactory.load().getConfig("akka.coordination.lease"))
                        .withHeartbeatTimeout(timeout)
                        .withHeartbeatInterval(interval)
                        .withOperationTimeout(OPERATION);
        return new LeaseSettings("jobs", owner, times, ConfigFactory.empty());
    }

    private CompletableFuture<Boolean> acquire(KeptLease<?> lease) {
        return lease.acquire(lost::add).toCompletableFuture();
    }

    private static boolean now(CompletionStage<Boolean> stage) {
        assertThat(stage.toCompletableFuture()).isCompleted();
        return stage.toCompletableFuture().join();
    }

    private EntryId held(KeptLease<?> lease) {
        assertThat(now(acquire(lease))).isTrue();
        return lease.token().orElseThrow();
    }

    private static void assertFails(CompletableFuture<Boolean> stage) {
        assertThat(stage).isCompletedExceptionally();
        assertThatThrownBy(stage::join).hasCauseInstanceOf(LeaseTimeoutException.class);
    }

    @Test
    @DisplayName("acquire returns true on success, and false while another owner has the lease")
    void oneOwnerAtATime() {
        held(a);
        assertThat(now(acquire(b))).isFalse();
        assertThat(b.token()).isEmpty();
        assertThat(a.token()).isPresent();
    }

    @ParameterizedTest
    @EnumSource(
            value = Way.class,
            names = {"GOOD", "LATE"},
            mode = EnumSource.Mode.EXCLUDE)
    @DisplayName("acquire fails when the group is unavailable, after lease-operation-timeout")
    void anUnknownOutcomeFailsTheAcquire(Way way) {
        group.way(way);
        CompletableFuture<Boolean> acquired = acquire(a);
        clock.pass(OPERATION.minus(KeptLease.RETRY_DELAY.multipliedBy(2)));
        assertThat(acquired).isNotDone();
        clock.pass(KeptLease.RETRY_DELAY.multipliedBy(2));
        assertFails(acquired);
        assertThat(a.token()).isEmpty();
    }

    @Test
    @DisplayName("checkLease is false until acquire has completed")
    void aLeaseIsNotHeldUntilAcquireCompletes() {
        assertThat(a.token()).isEmpty();
        group.way(Way.LOST);
        CompletableFuture<Boolean> acquired = acquire(a);
        assertThat(a.token()).isEmpty();
        group.way(Way.GOOD);
        clock.pass(KeptLease.RETRY_DELAY);
        assertThat(now(acquired)).isTrue();
        assertThat(a.token()).isPresent();
    }

    @Test
    @DisplayName("a lease is reentrant: its owner acquires it again, and keeps the token")
    void theSameOwnerMayAcquireItAgain() {
        EntryId token = held(a);
        assertThat(held(a)).isEqualTo(token);
        group.way(Way.LOST);
        clock.pass(TIMEOUT);
        assertThat(lost).hasSize(2);
    }

    @Test
    @DisplayName("F5 a restarted owner gets a newer token at once, and fences its previous process")
    void aRestartedOwnerFencesItsPreviousProcess() {
        EntryId token = held(a);
        KeptLease<LeaseReply> again = lease("a:1");
        assertThat(held(again)).isGreaterThan(token);
        clock.pass(INTERVAL);
        assertThat(a.token()).isEmpty();
        assertThat(lost).containsExactly(Optional.empty());
        assertThat(again.token()).isPresent();
    }

    @Test
    @DisplayName("release returns true, and another owner gets a newer token at once")
    void aReleasedLeaseIsFree() {
        EntryId token = held(a);
        CompletionStage<Boolean> released = a.release();
        assertThat(a.token()).isEmpty();
        assertThat(now(released)).isTrue();
        assertThat(held(b)).isGreaterThan(token);
        clock.pass(TIMEOUT.multipliedBy(2));
        assertThat(lost).isEmpty();
    }

    @Test
    @DisplayName("release returns true if not held, false if rejected, and fails if unknown")
    void aReleaseReportsItsOutcome() {
        assertThat(now(a.release())).isTrue();
        held(a);
        group.way(Way.NOT_SERVING);
        CompletionStage<Boolean> released = a.release();
        assertThat(a.token()).isEmpty();
        clock.pass(OPERATION);
        assertThat(now(released)).isFalse();
        group.way(Way.LOST);
        CompletableFuture<Boolean> unknown = a.release().toCompletableFuture();
        clock.pass(OPERATION);
        assertFails(unknown);
        group.way(Way.GOOD);
        assertThat(now(a.release())).isTrue();
        held(b);
    }

    @Test
    @DisplayName("release does not return false when one of its attempts may have released it")
    void oneUnknownAttemptMakesAReleaseUnknown() {
        held(a);
        group.way(Way.ANSWER_LOST);
        CompletableFuture<Boolean> released = a.release().toCompletableFuture();
        group.way(Way.NOT_SERVING);
        clock.pass(OPERATION);
        assertFails(released);
    }

    @Test
    @DisplayName("release frees a lease that a failed acquire was granted")
    void aLeaseWhoseGrantWasLostIsReleased() {
        group.way(Way.ANSWER_LOST);
        CompletableFuture<Boolean> acquired = acquire(a);
        clock.pass(OPERATION);
        assertFails(acquired);
        group.way(Way.GOOD);
        assertThat(now(acquire(b))).isFalse();
        assertThat(now(a.release())).isTrue();
        held(b);
    }

    @Test
    @DisplayName("release waits for the acquire before it")
    void operationsAreDoneInOrder() {
        group.way(Way.NOT_SERVING);
        CompletableFuture<Boolean> acquired = acquire(a);
        CompletionStage<Boolean> released = a.release();
        clock.pass(OPERATION.minus(MOMENT));
        assertThat(released.toCompletableFuture()).isNotDone();
        group.way(Way.GOOD);
        clock.pass(OPERATION);
        assertThat(acquired).isDone();
        assertThat(now(released)).isTrue();
        assertThat(a.token()).isEmpty();
        held(b);
    }

    @Test
    @DisplayName("a lease is kept for as long as its owner lives, under one token")
    void renewalsKeepTheLease() {
        EntryId token = held(a);
        clock.pass(Duration.ofHours(1));
        assertThat(a.token()).contains(token);
        assertThat(now(acquire(b))).isFalse();
        assertThat(lost).isEmpty();
    }

    @Test
    @DisplayName("a lease whose grant arrived late is renewed at once")
    void aLateGrantIsRenewedAtOnce() {
        group.way(Way.LATE);
        CompletableFuture<Boolean> acquired = acquire(a);
        clock.pass(INTERVAL.multipliedBy(2));
        assertThat(now(acquired)).isTrue();
        group.way(Way.GOOD);
        clock.pass(MOMENT);
        group.way(Way.LOST);
        clock.pass(TIMEOUT.minus(DRIFT).minus(INTERVAL).minus(MOMENT));
        assertThat(a.token()).isPresent();
    }

    @Test
    @DisplayName("a lease survives a leader change within its TTL")
    void anOutageIsSurvived() {
        EntryId token = held(a);
        for (Way way : Way.values()) {
            group.way(way);
            clock.pass(TIMEOUT.minus(INTERVAL.multipliedBy(4)));
            group.way(Way.GOOD);
            clock.pass(INTERVAL.multipliedBy(2));
        }
        assertThat(a.token()).contains(token);
        assertThat(lost).isEmpty();
    }

    @Test
    @DisplayName("F5 without responses the loss is reported one interval before the lease expires")
    void aLeaseThatCannotBeRenewedIsLostBeforeItExpires() {
        EntryId token = held(a);
        group.way(Way.LOST);
        clock.pass(TIMEOUT.minus(DRIFT).minus(INTERVAL).minus(MOMENT));
        assertThat(a.token()).contains(token);
        assertThat(lost).isEmpty();
        clock.pass(MOMENT);
        assertThat(a.token()).isEmpty();
        assertThat(lost).hasSize(1).first().asString().contains("LeaseTimeoutException");
        group.way(Way.GOOD);
        clock.pass(INTERVAL.plus(DRIFT).minus(MOMENT));
        assertThat(now(acquire(b))).isFalse();
        clock.pass(MOMENT);
        assertThat(held(b)).isGreaterThan(token);
        assertThat(lost).hasSize(1);
    }

    @Test
    @DisplayName("F5 after a pause checkLease is false before anything else was done")
    void aPausedOwnerHoldsNothing() {
        EntryId token = held(a);
        clock.pause(TIMEOUT.minus(INTERVAL));
        assertThat(a.token()).isEmpty();
        // No other owner can have had the lease yet, and a renewal confirms that.
        clock.pass(MOMENT);
        assertThat(a.token()).contains(token);
        clock.pause(TIMEOUT);
        assertThat(a.token()).isEmpty();
        assertThat(lost).isEmpty();
        clock.pass(MOMENT);
        assertThat(a.token()).isEmpty();
        assertThat(lost).containsExactly(Optional.empty());
    }

    @Test
    @DisplayName("a lease that was lost is acquired again, with a newer token")
    void aLostLeaseMayBeAcquiredAgain() {
        EntryId token = held(a);
        group.way(Way.LOST);
        clock.pass(TIMEOUT);
        group.way(Way.GOOD);
        assertThat(held(a)).isGreaterThan(token);
        clock.pass(TIMEOUT.multipliedBy(2));
        assertThat(a.token()).isPresent();
        assertThat(lost).hasSize(1);
    }

    @Test
    void aLeaseIsRenewedWhileACallbackOnItsGrantBlocks() {
        group.way(Way.LOST);
        CompletionStage<Boolean> work =
                acquire(a)
                        .thenApply(
                                held -> {
                                    clock.pass(TIMEOUT.multipliedBy(2));
                                    return a.token().isPresent();
                                });
        group.way(Way.GOOD);
        clock.pass(KeptLease.RETRY_DELAY);
        assertThat(now(work)).isTrue();
    }

    @Test
    void cancelledOperationsAreCarriedOut() {
        group.way(Way.LOST);
        assertThat(acquire(a).cancel(true)).isTrue();
        group.way(Way.GOOD);
        clock.pass(TIMEOUT.multipliedBy(2));
        assertThat(a.token()).isPresent();

        group.way(Way.LOST);
        assertThat(a.release().toCompletableFuture().cancel(true)).isTrue();
        group.way(Way.GOOD);
        clock.pass(KeptLease.RETRY_DELAY);
        held(b);
    }

    @Test
    @DisplayName("the loss is reported after acquire has completed")
    void aLossIsReportedAfterTheGrant() {
        List<String> order = new ArrayList<>();
        group.way(Way.LOST);
        CompletionStage<Boolean> acquired = a.acquire(cause -> order.add("lost"));
        acquired.thenAccept(held -> order.add("held " + held + " " + a.token().isPresent()));
        group.way(Way.GOOD);
        clock.pass(INTERVAL);
        group.way(Way.LOST);
        clock.pass(TIMEOUT);
        assertThat(order).containsExactly("held true true", "lost");
    }

    @ParameterizedTest
    @CsvSource({
        "10000, 4000, a third of heartbeat-timeout",
        "10000, 0, has to be 1 ms",
        "86400001, 1000, a lease lives"
    })
    void timeoutsThatLeaveNoTimeForRenewalsAreRejected(long timeout, long interval, String reason) {
        LeaseSettings settings =
                settings("a", Duration.ofMillis(timeout), Duration.ofMillis(interval));
        assertThatThrownBy(() -> new KeptLease<>(group::submit, settings, clock))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
