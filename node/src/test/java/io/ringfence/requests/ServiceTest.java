package io.ringfence.requests;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.javadsl.AskPattern;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A member of the cluster that hosts no replica, and uses a group through the actor API. */
class ServiceTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Codec<String, Long> CODEC = new Counter(false).codec();

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();
    private TestMember service;
    private GroupClient<String, Long> counter;

    @BeforeEach
    void startService() {
        service = TestMember.service();
        counter = RingfenceClient.get(service.system()).group("counter", CODEC);
    }

    private void startNodes(String... voters) {
        for (int i = 0; i < voters.length; i++) {
            nodes.add(TestNode.start(voters[i], disks.get(i), new Counter(false), voters));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
    }

    @AfterEach
    void stop() {
        service.close();
        TestNode.closeAll(nodes);
    }

    private void join() {
        service.join(nodes.get(0));
    }

    private long add(String amount) {
        return done(counter.submit(amount, TestNode.TIMEOUT));
    }

    private long get() {
        return done(counter.query("get", TestNode.TIMEOUT));
    }

    @Test
    void requestsWaitUntilTheServiceIsInTheCluster() {
        startNodes("r1");
        CompletableFuture<Outcome<Long>> early =
                counter.submit("1", TestNode.TIMEOUT).toCompletableFuture();
        join();
        assertThat(done(early)).isEqualTo(1);
        assertThat(add("2")).isEqualTo(3);
        assertThat(get()).isEqualTo(3);
    }

    @Test
    void anyNodeCanCloseASession() {
        startNodes(VOTERS);
        for (TestNode node : nodes) {
            node.awaitMembersUp(VOTERS.length);
            node.await(() -> assertThat(closes(node)).isTrue());
        }
    }

    /** False until the leader has seen that all nodes support closing sessions. */
    private static boolean closes(TestNode node) {
        EntryId session = node.openSession();
        done(node.group().closeSession(session, TestNode.TIMEOUT));
        Outcome<Long> after = node.submit(session, 1, "1");
        return after.equals(new Outcome.Rejected<>(new Rejection.SessionExpired(session)));
    }

    @Test
    @DisplayName("C6 a service sees its own writes at every node")
    void aServiceReadsWhatItWrote() {
        startNodes(VOTERS);
        join();
        Outcome<Long> written = counter.submit("7", TestNode.TIMEOUT).toCompletableFuture().join();
        EntryId entry = ((Outcome.Done<Long>) written).at();
        for (Consistency consistency : List.of(Consistency.atLeast(entry), Consistency.LEASE)) {
            CompletionStage<Outcome<Long>> read =
                    counter.query("get", consistency, TestNode.TIMEOUT);
            assertThat(done(read)).isEqualTo(7);
        }
    }

    @Test
    void anActorOfTheServiceCanSendRequests() {
        startNodes("r1");
        join();
        Outcome<Long> outcome =
                AskPattern.<GroupMessage<String, Long>, Outcome<Long>>ask(
                                counter.ref(),
                                replyTo ->
                                        new GroupMessage.Submit<>("5", TestNode.TIMEOUT, replyTo),
                                TestNode.TIMEOUT,
                                service.system().scheduler())
                        .toCompletableFuture()
                        .join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        assertThat(((Outcome.Done<Long>) outcome).at()).isGreaterThan(EntryId.ZERO);
    }

    @Test
    void withoutANodeARequestIsRejectedAtItsDeadline() {
        Outcome<Long> outcome =
                counter.submit("1", Duration.ofMillis(200)).toCompletableFuture().join();
        assertThat(outcome)
                .isEqualTo(
                        new Outcome.Rejected<>(
                                new Rejection.NotServing(
                                        "no node that hosts the group counter is known yet")));
    }

    @Test
    @DisplayName(
            "C10 a service continues while the leader's node leaves, and when the next crashes")
    void aServiceGoesOnThroughAFailover() {
        startNodes(VOTERS);
        join();
        assertThat(add("1")).isEqualTo(1);
        TestNode leaves = nodes.get(0);
        CoordinatedShutdown.get(leaves.system()).runAll(CoordinatedShutdown.jvmExitReason());
        CompletableFuture<?> end = leaves.system().getWhenTerminated().toCompletableFuture();
        Count leaving = countWhile(() -> !end.isDone());
        long sum = get();
        assertThat(sum).isBetween(1 + leaving.done(), 1 + leaving.done() + leaving.unknown());

        nodes.set(0, TestNode.start("r1", disks.get(0), new Counter(false), VOTERS));
        nodes.get(0).join(nodes.get(1));
        awaitMembers(4);
        nodes.get(1).close();
        AtomicInteger more = new AtomicInteger(20);
        Count crashed = countWhile(() -> more.getAndDecrement() > 0);
        assertThat(crashed.done()).isPositive();
        assertThat(get()).isBetween(sum + crashed.done(), sum + crashed.done() + crashed.unknown());
    }

    @Test
    @DisplayName("C1 in a session each command of a service is applied once, through a crash")
    void aServiceWithASessionAppliesEachOnce() {
        startNodes(VOTERS);
        join();
        // The bootstrap needs all voters.
        assertThat(add("1")).isEqualTo(1);
        GroupSession<String, Long> session = counter.session();
        awaitMembers(4);
        List<CompletableFuture<Outcome<Long>>> all = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            if (i == 100) nodes.get(0).close();
            all.add(session.submit("1", TestNode.TIMEOUT).toCompletableFuture());
        }
        assertThat(all).allMatch(o -> o.join() instanceof Outcome.Done<Long>);
        assertThat(get()).isEqualTo(201);
    }

    /** Before all are up, a crashed node may be half of the cluster. */
    private void awaitMembers(int count) {
        nodes.get(2).awaitMembersUp(count);
    }

    /** The numbers of increments that were done, and that had an unknown outcome. */
    private record Count(long done, long unknown) {}

    private Count countWhile(BooleanSupplier condition) {
        long done = 0;
        long unknown = 0;
        while (condition.getAsBoolean()) {
            Outcome<Long> outcome =
                    counter.submit("1", TestNode.TIMEOUT).toCompletableFuture().join();
            if (outcome instanceof Outcome.Done<Long>) done++;
            if (outcome instanceof Outcome.Unknown<Long>) unknown++;
        }
        return new Count(done, unknown);
    }

    @Test
    void aGroupHasOneClientForEachOfAFewCodecs() {
        RingfenceClient client = RingfenceClient.get(service.system());
        assertThat(client.group("counter", CODEC)).isSameAs(counter);
        Codec<String, Long> other = new Counter(true).codec();
        assertThat(client.group("counter", other))
                .isNotSameAs(counter)
                .isSameAs(client.group("counter", other));
        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 100; i++) {
                                client.group("counter", new Counter(true).codec());
                            }
                        })
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the group counter was asked for with")
                .hasMessageContaining("reuse one codec");
    }
}
