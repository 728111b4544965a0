package io.ringfence.internal.replica.leader;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorIdentity;
import akka.actor.Identify;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.core.ChangeHistory;
import io.ringfence.internal.replica.core.Machine;
import io.ringfence.internal.replica.core.ReplicaActor;
import io.ringfence.internal.replica.core.Storage;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage.LeaderDiscovered;
import io.ringfence.internal.replica.message.LeaderManagerMessage.NodeLost;
import io.ringfence.internal.replica.message.LeaderManagerMessage.TakeOver;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transfer;
import io.ringfence.internal.replica.message.LeaderManagerMessage.Transferred;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.StreamId;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When the node of r3 starts a leader, in virtual time. Its replica and its manager are real. The
 * test plays the leader on r1, which is lost, and a candidate on r2, whose timeout expires first.
 */
class LeaderManagerActorTest {
    private static final Roster ROSTER = Roster.of("g", "r1", "r2", "r3");
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");
    private static final ReplicaId R3 = ReplicaId.of("r3");
    private static final LeaderId L1 = new LeaderId(R1, "L1");
    private static final LeaderId L2 = new LeaderId(R2, "L2");

    // From the profile "fast".
    private static final long TICK_MILLIS = 20;
    private static final long TURN_MILLIS = 200;
    private static final long ELECTION_MILLIS = 800;

    private static final Disk DISK = Disk.empty();
    private static ActorTestKit kit;
    private static int tests;

    private final AtomicLong nowMillis = new AtomicLong();
    private final TestProbe<LeaderMessage> remote = kit.createTestProbe();
    private final TestProbe<Transferred> refusals = kit.createTestProbe();
    private final TestProbe<ActorIdentity> identities = kit.createTestProbe();
    private ActorRef<ReplicaMessage> replica;
    private ActorRef<LeaderManagerMessage> manager;
    private GroupContext shared;

    /** The only member has the role of r2 too, so that r2's process counts as running. */
    @BeforeAll
    static void startCluster() {
        String settings =
                """
                ringfence { profile = fast, replica = r3, chunk-store.disk = "%1$s" }
                test.journal { class = io.ringfence.DiskJournal, disk = "%1$s" }
                test.snapshots = ${akka.persistence.no-snapshot-store}
                akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                """
                        .formatted(DISK.name());
        String roles =
                "akka.cluster { roles = [%s, %s], downing-provider-class = \"\" }"
                        .formatted(Roles.roleOf(R2), Roles.roleOf(R3));
        kit =
                ActorTestKit.create(
                        "test",
                        ManualTime.config()
                                .withFallback(ConfigFactory.parseString(roles))
                                .withFallback(
                                        RingfenceConfig.load(ConfigFactory.parseString(settings))));
        Cluster cluster = Cluster.get(kit.system());
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        await(() -> assertThat(cluster.state().getMembers()).hasSize(1));
    }

    @AfterAll
    static void stopCluster() {
        kit.shutdownTestKit();
    }

    @BeforeEach
    void followTheLeaderOfR1() {
        Config config = kit.system().settings().config();
        shared = Contexts.of(ROSTER, config, new Clock(nowMillis), new PublishedState());
        ActorRef<GroupActorMessage> group = kit.spawn(Behaviors.ignore());
        replica = spawnReplica(config, group);
        Term term = Term.of(1);
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (ReplicaId voter : ROSTER.voters()) voters.put(voter, Incarnation.first(voter.name()));
        voters.put(R3, say(new Message.RequestVote(term, L1, ROSTER)).from().incarnation());
        Founding founding = new Founding(new GroupId("g", "first"), term, voters);
        say(
                new Message.OpenStream(
                        term, L1, new StreamId(1), founding, Optional.empty(), Optional.empty()));
        // The replica has published its state when it handles the next message.
        probe(L2);
        manager = kit.spawn(LeaderManagerActor.create(shared, replica, group));
        manager.tell(new LeaderDiscovered(L1, term, remote.getRef()));
        assertThat(hasLeader()).isFalse();
    }

