package io.ringfence;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.internal.context.ReplicaIdentity;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.ReplicaMessage;
import io.ringfence.internal.message.ReplicaView;
import io.ringfence.internal.replica.StoppedReplica;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The nodes of two groups of one name meet in one cluster. */
class ReturningNodeTest {
    private static final Duration BRIEFLY = Duration.ofMillis(300);
    private static final long HIGH_TERM = 9_000_000;

    /** The disk of the only voter r1, which has counted to 1. */
    private static Disk ofEarlierGroup;

    private final List<TestMember> members = new ArrayList<>();

    @BeforeAll
    static void countToOne() {
        ofEarlierGroup = Disk.empty();
        try (TestNode node = TestNode.start("r1", ofEarlierGroup, new Counter(), "r1")) {
            assertThat(node.join(node).done("1")).isEqualTo(1);
        }
    }

    @AfterEach
    void stop() {
        TestMember.closeAll(members);
    }

    @Test
    void anEarlierNodeThatReturnsStopsWithoutServingAndIsNamed() {
        TestNode later = start("r1", recovered(ofEarlierGroup), "r1");
        assertThat(later.join(later).done("10")).isEqualTo(11);

        TestNode earlier = start("r1", ofEarlierGroup.copy(), "r1");
        var early = earlier.group().submit("100", TestMember.TIMEOUT).toCompletableFuture();
        earlier.join(later);

        assertThat(whyStopped(earlier)).contains("an earlier group named counter");
        assertThat(early.join()).isInstanceOf(Outcome.Rejected.class);
        awaitNamed(later, "which has left, belongs to an earlier group named counter");
        assertThat(later.done("10")).isEqualTo(21);
    }

    /** The member that joined later would stop if the two were taken for copies. */
    @Test
    void aServiceFollowsTheLaterGroupAndNeverReturnsToTheEarlierOne() {
        TestMember service = startService();
        GroupClient<String, Long> counter = counterOf(service);
        TestNode earlier = start("r1", ofEarlierGroup.copy(), "r1").join(service);
        assertThat(done(counter.submit("100", TestMember.TIMEOUT))).isEqualTo(101);

        TestNode later = start("r1", recovered(ofEarlierGroup), "r1").join(service);
        assertThat(whyStopped(earlier)).contains("an earlier group named counter");
        assertThat(done(counter.query("get", TestMember.TIMEOUT))).isEqualTo(1);

        later.leave();
        assertThat(start("r1", ofEarlierGroup.copy(), "r1").join(service).get()).isEqualTo(1);
        awaitRejected(service, counter, "belongs to an earlier group named counter");
    }

    @Test
    void twoGroupsThatStartedEmptyIgnoreEachOther() {
        TestMember service = startService();
        GroupClient<String, Long> counter = counterOf(service);
        TestNode known = start("r1", ofEarlierGroup.copy(), "r1").join(service);
        assertThat(done(counter.query("get", TestMember.TIMEOUT))).isEqualTo(1);

        TestNode other = start("n1", Disk.empty(), "n1").join(service);
        assertThat(other.done("50")).isEqualTo(50);
        awaitNamed(known, "belongs to another group named counter");
        awaitNamed(other, "belongs to another group named counter");
        assertThat(done(counter.submit("1", TestMember.TIMEOUT))).isEqualTo(2);

        known.leave();
        awaitRejected(service, counter, "belongs to another group named counter");
    }

    @Test
    void lostDisksWithAMajorityStopNoUnfinishedRecoveryAndAreStoppedByAFinishedOne() {
        String[] voters = {"r1", "r2", "r3"};
        List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
        List<TestNode> old = new ArrayList<>();
        for (int i = 0; i < 3; i++) old.add(start(voters[i], disks.get(i), voters));
        old.forEach(node -> node.join(old.get(0)));
        assertThat(old.get(0).done("1")).isEqualTo(1);
        old.get(0).awaitCaughtUp();
        old.get(0).leave();
        long term = old.get(1).lead().status().term();

        TestNode source = start("r1", recovered(disks.get(0)), voters).join(old.get(1));
        awaitNamed(source, "still has data of the group counter from before");
        awaitNamed(old.get(1), "was restored or recovered while the group counter kept its data");
        assertThat(old.get(1).done("100")).isEqualTo(101);
        assertThat(old.get(1).status().term()).isBetween(term, term + 100);
        assertThat(source.group().query("get", BRIEFLY).toCompletableFuture().join())
                .isInstanceOf(Outcome.Rejected.class);

        source.leave();
        TestNode later = start("r1", recovered(disks.get(0)), voters);
        later.join(later);
        for (String empty : List.of("r2", "r3")) start(empty, Disk.empty(), voters).join(later);
        assertThat(later.done("10")).isEqualTo(11);
        TestMember.closeAll(old);
        List<TestNode> lost =
                List.of(start("r2", disks.get(1), voters), start("r3", disks.get(2), voters));
        lost.forEach(node -> node.join(later));
        for (TestNode node : lost) assertThat(whyStopped(node)).contains("an earlier group");
        assertThat(later.done("10")).isEqualTo(21);
    }

