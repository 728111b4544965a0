package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class LeaseHolderTest {
    private static final Duration WITHIN = Duration.ofSeconds(1);
    private static final EntryId TOKEN = EntryId.of(3, 17);
    private static final EntryId LATER = EntryId.of(4, 20);

    private final Deque<CompletableFuture<Outcome<LeaseReply>>> asked = new ArrayDeque<>();

    /** About to overflow, as {@code System.nanoTime} may. */
    private long nanos = Long.MAX_VALUE - 1_000_000_000L;

    private final List<Timed> timed = new ArrayList<>();
    private int lost;

    private final LeaseHolder<LeaseReply> holder =
            new LeaseHolder<>(
                    this::ask,
                    new Acquire("jobs", "a", 10_000),
                    () -> nanos,
                    (delay, work) -> timed.add(new Timed(nanos + delay.toNanos(), work)));

    private record Timed(long atNanos, Runnable work) {}

    private CompletionStage<Outcome<LeaseReply>> ask(LeaseCommand command, Duration within) {
        CompletableFuture<Outcome<LeaseReply>> answer = new CompletableFuture<>();
        asked.add(answer);
        return answer;
    }

    private void pass(long millis) {
        nanos += Duration.ofMillis(millis).toNanos();
        for (Timed due = due(); due != null; due = due()) {
            timed.remove(due);
            due.work().run();
        }
    }

    private Timed due() {
        return timed.stream().filter(t -> t.atNanos() - nanos <= 0).findFirst().orElse(null);
    }

    private void answer(LeaseReply reply) {
        asked.remove().complete(new Outcome.Done<>(reply, LATER));
    }

    private void acquired() {
        holder.acquire(WITHIN);
        answer(new Granted(TOKEN, 10_000));
    }

    @Test
    void thereIsNoTokenBeforeTheFirstResponse() {
        assertThat(holder.token()).isEmpty();
        holder.acquire(WITHIN);
        assertThat(holder.token()).isEmpty();
    }

    @Test
    @DisplayName("F5 the TTL is measured from before the request, and the token expires 1% earlier")
    void theTtlIsMeasuredFromBeforeTheRequest() {
        holder.acquire(WITHIN);
        pass(4_000);
        answer(new Granted(TOKEN, 10_000));
        pass(5_899);
        assertThat(holder.token()).contains(TOKEN);
        pass(1);
        assertThat(holder.token()).isEmpty();
    }

    @Test
    @DisplayName("F5 a grant that arrives after the TTL gives no token")
    void aLateGrantGivesNoToken() {
        holder.acquire(WITHIN);
        pass(10_000);
        answer(new Granted(TOKEN, 10_000));
        assertThat(holder.token()).isEmpty();
    }

    @Test
    @DisplayName("F5 after an unknown outcome, or when another holds the lease, there is no token")
    void thereIsNoTokenWithoutAGrant() {
        holder.acquire(WITHIN);
        asked.remove().complete(new Outcome.Unknown<>("leadership lost"));
        assertThat(holder.token()).isEmpty();
        holder.acquire(WITHIN);
        answer(new Held("b", 500));
        assertThat(holder.token()).isEmpty();
    }

    @Test
    void aRenewalIsMeasuredFromBeforeItsRequest() {
        acquired();
        pass(8_000);
        holder.renew(WITHIN);
        pass(1_000);
        answer(new Granted(TOKEN, 10_000));
        pass(8_899);
        assertThat(holder.token()).contains(TOKEN);
        pass(1);
        assertThat(holder.token()).isEmpty();
    }

    @Test
    void aRenewalWithAnUnknownOutcomeKeepsTheToken() {
        acquired();
        holder.renew(WITHIN);
        asked.remove().complete(new Outcome.Unknown<>("leadership lost"));
        pass(9_899);
        assertThat(holder.token()).contains(TOKEN);
    }

    @Test
    void reorderedResponsesDoNotShortenTheLease() {
        acquired();
        holder.renew(WITHIN);
        pass(1_000);
        holder.renew(WITHIN);
        asked.removeLast().complete(new Outcome.Done<>(new Granted(TOKEN, 10_000), LATER));
        answer(new Granted(TOKEN, 10_000));
        pass(9_899);
        assertThat(holder.token()).contains(TOKEN);
    }

    @Test
    @DisplayName("F5 a renewal that is fenced takes the token away, whatever time was left")
    void aFencedHolderHasNoToken() {
        acquired();
        holder.renew(WITHIN);
        answer(new Fenced(Optional.of(LATER)));
        assertThat(holder.token()).isEmpty();
        assertThatThrownBy(() -> holder.renew(WITHIN))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a does not hold jobs");
    }

    @Test
    void reacquiringGivesTheNewerToken() {
        acquired();
        holder.renew(WITHIN);
        holder.acquire(WITHIN);
        asked.removeLast().complete(new Outcome.Done<>(new Granted(LATER, 10_000), LATER));
        assertThat(holder.token()).contains(LATER);
        answer(new Fenced(Optional.of(LATER)));
        assertThat(holder.token()).contains(LATER);
    }

    @Test
    void releaseDropsTheTokenBeforeTheResponse() {
        acquired();
        holder.renew(WITHIN);
        holder.release(WITHIN);
        assertThat(holder.token()).isEmpty();
        answer(new Granted(TOKEN, 10_000));
        assertThat(holder.token()).isEmpty();
        answer(new Released(TOKEN));
        assertThat(holder.token()).isEmpty();
    }

    private void kept() {
        acquired();
        holder.keep(() -> lost++);
    }

    @Test
    void aKeptLeaseIsRenewedUntilItIsReleased() {
        kept();
        for (int third = 0; third < 9; third++) {
            assertThat(asked).isEmpty();
            pass(3_334);
            answer(new Granted(TOKEN, 10_000));
            assertThat(holder.remaining()).isEqualTo(Duration.ofMillis(9_900));
        }
        holder.release(WITHIN);
        answer(new Released(TOKEN));
        pass(20_000);
        assertThat(asked).isEmpty();
        assertThat(lost).isZero();
    }

    @Test
    void aLeaseIsNotRenewedWithoutKeep() {
        acquired();
        pass(9_899);
        assertThat(asked).isEmpty();
        pass(1);
        assertThat(holder.token()).isEmpty();
        assertThat(lost).isZero();
    }

    @Test
    void aKeptLeaseReportsOnceThatItIsFenced() {
        kept();
        pass(3_334);
        answer(new Fenced(Optional.of(LATER)));
        pass(0);
        assertThat(lost).isEqualTo(1);
        pass(20_000);
        assertThat(asked).isEmpty();
        assertThat(lost).isEqualTo(1);
    }

    @Test
    void aKeptLeaseRetriesRenewalsUntilItExpires() {
        kept();
        pass(3_334);
        asked.remove().complete(new Outcome.Unknown<>("leadership lost"));
        pass(500);
        assertThat(asked).as("another renewal, which has no answer").hasSize(1);
        pass(6_065);
        assertThat(lost).isZero();
        pass(1);
        assertThat(lost).isEqualTo(1);
    }

    @Test
    void keepRequiresAnAcquiredLease() {
        assertThatThrownBy(() -> holder.keep(() -> lost++))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("a does not hold jobs");
    }

    /** Uses the real clock and real threads. */
    @Test
    void aKeptLeaseIsRenewedAndReportsFencingInRealTime() throws InterruptedException {

        CountDownLatch gone = new CountDownLatch(1);
        AtomicBoolean renewed = new AtomicBoolean();

        LeaseHolder<LeaseReply> real =
                LeaseHolder.of(
                        (command, within) -> {
                            if (command instanceof Renew) renewed.set(true);
                            LeaseReply reply =
                                    command instanceof Renew
                                            ? new Fenced(Optional.of(LATER))
                                            : new Granted(TOKEN, 6_000);
                            return CompletableFuture.completedFuture(
                                    new Outcome.Done<>(reply, LATER));
                        },
                        new Acquire("jobs", "a", 6_000));
        real.acquire(WITHIN);
        assertThat(real.token()).contains(TOKEN);
        real.keep(gone::countDown);
        assertThat(gone.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(renewed).isTrue();
        assertThat(real.token()).isEmpty();
    }
}
