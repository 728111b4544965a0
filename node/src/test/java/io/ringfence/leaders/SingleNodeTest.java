package io.ringfence.leaders;

import static akka.actor.testkit.typed.javadsl.FishingOutcomes.complete;
import static akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A group of one replica. Its quorum is its own disk, whose faults a test controls. */
class SingleNodeTest {
    private final Disk disk = Disk.empty();
    private final MeterRegistry metrics = new SimpleMeterRegistry();
    private TestNode node;

    @BeforeEach
    void start() {
        start("");
    }

    private void start(String settings) {
        node = TestNode.start("r1", disk, new Counter(), ConfigFactory.parseString(settings), "r1");
        Ringfence.get(node.system()).metrics(metrics);
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private void restart(String settings) {
        node.close();
        start(settings);
    }

    private static ServingState serving(long epoch) {
        return new ServingState.Serving(Term.of(epoch));
    }

    /** Returns the states up to and including the first one that matches. */
    private static List<ServingState> await(
            TestProbe<ServingState> probe, Predicate<ServingState> wanted) {
        return probe.fishForMessage(
                TestNode.TIMEOUT, state -> wanted.test(state) ? complete() : continueAndIgnore());
    }

    private static Predicate<ServingState> notServing(String reason) {
        return state -> state instanceof ServingState.NotServing n && n.reason().contains(reason);
    }

    @Test
    @DisplayName("L1 nothing is served while the no-op entry is not durable")
    void servingWaitsForTheNoOpEntry() {
        disk.hold(Event.EntriesAppended.class);
        TestProbe<ServingState> state = node.join(node).serving();
        await(state, notServing("fencing epoch 1"));
        state.awaitAssert(() -> assertThat(disk.isWriting()).isTrue());
        state.expectNoMessage();
        disk.heal();
        assertThat(state.receiveMessage()).isEqualTo(serving(1));
    }

    @Test
    @DisplayName("L2 the write of the no-op entry fails briefly: it serves, and counts the fault")
    void aTransientFailureOfTheNoOpEntryIsRetried() {
        disk.fail(2, Event.EntriesAppended.class);
        assertThat(node.join(node).done("1")).isEqualTo(1);
        assertThat(retries()).isPositive();
    }

    @Test
    @DisplayName("L2 the read before the no-op entry fails briefly: it serves")
    void aTransientReadFailureIsRetried() {
        node.join(node).done("1");
        double before = retries();
        // The write of the vote fails, and then the read with which the replica restarts.
        disk.fail(1, Event.VoteGranted.class);
        disk.failReads(2);
        Outcome<EntryId> promoted =
                node.group().newEpoch(TestNode.TIMEOUT).toCompletableFuture().join();
        assertThat(promoted).isInstanceOf(Outcome.Done.class);
        assertThat(disk.isReadable()).isTrue();
        assertThat(retries()).isGreaterThan(before);
        assertThat(node.done("1")).isEqualTo(2);
    }

    @Test
    @DisplayName(
            "L3 a journal that can be read and not written, for too long: it does not serve, then"
                    + " recovers by itself")
    void aLeaderGivesUpAfterTooManyFaultsAndRecoversLater() {
        disk.fail(Integer.MAX_VALUE, Event.EntriesAppended.class);
        TestProbe<ServingState> state = node.join(node).serving();
        await(state, notServing("the local replica r1 failed for 1400 ms"));
        disk.heal();
        await(state, ServingState.Serving.class::isInstance);
        assertThat(node.done("1")).isEqualTo(1);
    }

    @Test
    @DisplayName("L2 four epochs with a burst of three faults in each no-op entry: it still leads")
    void aLeaderSurvivesFaultsInEveryEpoch() {
        node.join(node).done("1");
        for (int cycle = 1; cycle <= 4; cycle++) {
            double before = retries();
            Term epoch = serves().epoch();
            disk.fail(3, Event.EntriesAppended.class);
            Outcome<EntryId> promoted =
                    node.group().newEpoch(TestNode.TIMEOUT).toCompletableFuture().join();
            assertThat(promoted).isInstanceOf(Outcome.Done.class);
            assertThat(serves().epoch()).isGreaterThan(epoch);
            assertThat(retries()).isGreaterThan(before);
            assertThat(node.done("1")).isEqualTo(cycle + 1);
        }
    }

    private ServingState.Serving serves() {
        return (ServingState.Serving) node.group().serving();
    }

    private double retries() {
        return metrics.get("ringfence.leader.retries").counter().count();
    }

    @Test
    @DisplayName("L3 four times the journal hangs for too long: it steps down, and serves again")
    void aLeaderServesAgainAfterEachJournalHang() {
        restart("ringfence.leader.check-quorum = 500 ms");
        List<Outcome<Long>> outcomes = new ArrayList<>();
        TestProbe<ServingState> state = node.join(node).serving();
        for (int cycle = 1; cycle <= 4; cycle++) {
            await(state, ServingState.Serving.class::isInstance);
            disk.hang();
            CompletableFuture<Outcome<Long>> lost =
                    node.group().submit("1", TestNode.TIMEOUT).toCompletableFuture();
            await(state, notServing("lost the quorum"));
            disk.heal();
            outcomes.add(lost.join());
        }
        // A command is done only if the leader was too slow, and stepped down before it came.
        assertThat(outcomes)
                .anyMatch(Outcome.Unknown.class::isInstance)
                .noneMatch(Outcome.Rejected.class::isInstance);
        assertThat(node.get()).isLessThanOrEqualTo(4);
    }

    @Test
    @DisplayName(
            "L9 killed between the durable no-op entry and serving: the next epoch is above it")
    void anEpochIsNotReusedAfterACrash() {
        disk.mute(Event.EntriesAppended.class);
        TestProbe<ServingState> before = node.join(node).serving();
        await(before, notServing("fencing epoch 1"));
        before.awaitAssert(() -> assertThat(disk.size()).isEqualTo(4));
        before.expectNoMessage();
        disk.heal();
        restart("");
        TestProbe<ServingState> after = node.join(node).serving();
        List<ServingState> told = await(after, ServingState.Serving.class::isInstance);
        assertThat(told).endsWith(serving(2));
    }

    @Test
    @DisplayName("L6 a damaged journal fails the node permanently")
    void aDamagedJournalFailsTheNodePermanently() throws Exception {
        TestProbe<ServingState> state = node.join(node).serving();
        node.done("1");
        disk.failPermanently();
        assertThat(node.submit("1")).isInstanceOf(Outcome.Unknown.class);
        await(state, ServingState.Poisoned.class::isInstance);
        node.awaitEnd();
        assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.FAIL);
    }

