package io.ringfence.effects;

import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Outboxes with a {@link DeliveryPolicy}. The key of an event is its first letter. */
class DeadLettersTest {
    private static final DeliveryPolicy<String> POLICY =
            DeliveryPolicy.DEFAULT
                    .withAttempts(3)
                    .withBackoff(Duration.ofMillis(1), Duration.ofMillis(2))
                    .withConcurrency(4, (String event) -> event.charAt(0));

    private static List<AlarmNode> nodes;
    private static AlarmNode leader;
    private static AlarmNode follower;

    private final List<Published<String>> calls = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        nodes = new ArrayList<>(AlarmNode.three(replica -> "ringfence.outbox.size = 64 KiB"));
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

    /** Fails for the events that end with "!". */
    private Outbox<String, Alarms.Command> outbox(String name, DeliveryPolicy<String> policy) {
        return Outbox.each(
                name,
                policy,
                next -> {
                    calls.add(next);
                    if (next.event().endsWith("!")) throw new FileNotFoundException("404");
                    return Optional.empty();
                });
    }

    private List<String> events() {
        return calls.stream().map(Published::event).toList();
    }

    private static void awaitDeadLetters(AlarmNode node, String outbox, long count) {
        node.await(
                () ->
                        assertThat(node.outbox(outbox))
                                .extracting(OutboxStatus::events, OutboxStatus::deadLetters)
                                .containsExactly(0L, count));
    }

    @Test
    void callsRunTogetherUpToTheLimitAndEachKeyKeepsItsOrder() {
        CyclicBarrier together = new CyclicBarrier(4);
        Set<Character> busy = ConcurrentHashMap.newKeySet();
        List<String> wrong = new CopyOnWriteArrayList<>();
        leader.deliver(
                Outbox.each(
                        "together",
                        POLICY,
                        next -> {
                            if (!busy.add(next.event().charAt(0)) || busy.size() > 4) {
                                wrong.add(next.event());
                            }
                            calls.add(next);
                            // The first round of all eight keys.
                            if (next.event().endsWith("0")) {
                                together.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                            }
                            busy.remove(next.event().charAt(0));
                            return Optional.of(new Alarms.Note("t"));
                        }));
        List<String> all =
                IntStream.range(0, 80)
                        .mapToObj(i -> "abcdefgh".charAt(i % 8) + "" + i / 8)
                        .toList();

        leader.write(new Alarms.Publish("together", all));

        awaitDeadLetters(leader, "together", 0);
        assertThat(wrong).isEmpty();
        assertThat(events().stream().collect(Collectors.groupingBy(e -> e.charAt(0))))
                .isEqualTo(all.stream().collect(Collectors.groupingBy(e -> e.charAt(0))));
        assertThat(leader.counts().of("t")).isEqualTo(80);
    }

    @Test
    void aFailingEventHoldsUpOnlyItsKeyUntilItIsSkipped() {
        leader.deliver(
                outbox("held", POLICY.withBackoff(Duration.ofHours(1), Duration.ofHours(1))));
        leader.write(publish("held", "a1!", "a2", "b1", "b2"));
        leader.await(
                () ->
                        assertThat(leader.outbox("held"))
                                .extracting(OutboxStatus::events, OutboxStatus::failures)
                                .containsExactly(2L, 1));
        assertThat(events()).containsExactlyInAnyOrder("a1!", "b1", "b2");

        done(follower.group().skip("held", calls.get(0).id(), 0, TIMEOUT));

        awaitDeadLetters(leader, "held", 0);
        assertThat(events()).hasSize(4).endsWith("a2");
        leader.await(() -> assertThat(leader.outbox("held").problem()).isEmpty());
    }