    /** A leader may send to a node before it knows which group that node belongs to. */
    @Test
    void aReplicaTakesNoTermFromALeaderThatIsNotKnownToBeOfItsGroup() {
        TestNode other = start("n1", Disk.empty(), "n1");
        assertThat(other.join(other).done("50")).isEqualTo(50);
        TestNode node = start("r1", ofEarlierGroup.copy(), "r1");
        node.await(() -> assertThat(ReplicaIdentity.of(node.group()).own()).isPresent());
        assertThat(termAfterVoteRequest(other, node)).as("before the join").isLessThan(HIGH_TERM);

        node.join(other);
        awaitNamed(node, "belongs to another group named counter");
        assertThat(termAfterVoteRequest(other, node)).as("of a stranger").isLessThan(HIGH_TERM);
    }

    private static long termAfterVoteRequest(TestNode from, TestNode to) {
        ActorRefResolver resolver = ActorRefResolver.get(to.system());
        ActorRef<ReplicaMessage> replica =
                resolver.resolveActorRef(pathOf(to) + GroupNodes.REPLICA);
        Message vote =
                new Message.RequestVote(
                        Term.of(HIGH_TERM),
                        new LeaderId(ReplicaId.of("r1"), "stranger"),
                        Roster.of("counter", "r1"));
        replica.tell(new ReplicaMessage.Deliver(resolver.resolveActorRef(pathOf(from)), vote));
        TestProbe<ReplicaView> views = TestProbe.create(to.system());
        replica.tell(new ReplicaMessage.GetView(views.ref()));
        return views.receiveMessage(TestMember.TIMEOUT).state().term().value();
    }

    private static String pathOf(TestNode node) {
        return GroupNodes.pathOf(node.system().address().toString(), "counter");
    }

    private TestNode start(String replica, Disk disk, String... voters) {
        TestNode node = TestNode.start(replica, disk, new Counter(), voters);
        members.add(node);
        return node;
    }

    private TestMember startService() {
        TestMember service = TestMember.service();
        members.add(service);
        return service.join(service);
    }

    private static GroupClient<String, Long> counterOf(TestMember service) {
        return RingfenceClient.get(service.system()).group("counter", new Counter().codec());
    }

    /** A copy of the disk of r1, after {@code recover-group}. */
    private static Disk recovered(Disk of) {
        Disk disk = of.copy();
        try (StoppedReplica r1 =
                StoppedReplica.open(TestNode.stopped("r1", disk), "counter", ReplicaId.of("r1"))) {
            r1.tell(new Local.FoundAnew("nonce", false, System.currentTimeMillis()));
        }
        return disk;
    }

    private static String whyStopped(TestNode node) {
        node.awaitEnd();
        return CoordinatedShutdown.get(node.system()).getShutdownReason().orElseThrow().toString();
    }

    private static void awaitNamed(TestNode node, String text) {
        node.await(
                () ->
                        assertThat(ReplicaIdentity.of(node.group()).verdict().named())
                                .anyMatch(stranger -> stranger.sentence().contains(text)));
    }

    /** No query may be done meanwhile. */
    private static void awaitRejected(
            TestMember service, GroupClient<String, Long> counter, String why) {
        List<Outcome<Long>> outcomes = new ArrayList<>();
        service.await(
                () -> {
                    outcomes.add(counter.query("get", BRIEFLY).toCompletableFuture().join());
                    assertThat(outcomes).last().asString().contains(why);
                });
        assertThat(outcomes).hasOnlyElementsOfType(Outcome.Rejected.class);
    }
}
