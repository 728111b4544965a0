package io.ringfence.effects;

import static ch.qos.logback.classic.Level.WARN;
import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.CapturedLog;
import io.ringfence.Disk;
import io.ringfence.EffectsStatus;
import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Outboxes and leader tasks in a group of three, in which the first node leads before each test.
 */
class OutboxTest {
    private static List<AlarmNode> nodes;
    private static AlarmNode leader;
    private static AlarmNode follower;

    private final List<Published<String>> calls = new CopyOnWriteArrayList<>();

    @AutoClose
    final CapturedLog log = new CapturedLog("io.ringfence.internal.replica.delivery", WARN);

    @BeforeAll
    static void start() {
        nodes = AlarmNode.three(replica -> "ringfence.outbox { size = 4 KiB, slow-call = 200 ms }");
        leader = nodes.get(0);
        follower = nodes.get(1);
    }

    @BeforeEach
    void lead() {
        leader.takeOver();
    }

    @AfterAll
    static void stop() {
        AlarmNode.closeAll(nodes);
    }

    private Outbox<String, Alarms.Command> outbox(
            String name, Outbox.Handler<String, Alarms.Command> handler) {
        return Outbox.each(
                name,
                next -> {
                    calls.add(next);
                    return handler.handle(next);
                });
    }

    @Test
    @DisplayName("outbox O6: an outbox without a handler keeps its events, and the status says so")
    void anOutboxWithoutAHandlerKeepsItsEvents() {
        follower.deliver(outbox("kept", next -> Optional.empty()));
        leader.write(publish("kept", "a", "b"));
        leader.write(publish("kept", "c"));

        OutboxStatus kept = follower.outbox("kept");
        assertThat(kept.events()).isEqualTo(3);
        assertThat(kept.problem().orElseThrow()).contains("no handler");
        assertThat(calls).isEmpty();

        follower.takeOver();
        follower.awaitDelivered("kept");
        assertThat(calls).extracting(Published::event).containsExactly("a", "b", "c");
        assertThat(calls).extracting(Published::position).containsExactly(0, 1, 0);
    }

    @Test
    @DisplayName(
            "outbox O5: a failing handler holds up only its outbox, until its event is skipped")
    void aFailingHandlerHoldsUpOnlyItsOutbox() {
        leader.deliver(
                outbox(
                        "failing",
                        next -> {
                            if (next.event().equals("bad")) throw new IOException("no connection");
                            return Optional.empty();
                        }));
        leader.deliver(Outbox.each("healthy", next -> Optional.of(new Alarms.Note("handled"))));
        for (String event : List.of("good", "bad", "next")) leader.write(publish("failing", event));
        leader.write(publish("healthy", "a"));

        leader.await(() -> assertThat(follower.outbox("failing").failures()).isGreaterThan(2));
        leader.await(() -> assertThat(leader.counts().of("h")).isEqualTo(1));
        OutboxStatus stuck = follower.outbox("failing");
        assertThat(stuck.events()).isEqualTo(2);
        assertThat(stuck.lastError().orElseThrow()).contains("IOException", "no connection");
        assertThat(
                        leader.meters
                                .get("ringfence.outbox.failures")
                                .tag("outbox", "failing")
                                .counter()
                                .count())
                .isGreaterThan(2);
        assertThat(
                        follower.meters
                                .get("ringfence.outbox.events")
                                .tag("outbox", "failing")
                                .gauge()
                                .value())
                .isPositive();

        done(follower.group().skip("failing", stuck.oldest().orElseThrow(), TIMEOUT));

        leader.awaitDelivered("failing");
        assertThat(calls)
                .extracting(Published::event)
                .containsOnlyOnce("good", "next")
                .endsWith("next");
        assertThat(calls.stream().map(Published::key).distinct()).hasSize(3);
        assertThat(leader.outbox("failing").problem()).isEmpty();
    }

    @Test
    void aRejectedCommandIsDecidedLaterWithoutAnotherCall() {
        leader.machine.broken = true;
        leader.deliver(outbox("rejected", next -> Optional.of(new Alarms.Note("x"))));
        leader.write(publish("rejected", "a"));
        leader.await(
                () ->
                        assertThat(leader.outbox("rejected").lastError().orElse(""))
                                .contains("was rejected", "broken for x"));

        leader.machine.broken = false;

        leader.awaitDelivered("rejected");
        assertThat(leader.counts().of("x")).isEqualTo(1);
        assertThat(calls).hasSize(1);
    }