    @Test
    void aDeadLetterOutlastsItsLeaderAndASnapshotAndIsRetriedWithItsKey() {
        leader.deliver(outbox("dead", POLICY));
        done(leader.group().submit(publish("dead", "a1!", "a2"), Map.of("user", "ann"), TIMEOUT));
        awaitDeadLetters(leader, "dead", 1);
        assertThat(events()).containsExactly("a1!", "a1!", "a1!", "a2");
        follower.await(
                () ->
                        assertThat(follower.gauge("ringfence.outbox.dead.letters", "dead"))
                                .isEqualTo(1));
        EntryId snapshot = leader.snapshot();
        leader.await(() -> assertThat(nodes.get(2).status().snapshot()).isEqualTo(snapshot));
        AlarmNode restarted = nodes.get(2).restart("", leader);
        nodes.set(2, restarted);
        // A handler without a policy gets a retried event too.
        restarted.deliver(
                Outbox.each(
                        "dead",
                        next -> {
                            calls.add(next);
                            return Optional.empty();
                        }));
        restarted.counts();
        restarted.takeOver();
        // The follower reads the leader's status, for which it has to know the new member.
        awaitDeadLetters(follower, "dead", 1);

        done(follower.group().retryDeadLetters("dead", Optional.of(calls.get(0).key()), TIMEOUT));

        awaitDeadLetters(restarted, "dead", 0);
        assertThat(calls).hasSize(5).endsWith(calls.get(0));
        assertThat(calls.get(4).metadata()).isEqualTo(Map.of("user", "ann"));
    }

    @Test
    void aPermanentErrorIsNotRetriedAndOperatorsRetryOrDropAll() {
        leader.deliver(outbox("all", POLICY.withoutRetryOn(IOException.class)));
        leader.write(publish("all", "a1!", "a2!", "b1!"));
        awaitDeadLetters(leader, "all", 3);
        assertThat(calls).hasSize(3);
        String dropped =
                calls.stream()
                        .filter(each -> each.event().equals("b1!"))
                        .findFirst()
                        .orElseThrow()
                        .key();
        done(follower.group().dropDeadLetters("all", Optional.of(dropped), TIMEOUT));
        assertThatThrownBy(
                        () ->
                                follower.group()
                                        .retryDeadLetters("all", Optional.of(dropped), TIMEOUT)
                                        .toCompletableFuture()
                                        .join()
                                        .orElseThrow())
                .hasMessageContaining("has no dead letter");

        done(follower.group().retryDeadLetters("all", Optional.empty(), TIMEOUT));
        awaitDeadLetters(leader, "all", 2);
        assertThat(events().subList(3, calls.size())).containsExactly("a1!", "a2!");

        done(follower.group().dropDeadLetters("all", Optional.empty(), TIMEOUT));
        assertThat(leader.outbox("all").bytes()).isZero();
    }

    @Test
    void aRejectedCommandUsesUpTheAttemptsWithoutAnotherCall() {
        leader.machine.broken = true;
        leader.deliver(
                Outbox.each(
                        "rejected",
                        POLICY,
                        next -> {
                            calls.add(next);
                            return Optional.of(new Alarms.Note("x"));
                        }));
        leader.write(publish("rejected", "a1"));
        awaitDeadLetters(leader, "rejected", 1);
        assertThat(calls).hasSize(1);

        leader.machine.broken = false;
        done(leader.group().retryDeadLetters("rejected", Optional.empty(), TIMEOUT));

        awaitDeadLetters(leader, "rejected", 0);
        assertThat(leader.counts().of("x")).isEqualTo(1);
    }

    @Test
    void theNextLeaderRepeatsOnlyWhatWasNotAcknowledged() throws InterruptedException {
        CountDownLatch interrupted = new CountDownLatch(1);
        leader.deliver(
                Outbox.each(
                        "moved",
                        POLICY,
                        next -> {
                            if (!next.event().equals("a1")) return Optional.empty();
                            try {
                                new CountDownLatch(1).await();
                            } finally {
                                interrupted.countDown();
                            }
                            return Optional.empty();
                        }));
        follower.deliver(outbox("moved", POLICY));
        leader.write(publish("moved", "a1", "b1", "a2", "b2"));
        leader.await(() -> assertThat(leader.outbox("moved").events()).isEqualTo(2));

        follower.takeOver();

        awaitDeadLetters(follower, "moved", 0);
        assertThat(events()).containsExactly("a1", "a2");
        assertThat(interrupted.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        leader.await(
                () ->
                        assertThat(Thread.getAllStackTraces().keySet())
                                .filteredOn(
                                        thread -> thread.getName().endsWith("outbox-moved-caller"))
                                .hasSizeLessThanOrEqualTo(2));
    }

    @Test
    void aKeyFunctionThatThrowsFailsTheAttempt() {
        leader.deliver(
                outbox("keyless", POLICY.withConcurrency(2, (String event) -> event.charAt(1))));

        leader.write(publish("keyless", "a", "b1"));

        awaitDeadLetters(leader, "keyless", 1);
        assertThat(events()).containsExactly("b1");
    }
}
