package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.InternalActorRef;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.internal.runtime.HostPort;
import io.ringfence.internal.runtime.IsolationMonitor;
import io.ringfence.internal.runtime.NodePlace;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** A node of a cluster in this JVM: an actor system, and a replica whose disk outlives it. */
public final class TestNode implements AutoCloseable {
    /** The timeout for every wait. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String GROUP = "counter";
    private static final String VIEW = "clusterEventBusListener";

    private final ActorSystem<Void> system;
    private final GroupHandle<String, Long> group;

    private TestNode(ActorSystem<Void> system, Group<Long, String, Long> group) {
        this.system = system;
        this.group = Ringfence.get(system).init(group);
    }

    /** Starts a node, which has yet to join a cluster. */
    public static TestNode start(String replica, Disk disk, Counter machine, String... voters) {
        return start(replica, disk, machine, ConfigFactory.empty(), voters);
    }

    /** Starts a node with settings that override the common ones. */
    public static TestNode start(
            String replica, Disk disk, Counter machine, Config over, String... voters) {
        Config config = config(replica, disk, over);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "test", config);
        try {
            return new TestNode(system, Group.of(GROUP, machine).withVoters(voters));
        } catch (IllegalArgumentException e) {
            system.terminate();
            throw e;
        }
    }

    /** Starts a node whose replica joins the group that exists. */
    static TestNode startJoining(String replica, Disk disk, String... voters) {
        Config joins = ConfigFactory.parseString("ringfence.join = on");
        return start(replica, disk, new Counter(false), joins, voters);
    }

    /** Starts a node whose replica joins as a read-only replica. */
    static TestNode startReading(String replica, Disk disk, String... voters) {
        Config reads = ConfigFactory.parseString("ringfence.reader = on");
        return start(replica, disk, new Counter(false), reads, voters);
    }

    static Config config(String replica, Disk disk, Config over) {
        String settings =
                """
                ringfence {
                  replica = %1$s
                  replica-restart { min-backoff = 20 ms, max-backoff = 100 ms }
                  snapshot-store = ${akka.persistence.no-snapshot-store}
                  snapshots { every-entries = 10, fingerprint-every-entries = 5, tail-entries = 5 }
                  retention.akka-snapshot-size = 0
                  chunk-store { provider = io.ringfence.persistence.MemoryChunks, disk = "%3$s" }
                  journals.%2$s.%1$s { class = io.ringfence.DiskJournal, disk = "%3$s" }
                }
                """
                        .formatted(replica, GROUP, disk.name());
        return RingfenceConfig.load(
                over.withFallback(ConfigFactory.parseString(settings))
                        .withFallback(TestSettings.REPLICA));
    }

    /** For reading that replica while no node runs it. */
    static Config stopped(String replica, Disk disk) {
        return ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(config(replica, disk, ConfigFactory.empty()));
    }

    public ActorSystem<Void> system() {
        return system;
    }

    public GroupHandle<String, Long> group() {
        return group;
    }

    /** Joins the cluster of that node. A node that joins itself bootstraps a cluster. */
    public TestNode join(TestNode seed) {
        Cluster.get(system)
                .manager()
                .tell(Join.create(Cluster.get(seed.system).selfMember().address()));
        return this;
    }

    HostPort address() {
        Address address = Cluster.get(system).selfMember().address();
        return new HostPort(address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }

    /** The monitor that decides whether this node has to leave its cluster. */
    IsolationMonitor monitor(List<HostPort> seeds, String... voters) {
        ReplicaId replica = ReplicaId.of(status().replica());
        NodePlace place =
                new NodePlace(Roster.of(GROUP, voters), replica, address().toString(), seeds);
        return new IsolationMonitor(place, system, () -> seeds);
    }

    /** The number of members that this node sees as up. */
    public long membersUp() {
        Iterable<Member> members = Cluster.get(system).state().getMembers();
        return StreamSupport.stream(members.spliterator(), false)
                .filter(member -> member.status().equals(MemberStatus.up()))
                .count();
    }

    /** Waits until this node sees that many members as up. */
    public void awaitMembersUp(int count) {
        serving().awaitAssert(TIMEOUT, () -> assertThat(membersUp()).isEqualTo(count));
    }

    /** Makes a membership change, which must succeed, and returns the voters. */
    List<String> changed(MemberChange change) {
        Outcome<Members> outcome = change(change, Optional.empty());
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        Members members = ((Outcome.Done<Members>) outcome).result();
        return members.voters().keySet().stream().map(ReplicaId::name).toList();
    }

    Outcome<Members> change(MemberChange change, Optional<EntryId> ifAt) {
        return group.change(change, ifAt, TIMEOUT).toCompletableFuture().join();
    }

    /** Transfers leadership to this node. */
    public TestNode lead() {
        assertThat(group.transfer(status().replica(), TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Done.class);
        return this;
    }

    /** Waits until the leader serves on this node. */
    void awaitLeads() {
        serving().awaitAssert(TIMEOUT, () -> assertThat(status().phase()).contains("SERVING"));
    }

    /** Waits until that many members are unreachable. */
    void awaitUnreachable(int count) {
        serving()
                .awaitAssert(
                        TIMEOUT,
                        () ->
                                assertThat(Cluster.get(system).state().getUnreachable())
                                        .hasSize(count));
    }

    /** Downs that node. */
    public void down(TestNode other) {
        Cluster.get(system)
                .manager()
                .tell(new Down(Cluster.get(other.system).selfMember().address()));
    }

    /** Freezes {@code Cluster.state} by starving the actor that updates it. */
    public TestNode withStaleView() {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
        ActorRef view =
                classic.provider().resolveActorRef("akka://" + system.name() + "/system/" + VIEW);
        ((InternalActorRef) view).suspend();
        return this;
    }

    /** Leaves the cluster gracefully, and stops. */
    public void leave() {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
        assertThat(system.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }

    /** The result of a command that must be done. */
    public long done(String command) {
        return result(submit(command));
    }

    public Outcome<Long> submit(String command) {
        return group.submit(command, TIMEOUT).toCompletableFuture().join();
    }

    /** The counter, linearizably. */
    public long get() {
        return result(group.query("get", TIMEOUT).toCompletableFuture().join());
    }

    /** Reads the counter from this node's replica, without the leader. */
    public long local() {
        return result(group.query("get", Consistency.LOCAL, TIMEOUT).toCompletableFuture().join());
    }

    private static long result(Outcome<Long> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<Long>) outcome).result();
    }

    public ReplicaStatus status() {
        return group.status().toCompletableFuture().join();
    }

    public List<ReplicaStatus> cluster() {
        return group.cluster().toCompletableFuture().join();
    }

    /** Waits until the assertion passes. */
    public void await(Runnable assertion) {
        serving()
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            assertion.run();
                            return null;
                        });
    }

    /** Waits until all replicas are voters, and have applied the whole log. */
    List<ReplicaStatus> awaitCaughtUp() {
        return serving()
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            List<ReplicaStatus> all = cluster();
                            EntryId last = all.get(0).last();
                            assertThat(all)
                                    .allMatch(ReplicaStatus::reachable)
                                    .allMatch(s -> List.of("leader", "follower").contains(s.role()))
                                    .allMatch(s -> s.last().equals(last))
                                    .allMatch(s -> s.appliedIndex() == last.index().value());
                            assertThat(all.stream().map(ReplicaStatus::digest).distinct())
                                    .hasSize(1);
                            return all;
                        });
    }

    /** A probe that is subscribed to the serving state. */
    public TestProbe<ServingState> serving() {
        TestProbe<ServingState> probe = TestProbe.create(ServingState.class, system);
        group.subscribeServing(probe.getRef());
        return probe;
    }

    @Override
    public void close() {
        crash();
    }

    /** Crashes all of them at the same time. */
    public static void closeAll(Collection<TestNode> nodes) {
        nodes.forEach(node -> node.system.terminate());
        nodes.forEach(TestNode::crash);
    }

    /** Crashes the node, without leaving the cluster. */
    void crash() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