    @Test
    void aCallThatOutlivesItsLeaderIsRepeatedAndItsCommandIsDecidedOnce() {
        CompletableFuture<String> bank = new CompletableFuture<>();
        // join() ignores the interrupt, as a blocked socket does.
        leader.deliver(outbox("twice", next -> Optional.of(new Alarms.Note(bank.join()))));
        follower.deliver(outbox("twice", next -> Optional.of(new Alarms.Note("paid"))));
        leader.write(publish("twice", "a"));
        leader.await(() -> assertThat(calls).hasSize(1));

        follower.takeOver();
        follower.awaitDelivered("twice");
        bank.complete("paid");

        assertThat(calls).hasSize(2).containsOnly(calls.get(0));
        assertThat(follower.counts().of("p")).isEqualTo(1);
    }

    /** The first call for "stuck" ignores interrupts, as a blocked socket does. */
    private Outbox<String, Alarms.Command> stuckOnce(String name, CompletableFuture<Void> answer) {
        CompletableFuture<Void> first = new CompletableFuture<>();
        return outbox(
                name,
                next -> {
                    if (next.event().equals("stuck") && first.complete(null)) answer.join();
                    return Optional.empty();
                });
    }

    @Test
    @Tag("ci")
    void aCallWithoutAnAnswerShowsItsAgeAndSkipGetsPastIt() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        leader.write(publish("skipped", "a", "stuck", "b"));
        leader.deliver(stuckOnce("skipped", answer));

        leader.await(
                () ->
                        assertThat(follower.outbox("skipped").problem().orElse(""))
                                .matches("the call for event .*\\.1 has not returned for \\d+ s"));
        OutboxStatus stuck = follower.outbox("skipped");
        assertThat(stuck.call().orElseThrow().ageMillis()).isGreaterThanOrEqualTo(200);
        assertThat(stuck.oldestPosition()).contains(1);
        assertThat(leader.gauge("ringfence.outbox.call.age", "skipped")).isPositive();
        leader.await(
                () -> assertThat(log.text()).contains("skipped of group counter has not returned"));

        done(follower.group().skip("skipped", stuck.oldest().orElseThrow(), 1, TIMEOUT));

