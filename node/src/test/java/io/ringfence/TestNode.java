package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.InternalActorRef;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.Optional;

/** A node with a replica of a {@link Counter}, whose disk outlives it. */
public final class TestNode extends GroupNode<String, Long> {
    private static final String VIEW = "clusterEventBusListener";

    private TestNode(Config config, Group<Long, String, Long> group) {
        super(config, group);
    }

    /** Starts a node, which has yet to join a cluster. */
    public static TestNode start(String replica, Disk disk, Counter machine, String... voters) {
        return start(replica, disk, machine, ConfigFactory.empty(), voters);
    }

    /** Starts a node with settings that override the common ones. */
    public static TestNode start(
            String replica, Disk disk, Counter machine, Config over, String... voters) {
        return new TestNode(
                config(replica, disk, over), Group.of(GROUP, machine).withVoters(voters));
    }

    /** Starts a node whose replica joins the group that exists. */
    public static TestNode startJoining(String replica, Disk disk, String... voters) {
        Config joins = ConfigFactory.parseString("ringfence.join = on");
        return start(replica, disk, new Counter(false), joins, voters);
    }

    /** Starts a node whose replica joins as a read-only replica. */
    public static TestNode startReading(String replica, Disk disk, String... voters) {
        Config reads = ConfigFactory.parseString("ringfence.reader = on");
        return start(replica, disk, new Counter(false), reads, voters);
    }

    /** For reading that replica while no node runs it. */
    public static Config stopped(String replica, Disk disk) {
        return ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(config(replica, disk, ConfigFactory.empty()));
    }

    @Override
    public TestNode join(TestMember seed) {
        super.join(seed);
        return this;
    }

    /** The monitor that decides whether this node has to leave its cluster. */
    public IsolationMonitor monitor(List<HostPort> seeds, String... voters) {
        ReplicaId replica = ReplicaId.of(status().replica());
        NodePlace place =
                new NodePlace(
                        List.of(GROUP),
                        Roster.of(GROUP, voters),
                        replica,
                        address().toString(),
                        seeds);
        return new IsolationMonitor(place, system(), () -> seeds);
    }

    /** Makes a membership change, which must succeed, and returns the voters. */
    public List<String> changed(MemberChange change) {
        Members members = change(change, Optional.empty()).orElseThrow();
        return members.voters().keySet().stream().map(ReplicaId::name).toList();
    }

    public Outcome<Members> change(MemberChange change, Optional<EntryId> ifAt) {
        return group().change(change, ifAt, TIMEOUT).toCompletableFuture().join();
    }

    /** Transfers leadership to this node. */
    public TestNode lead() {
        takeOver();
        return this;
    }

    /** Waits until the leader serves on this node. */
    public void awaitLeads() {
        await(() -> assertThat(status().phase()).contains("SERVING"));
    }

    /** Freezes {@code Cluster.state} by starving the actor that updates it. */
    public TestNode withStaleView() {
        ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system());
        ActorRef view =
                classic.provider().resolveActorRef("akka://" + system().name() + "/system/" + VIEW);
        ((InternalActorRef) view).suspend();
        return this;
    }

    /** The result of a command that must be done. */
    public long done(String command) {
        return write(command);
    }

    /** The counter, linearizably. */
    public long get() {
        return query("get");
    }

    /** Reads the counter from this node's replica, without the leader. */
    public long local() {
        return done(group().query("get", Consistency.LOCAL, TIMEOUT));
    }
}
