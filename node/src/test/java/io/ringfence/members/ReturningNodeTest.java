package io.ringfence.members;

import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.core.StoppedReplica;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void aServiceFollowsTheLaterGroupAndNeverReturnsToTheEarlierOne() {
        TestMember service = startService();
        GroupClient<String, Long> counter = counterOf(service);
        TestNode earlier = start("r1", ofEarlierGroup.copy(), "r1").join(service);
        assertThat(done(counter.submit("100", TestMember.TIMEOUT))).isEqualTo(101);
        earlier.leave();

        TestNode later = start("r1", recovered(ofEarlierGroup), "r1").join(service);
        assertThat(done(counter.query("get", TestMember.TIMEOUT))).isEqualTo(1);

        later.leave();
        assertThat(start("r1", ofEarlierGroup.copy(), "r1").join(service).get()).isEqualTo(1);
        awaitRejected(service, counter, "belongs to an earlier group named counter");
    }

    @Test
    void aWriteThatWaitsOnANodeOfTheEarlierGroupGoesToTheLaterOne() {
        String[] voters = {"r1", "r2"};
        Disk disk = Disk.empty();
        List<TestNode> old = List.of(start("r1", Disk.empty(), voters), start("r2", disk, voters));
        old.forEach(node -> node.join(old.get(0)));
        assertThat(old.get(1).done("1")).isEqualTo(1);
        TestMember.closeAll(old);

        TestMember service = startService();
        TestNode withoutQuorum = start("r2", disk, voters).join(service);
        GroupClient<String, Long> counter = counterOf(service);
        var deposit = counter.submit("100", TestMember.TIMEOUT);
        // The query follows the write, so the node has received both.
        done(counter.query("get", Consistency.LOCAL, TestMember.TIMEOUT));
        start("r1", recovered(ofEarlierGroup), "r1").join(service);

        assertThat(done(deposit)).isEqualTo(101);
        assertThat(whyStopped(withoutQuorum)).contains("an earlier group");
    }

    @ParameterizedTest(name = "a copy that {0}")
    @ValueSource(strings = {"was just restored", "has served elsewhere", "starts empty"})
    void aNewcomerStopsWithoutServingAndTheGroupGoesOn(String copyThat) {
        Disk disk = copyThat.equals("starts empty") ? Disk.empty() : recovered(ofEarlierGroup);
        String id = copyThat.equals("starts empty") ? "n1" : "r1";
        if (copyThat.equals("has served elsewhere")) {
            TestNode elsewhere = start(id, disk, id);
            assertThat(elsewhere.join(elsewhere).done("10")).isEqualTo(11);
            elsewhere.leave();
        }
        TestNode production = start("r1", ofEarlierGroup.copy(), "r1");
        assertThat(production.join(production).done("100")).isEqualTo(101);

        TestNode copy = start(id, disk, id);
        var write = copy.group().submit("5", TestMember.TIMEOUT);
        var read = copy.group().query("get", Consistency.LOCAL, TestMember.TIMEOUT);
        TestMember service = TestMember.service();
        members.add(service);
        var deposit = counterOf(service).submit("100", TestMember.TIMEOUT);
        copy.join(production);
        service.join(production);

        assertThat(done(deposit)).isEqualTo(201);
        assertThat(whyStopped(copy)).contains("another group named counter serves in this cluster");
        assertThat(write.toCompletableFuture().join()).isInstanceOf(Outcome.Rejected.class);
        assertThat(read.toCompletableFuture().join()).isInstanceOf(Outcome.Rejected.class);
        assertThat(production.get()).isEqualTo(201);
        awaitNamed(production, "which has left,");
    }

    @Test
    void aNewcomerStopsNoNodeOfAGroupThatIsRestarting() {
        // Replicated time may lag, but it is never earlier than the start of the group's nodes.
        Disk backup = recovered(ofEarlierGroup);
        String[] voters = {"r1", "r2", "r3"};
        List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
        List<TestNode> production = new ArrayList<>();
        for (int i = 0; i < 3; i++) production.add(start(voters[i], disks.get(i), voters));
        TestNode r1 = production.get(0);
        production.forEach(node -> node.join(r1));
        assertThat(r1.done("100")).isEqualTo(100);
        production.forEach(TestNode::awaitCaughtUp);
        production.get(1).leave();
        production.get(2).leave();

        TestNode duringElection = start("r1", backup.copy(), "r1").join(r1);
        assertThat(whyStopped(duringElection)).contains("serves in this cluster");

        r1.leave();
        TestNode r2 = start("r2", disks.get(1), voters);
        awaitRead(r2.join(r2));
        TestNode duringFullRestart = start("r1", backup.copy(), "r1").join(r2);
        awaitNamed(duringFullRestart, "still has data of the group counter");
        awaitNamed(duringFullRestart, "which waits for it");
        assertThat(start("r3", disks.get(2), voters).join(r2).done("100")).isEqualTo(200);
        assertThat(whyStopped(duringFullRestart)).contains("serves in this cluster");
    }

    @Test
    void aRecoveryStopsNoMajorityThatServesButTheLostDisksThatReturn() {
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
        assertThat(whyStopped(source)).contains("serves in this cluster");
        awaitNamed(old.get(1), "was restored or recovered while the group counter kept its data");
        assertThat(old.get(1).done("100")).isEqualTo(101);
        assertThat(old.get(1).status().term()).isBetween(term, term + 100);
        TestMember.closeAll(old);

        TestNode first = start("r2", disks.get(1).copy(), voters);
        awaitRead(first.join(first));
        TestNode sole = start("r1", recovered(ofEarlierGroup), "r1").join(first);
        assertThat(sole.done("10")).as("beside an old minority that came first").isEqualTo(11);
        assertThat(whyStopped(first)).contains("an earlier group");

        TestNode later = start("r1", recovered(disks.get(0)), voters);
        later.join(later);
        for (String empty : List.of("r2", "r3")) start(empty, Disk.empty(), voters).join(later);
        assertThat(later.done("10")).isEqualTo(11);
        List<TestNode> lost =
                List.of(start("r2", disks.get(1), voters), start("r3", disks.get(2), voters));
        lost.forEach(node -> node.join(later));
        for (TestNode node : lost) assertThat(whyStopped(node)).contains("an earlier group");
        assertThat(later.done("10")).isEqualTo(21);
    }

    /** Staging nodes that are to get their data from a restored one have production's ids. */
    @Test
    void anEmptyNodeWithTheIdOfAReplicaDoesNotHoldItUp() {
        TestNode production = start("r1", ofEarlierGroup.copy(), "r1");
        assertThat(production.join(production).done("100")).isEqualTo(101);
        TestNode empty = startSlowToLeave("r1", Disk.empty()).join(production);
        empty.await(() -> assertThat(empty.group().serving()).asString().contains("a second one"));

        assertThat(production.done("100")).isEqualTo(201);
        assertThat(production.members()).as("before the empty node has left").hasSize(2);
    }

    /** A leader may send to a node before it knows which group that node belongs to. */
    @Test
    void aReplicaTakesNoTermFromALeaderThatIsNotKnownToBeOfItsGroup() {
        TestNode other = startSlowToLeave("r1", recovered(ofEarlierGroup));
        TestNode outside = start("r1", ofEarlierGroup.copy(), "r1");
        awaitRead(outside);
        assertThat(termAfterVoteRequest(other, outside)).as("before a join").isLessThan(HIGH_TERM);

        TestNode node = start("r1", ofEarlierGroup.copy(), "r1");
        assertThat(node.join(node).get()).isEqualTo(1);
        other.join(node);
        awaitNamed(node, "was restored or recovered while");
        assertThat(termAfterVoteRequest(other, node)).as("of a stranger").isLessThan(HIGH_TERM);
    }

    /** Starts a sole voter that stays a member long after its replica has stopped. */
    private TestNode startSlowToLeave(String replica, Disk disk) {
        TestNode node =
                TestNode.start(replica, disk, new Counter(), TestSettings.LONG_SHUTDOWN, replica);
        members.add(node);
        Supplier<CompletionStage<Done>> never = CompletableFuture::new;
        CoordinatedShutdown.get(node.system())
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "stay", never);
        return node;
    }

    private static void awaitRead(TestNode node) {
        node.await(() -> assertThat(ReplicaIdentity.of(node.group()).own()).isPresent());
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