        leader.awaitDelivered("skipped");
        assertThat(calls).extracting(Published::event).containsExactly("a", "stuck", "b");
        answer.complete(null);
    }

    @Test
    @Tag("ci")
    void aNewEpochGetsPastACallWithoutAnAnswer() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        leader.deliver(stuckOnce("renewed", answer));
        leader.write(publish("renewed", "stuck"));
        leader.await(() -> assertThat(calls).hasSize(1));

        done(leader.group().newEpoch(TIMEOUT));

        leader.awaitDelivered("renewed");
        assertThat(calls).hasSize(2).containsOnly(calls.get(0));
        answer.complete(null);
    }

    @Test
    @Tag("ci")
    void aCallWithoutAnAnswerIsRepeatedAfterTheTimeoutUntilEightAreAbandoned() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        try (AlarmNode node =
                AlarmNode.alone(Disk.empty(), "ringfence.outbox.call-timeout = 300 ms")) {
            node.deliver(stuckOnce("timed", answer));
            node.write(publish("timed", "stuck"));

            node.awaitDelivered("timed");
            assertThat(log.text()).contains("abandoned after", "ringfence.outbox.call-timeout");

            abandonConcurrentCalls(node, answer);
        }
    }

    private void abandonConcurrentCalls(AlarmNode node, CompletableFuture<Void> answer) {
        AtomicInteger started = new AtomicInteger();
        node.deliver(
                Outbox.each(
                        "many",
                        DeliveryPolicy.DEFAULT.withConcurrency(16, (String event) -> event),
                        next -> {
                            started.incrementAndGet();
                            answer.join();
                            return Optional.empty();
                        }));
        List<String> events = IntStream.range(0, 16).mapToObj(i -> "e" + i).toList();
        node.write(new Alarms.Publish("many", events));
        node.await(() -> assertThat(started).hasValueGreaterThanOrEqualTo(16 + 8));

        // The epoch's end abandons all calls, which leaves room for just one.
        done(node.group().newEpoch(TIMEOUT));
        node.await(() -> assertThat(started).hasValueGreaterThan(16 + 8));
        node.await(() -> assertThat(log.text()).contains("abandoned calls that still run"));
        assertThat(started).hasValueLessThan(16 + 8 + 4);

        answer.complete(null);
        node.awaitDelivered("many");
    }

    @Test
    void aTaskThatOutlivesItsEpochIsReportedAndDoesNotBlockItsNextRun() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        List<Long> epochs = new CopyOnWriteArrayList<>();
        Registration task =
                leader.group()
                        .whileLeading(
                                "stuck",
                                leadership -> {
                                    epochs.add(leadership.epoch());
                                    if (epochs.size() == 1) answer.join();
                                });
        leader.await(() -> assertThat(epochs).hasSize(1));

        done(leader.group().newEpoch(TIMEOUT));

        leader.await(() -> assertThat(epochs).hasSize(2));
        leader.await(() -> assertThat(overdueTasks()).contains("counter-stuck"));
        assertThat(leader.meters.get("ringfence.task.overdue").gauge().value()).isPositive();
        leader.await(
                () -> assertThat(log.text()).contains("the task counter-stuck has not returned"));
        answer.complete(null);
        leader.await(() -> assertThat(overdueTasks()).doesNotContain("counter-stuck"));
        task.close();
    }

    /** As another node learns them. */
    private static List<String> overdueTasks() {
        return follower.group().cluster().toCompletableFuture().join().stream()
                .flatMap(status -> status.effects().stream())
                .flatMap(effects -> effects.overdueTasks().stream())
                .map(EffectsStatus.OverdueTask::name)
                .toList();
    }

    @Test
    @DisplayName("outbox O4: the setting limits an outbox, and the rejection names it")
    void theSettingLimitsAnOutbox() {
        leader.write(publish("full", "f".repeat(5_000)));

        assertThat(follower.submit(publish("full", "f")))
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains("the outbox full is full", "4096 bytes");
        assertThat(follower.submit(new Alarms.Note("note"))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void mistakesAreNamed() {
        Registration first = leader.deliver(outbox("once", next -> Optional.empty()));
        assertThatThrownBy(() -> leader.deliver(outbox("once", next -> Optional.empty())))
                .hasMessageContaining("already has a handler");
        first.close();
        assertThatThrownBy(
                        () ->
                                leader.group()
                                        .deliver(
                                                new Alarms(),
                                                outbox("once", next -> Optional.empty())))
                .hasMessageContaining("the same instance");
        assertThat(
                        leader.group()
                                .skip("once", EntryId.of(1, 1), TIMEOUT)
                                .toCompletableFuture()
                                .join())
                .asString()
                .contains("no outbox of that name");
        assertThat(leader.submit(publish("no spaces", "a")))
                .asString()
                .contains("an outbox's name must be");
        assertThat(leader.submit(new Alarms.Schedule("\ud800", 1, 0)))
                .isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void aTaskRunsOnlyWhileItsNodeLeadsAndHasAHigherTokenInEachEpoch() {
        List<String> seen = new CopyOnWriteArrayList<>();
        List<LeaderTask.Leadership> runs = new CopyOnWriteArrayList<>();
        LeaderTask task =
                leadership -> {
                    runs.add(leadership);
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        seen.add(
                                leadership.epoch() + (leadership.isActive() ? " active" : " over"));
                    }
                };
        Registration second = follower.group().whileLeading("task", task);
        Registration first = leader.group().whileLeading("task", task);
        leader.await(() -> assertThat(runs).hasSize(1));

        EntryId next = follower.takeOver();

        leader.await(() -> assertThat(seen).containsExactly(runs.get(0).epoch() + " over"));
        leader.await(() -> assertThat(runs).hasSize(2));
        assertThat(runs.get(1).token()).isEqualTo(next).isGreaterThan(runs.get(0).token());
        assertThat(runs.get(1).isActive()).isTrue();
        first.close();
        second.close();
        leader.await(() -> assertThat(seen).endsWith(next.epoch() + " over"));
    }

    @Test
    void aTaskRunsAgainAfterAnExceptionAndInALaterEpoch() {
        List<Long> epochs = new CopyOnWriteArrayList<>();
        Registration task =
                leader.group()
                        .whileLeading(
                                "flaky",
                                leadership -> {
                                    epochs.add(leadership.epoch());
                                    if (epochs.size() == 1) throw new IOException("once");
                                });
        leader.await(() -> assertThat(epochs).hasSize(2));

        long next = done(leader.group().newEpoch(TIMEOUT)).epoch().value();

        leader.await(() -> assertThat(epochs).containsExactly(epochs.get(0), epochs.get(0), next));
        task.close();
    }
}
