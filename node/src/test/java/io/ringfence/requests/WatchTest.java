package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.NotUsed;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.WatchEnded;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of a counter to which each command adds one: its changes are 1, 2, 3 and so on. */
class WatchTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Index FIRST = Index.of(1);

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();
    private TestMember service;
    private GroupClient<String, Long> counter;

    private void start(String... voters) {
        for (int i = 0; i < voters.length; i++) {
            nodes.add(TestNode.start(voters[i], disks.get(i), new Counter(), voters));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        service = TestMember.service().join(nodes.get(0));
        counter = RingfenceClient.get(service.system()).group("counter", new Counter().codec());
        nodes.get(0).awaitMembersUp(voters.length + 1);
        nodes.get(0).lead();
    }

    @AfterEach
    void stop() {
        service.close();
        TestNode.closeAll(nodes);
    }

    private TestNode node(int i) {
        return TestNode.start(VOTERS[i], disks.get(i), new Counter(), VOTERS);
    }

    /** Adds one that many times, while the leader may change. */
    private void add(int times) {
        var session = counter.session();
        for (int i = 0; i < times; i++) TestMember.done(session.submit("1", TestNode.TIMEOUT));
    }

    private static List<Long> upTo(long last) {
        return LongStream.rangeClosed(1, last).boxed().toList();
    }

    private CompletableFuture<List<Change<Long>>> first(
            int count, Source<Change<Long>, NotUsed> watch) {
        return watch.take(count).runWith(Sink.seq(), service.system()).toCompletableFuture();
    }

    private static void assertAll(List<Change<Long>> changes) {
        assertThat(changes).extracting(Change::what).isEqualTo(upTo(changes.size()));
        assertThat(changes)
                .extracting(change -> change.at().index())
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    @Tag("ci")
    void aNodeWithoutALeaderDoesNotReportThatNothingHasChanged() {
        start(VOTERS);
        TestNode alone = nodes.get(2);
        alone.awaitCaughtUp();
        Index next = alone.status().last().index().next();
        Supplier<Outcome<?>> poll =
                () ->
                        alone.group()
                                .changes("get", next, Duration.ofMillis(100))
                                .toCompletableFuture()
                                .join();
        assertThat(poll.get()).isInstanceOf(Outcome.Done.class);

        TestNode.closeAll(nodes.subList(0, 2));

        alone.await(
                () ->
                        assertThat(poll.get().toString())
                                .contains("NotServing", "reaches no leader"));
    }

    @Test
    @DisplayName("C7 a service's watch delivers each change once, in order, while nodes are lost")
    void aServiceWatchesThroughTheLossOfNodes() {
        start(VOTERS);
        CompletableFuture<List<Change<Long>>> watched = first(45, counter.watch("get", FIRST));
        add(15);
        nodes.get(0).close();
        add(15);
        nodes.set(0, node(0));
        nodes.get(0).join(nodes.get(1));
        nodes.get(1).awaitMembersUp(4);
        add(1);
        nodes.get(1).close();
        add(14);
        assertAll(watched.join());
    }

    @Test
    @DisplayName("C7 a node's replica delivers what it applied, whichever node leads")
    void everyNodeDeliversTheSameChanges() {
        start(VOTERS);
        add(10);
        for (TestNode node : nodes) assertAll(first(10, node.group().watch("get", FIRST)).join());
        nodes.get(0).leave();
        nodes.set(0, node(0));
        add(5);
        for (TestNode node : nodes.subList(1, 3)) {
            assertAll(first(15, node.group().watch("get", FIRST)).join());
        }
    }

    private void restart(int i) {
        nodes.get(i).close();
        nodes.set(i, node(i));
        TestNode other = nodes.get((i + 1) % nodes.size());
        nodes.get(i).join(other);
        // The count alone may still include the member that has crashed.
        Member restarted = nodes.get(i).self();
        other.await(
                () ->
                        assertThat(other.members())
                                .filteredOn(member -> member.status().equals(MemberStatus.up()))
                                .extracting(Member::uniqueAddress)
                                .contains(restarted.uniqueAddress()));
        other.awaitMembersUp(4);
        add(1);
    }

    private Outcome<Changes<Long>> changesAt(int i) {
        return nodes.get(i)
                .group()
                .changes("get", FIRST, TestNode.TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    /** The node's snapshots, one every ten entries, replace all earlier changes. */
    @Test
    @DisplayName("C7 a node with only a snapshot asks the others before it reports changes as gone")
    @Tag("ci")
    void compactedChangesAreFetchedFromOtherNodes() {
        start(VOTERS);
        add(24);
        restart(2);
        assertAll(first(25, nodes.get(2).group().watch("get", FIRST)).join());
        restart(1);
        // Only one of the other nodes has the changes, and either may respond last.
        for (int asked = 0; asked < 20; asked++) {
            assertThat(changesAt(2)).isInstanceOf(Outcome.Done.class);
        }
        restart(0);
        Outcome<Changes<Long>> gone = changesAt(0);
        assertThat(gone).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<Changes<Long>>) gone).rejection();
        assertThat(rejection).isInstanceOf(Rejection.ChangesGone.class);
        Index first = ((Rejection.ChangesGone) rejection).first();
        assertThat(first).isGreaterThan(Index.of(10));
        assertThat(first(1, counter.watch("get", first)).join().get(0).at().index())
                .isGreaterThanOrEqualTo(first);
    }

    @Test
    @DisplayName("C7 changes are not gone while a node that may have them does not answer")
    @Tag("ci")
    void changesAreNotReportedLostWhileANodeIsUnresponsive() {
        start(VOTERS);
        add(24);
        restart(0);
        restart(1);
        nodes.get(2).close();
        nodes.get(0).awaitMembersUp(3);
        String role = Roles.roleOf(ReplicaId.of(VOTERS[2])) + ", " + Roles.IDENTIFIES;
        try (TestMember silent = new TestMember(TestSettings.service(role)).join(nodes.get(0))) {
            nodes.get(0).awaitMembersUp(4);
            Outcome<Changes<Long>> outcome = changesAt(0);
            assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
            assertThat(((Outcome.Rejected<Changes<Long>>) outcome).rejection())
                    .isInstanceOf(Rejection.NotServing.class)
                    .asString()
                    .contains(silent.self().address().toString());
        }
    }

    @Test
    void aWatchDeliversOnlyChangesThatMatchItsQuery() {
        start("r1");
        add(6);
        List<Change<Long>> even = first(3, counter.watch("2", FIRST)).join();
        assertThat(even).extracting(Change::what).containsExactly(2L, 4L, 6L);
    }

    @Test
    void anInvalidQueryEndsAWatch() {
        start("r1");
        assertThatThrownBy(() -> first(1, counter.watch("x", FIRST)).join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(WatchEnded.class)
                .extracting(e -> ((WatchEnded) e).rejection())
                .isInstanceOf(Rejection.Failed.class);
    }

    @Test
    void anActorPollsForSuccessiveChanges() {
        start("r1");
        add(2);
        TestProbe<Outcome<Changes<Long>>> probe = TestProbe.create(service.system());
        Index from = FIRST;
        List<Change<Long>> all = new ArrayList<>();
        while (all.size() < 2) {
            counter.ref()
                    .tell(new GroupMessage.Watch<>("get", from, TestNode.TIMEOUT, probe.getRef()));
            Outcome<Changes<Long>> outcome = probe.receiveMessage(TestNode.TIMEOUT);
            assertThat(outcome).isInstanceOf(Outcome.Done.class);
            Changes<Long> told = ((Outcome.Done<Changes<Long>>) outcome).result();
            all.addAll(told.changes());
            from = told.next();
        }
        assertAll(all);
    }

    @Test
    @DisplayName("L15 a service receives the serving state first, then each change, in order")
    void aServiceIsNotifiedOfTheServingState() {
        start(VOTERS);
        add(1);
        TestProbe<ServingState> probe = TestProbe.create(ServingState.class, service.system());
        counter.ref().tell(new GroupMessage.SubscribeServing<>(probe.getRef()));
        ServingState.Serving before = serving(probe);
        add(1);
        nodes.get(0).close();
        add(1);
        ServingState.Serving after = serving(probe);
        assertThat(after.epoch()).isGreaterThan(before.epoch());
        add(1);
        assertNotRepeated(probe, after);
    }

    /** A further election is allowed. */
    private static void assertNotRepeated(TestProbe<ServingState> probe, ServingState last) {
        probe.getRef().tell(new ServingState.NotServing("the test is over"));
        assertThat(probe.receiveMessage(TestNode.TIMEOUT)).isNotEqualTo(last);
    }

    /** Waits for the next serving state, and checks that no state is repeated before it. */
    private static ServingState.Serving serving(TestProbe<ServingState> probe) {
        ServingState last = probe.receiveMessage(TestNode.TIMEOUT);
        while (!(last instanceof ServingState.Serving serving)) {
            ServingState next = probe.receiveMessage(TestNode.TIMEOUT);
            assertThat(next).isNotEqualTo(last);
            last = next;
        }
        return serving;
    }
}