    private ActorRef<ReplicaMessage> spawnReplica(
            Config config, ActorRef<GroupActorMessage> group) {
        String id = "g" + ++tests;
        Ownership ownership = Ownership.BY_DIRECTORY;
        Counter counter = new Counter();
        return kit.spawn(
                ReplicaActor.create(
                        shared,
                        new Machine<>(
                                counter,
                                1_000,
                                new ChangeHistory<>(counter.codec(), 1_000, () -> 0),
                                Contexts.standard()),
                        new Storage(
                                "ringfence|" + id + "|r3",
                                "test.journal",
                                "test.snapshots",
                                () -> new MemoryChunks(config).open(id, R3, ownership),
                                ownership),
                        new ReplicaActor.Siblings(kit.spawn(Behaviors.ignore()), group)));
    }

    @AfterEach
    void stopActors() {
        DISK.heal();
        kit.stop(manager, TestNode.TIMEOUT);
        kit.stop(replica, TestNode.TIMEOUT);
    }

    @Test
    void withoutACandidateTheNodeStartsAfterItsStaggeredTimeout() {
        loseR1();
        assertStartsAfter(TURN_MILLIS);
    }

    @Test
    @Tag("ci")
    void aSlowCandidateIsLeftAloneUntilItMakesNoMoreProgress() {
        loseR1();
        probe(L2);
        assertNoLeaderFor(ELECTION_MILLIS - TICK_MILLIS);

        DISK.hold(Event.VoteGranted.class);
        tell(new Message.RequestVote(Term.of(2), L2, ROSTER));
        await(() -> assertThat(DISK.isWriting()).isTrue());
        assertNoLeaderFor(ELECTION_MILLIS - TICK_MILLIS);
        DISK.heal();
        assertThat(answer()).isInstanceOf(Response.Granted.class);

        // The cluster removes the node whose process has exited.
        loseR1();
        assertStartsAfter(ELECTION_MILLIS + TURN_MILLIS);
    }

    @Test
    void aCandidateThatOnlyRepeatsItsPreVoteIsReplaced() {
        loseR1();
        probe(L2);
        assertNoLeaderFor(ELECTION_MILLIS);
        probe(new LeaderId(R2, "L2-again"));
        assertStartsAfter(TURN_MILLIS);
    }

    @Test
    void aNewLeaderYieldsToAnEarlierCandidate() {
        loseR1();
        probe(L2);
        manager.tell(new TakeOver(L1));
        awaitManager();
        await(() -> assertThat(hasLeader()).isFalse());
        assertThat(probe(L2).term()).isEqualTo(Term.of(1));
    }

    private void loseR1() {
        manager.tell(new NodeLost(R1));
        awaitManager();
    }

    private Response probe(LeaderId by) {
        return say(new Message.Probe(new Nonce(1), by, ROSTER));
    }

    private Response say(Message message) {
        tell(message);
        return answer();
    }

    private void tell(Message message) {
        replica.tell(new ReplicaMessage.Deliver(remote.getRef(), message));
    }

    private Response answer() {
        return remote.expectMessageClass(LeaderMessage.Answered.class, TestNode.TIMEOUT).answer();
    }

    private void assertStartsAfter(long millis) {
        assertNoLeaderFor(millis - TICK_MILLIS);
        tick();
        assertThat(hasLeader()).as("a leader after %d ms", millis).isTrue();
    }

    private void assertNoLeaderFor(long millis) {
        for (long passed = TICK_MILLIS; passed <= millis; passed += TICK_MILLIS) {
            tick();
            assertThat(hasLeader()).as("a leader after %d ms", passed).isFalse();
        }
    }

    private void tick() {
        nowMillis.addAndGet(TICK_MILLIS);
        ManualTime.get(kit.system()).timePasses(Duration.ofMillis(TICK_MILLIS));
    }

    /** The manager has handled all earlier messages when it rejects this one. */
    private void awaitManager() {
        manager.tell(new Transfer(ReplicaId.of("r9"), 1, refusals.getRef()));
        refusals.receiveMessage(TestNode.TIMEOUT);
    }

    private boolean hasLeader() {
        awaitManager();
        Adapter.toClassic(kit.system())
                .actorSelection(manager.path().child("leader"))
                .tell(new Identify(1), Adapter.toClassic(identities.getRef()));
        return identities.receiveMessage(TestNode.TIMEOUT).getActorRef().isPresent();
    }

    private record Clock(AtomicLong millis) implements GroupClock {
        @Override
        public Local.Tick tick() {
            return new Local.Tick(nowMillis(), nowMillis(), 0);
        }

        @Override
        public long nowMillis() {
            return millis.get();
        }
    }
}