    @Test
    @DisplayName("L15 a subscriber receives the current state first")
    void aSubscriberReceivesTheCurrentStateFirst() {
        node.join(node).done("1");
        assertThat(node.serving().receiveMessage()).isEqualTo(serving(1));
        assertThat(node.group().serving()).isEqualTo(serving(1));
    }

    @Test
    @DisplayName("L16 a shutdown with a hung database completes, and every request has an outcome")
    void aShutdownDoesNotWaitForAHungDisk() {
        restart("ringfence.leader { drain = 200 ms, check-quorum = 1 h }");
        node.join(node).done("1");
        disk.hang();
        CompletableFuture<Outcome<Long>> lost =
                node.group().submit("1", Duration.ofHours(1)).toCompletableFuture();
        node.await(() -> assertThat(disk.isWriting()).isTrue());

        assertThat(
                        CoordinatedShutdown.get(node.system())
                                .runAll(CoordinatedShutdown.jvmExitReason()))
                .succeedsWithin(TestNode.TIMEOUT);

        assertThat(lost).succeedsWithin(TestNode.TIMEOUT).isInstanceOf(Outcome.Unknown.class);
        assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.END);
    }

    @Test
    @DisplayName("C4 an oversized or invalid command is rejected, and nothing is appended")
    void oversizedAndInvalidCommandsAreRejected() {
        node.join(node).done("1");
        long last = node.status().last().index().value();
        assertThat(node.submit("1".repeat(300_000)))
                .isEqualTo(new Outcome.Rejected<>(new Rejection.TooLarge(300_000, 256 * 1024)));
        assertThat(node.submit(null)).isInstanceOf(Outcome.Rejected.class);
        assertThat(node.group().query("nonsense", TestNode.TIMEOUT).toCompletableFuture().join())
                .isEqualTo(failed("no query: nonsense"));
        assertThat(node.status().last().index().value()).isEqualTo(last);
    }

    @Test
    @DisplayName("C11 a command on which the machine throws changes nothing, also after a restart")
    void aStateMachineExceptionRejectsTheCommand() {
        node.join(node).done("5");
        assertThat(node.submit("x")).isEqualTo(failed("For input string: \"x\""));
        assertThat(node.done("2")).isEqualTo(7);
        restart("");
        assertThat(node.join(node).get()).isEqualTo(7);
    }

    private static Outcome<Long> failed(String message) {
        return new Outcome.Rejected<>(new Rejection.Failed(message));
    }

    /** The node checks for a leader before it joins, and must not sleep through its joining. */
    @Test
    void aJoiningNodeStartsALeaderWithoutWaitingForTheSilenceTimeout() {
        restart("ringfence.leader.silence = 1 h");
        node.await(() -> assertThat(node.status().reachable()).isTrue());
        assertThat(node.join(node).done("1")).isEqualTo(1);
    }

    @Test
    void aRequestWaitsForALeaderNoLongerThanItsDeadline() {
        Outcome<Long> outcome =
                node.group().submit("1", Duration.ofMillis(100)).toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        assertThat(((Outcome.Rejected<Long>) outcome).rejection())
                .isInstanceOf(Rejection.NotServing.class);
    }

    @Test
    void aStoppedNodeStillCompletesRequests() {
        node.close();
        for (Duration within : List.of(Duration.ofSeconds(-1), Duration.ofDays(100_000))) {
            assertThat(node.group().submit("1", within).toCompletableFuture().join())
                    .isEqualTo(new Outcome.Rejected<>(new Rejection.NotServing("this node stops")));
        }
    }

    @Test
    @DisplayName("L12 a pending status request fails at once when the node stops")
    void aStatusRequestFailsWhenTheNodeStops() {
        restart("ringfence.status-timeout = 1 h");
        node.join(node).done("1");
        disk.hang();
        node.group().submit("1", TestNode.TIMEOUT);
        node.await(() -> assertThat(disk.isWriting()).isTrue());
        CompletableFuture<ReplicaStatus> own = node.group().status().toCompletableFuture();
        CompletableFuture<List<ReplicaStatus>> all = node.group().cluster().toCompletableFuture();
        node.close();
        for (CompletableFuture<?> status : List.of(own, all)) {
            assertThat(status)
                    .failsWithin(TestNode.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("this node stops");
        }
        assertThat(node.group().status()).failsWithin(TestNode.TIMEOUT);
    }

    @Test
    void initRejectsAReplicaThatIsNotAVoter() {
        Group<Long, String, Long> others = Group.of("others", new Counter()).withVoters("r2");
        assertThatThrownBy(() -> Ringfence.get(node.system()).init(others))
                .hasMessageContaining("r1 is not a voter");
    }

    @Test
    void aGroupIsStartedOnceForItsName() {
        Ringfence ringfence = Ringfence.get(node.system());
        Group<Long, String, Long> same = Group.of("counter", new Counter()).withVoters("r1");
        assertThat(ringfence.init(same)).isSameAs(node.group());
        assertThatThrownBy(() -> ringfence.init(same.withVoters("r1", "r2")))
                .hasMessageContaining("another description");
    }
}
