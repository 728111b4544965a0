package io.ringfence;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.internal.node.NodeGroups;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.runtime.Terminations;
import io.ringfence.internal.node.validation.CertificateExpiry;
import io.ringfence.internal.node.validation.ClusterPort;
import io.ringfence.internal.replica.config.FailoverBound;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The Akka extension that runs the replicas of an actor system. Most applications use {@link
 * ReplicaHost} instead. Only a host protects against a split Akka cluster: a node that finds itself
 * in a separate cluster leaves it and joins the right one, and no group is bootstrapped while
 * another seed may already have it. Only a host notices that its database has lost writes in a
 * failover.
 *
 * <p>Without a host, you need a host's settings, a database that you run, and some types that are
 * documented only in the sources. A lock prevents a second process from running the same replica:
 *
 * <pre>{@code
 * Config settings = RingfenceConfig.load(ConfigFactory.parseString("ringfence.replica = r1"));
 * Database database = new Database("jdbc:postgresql://127.0.0.1/r1", "ringfence", "secret");
 * SessionLock lock = SessionLock.take(database, settings, "registry", ReplicaId.of("r1"));
 * Schema.prepare(database);
 * Config config = Journal.configure(settings, database);
 * var setup = ActorSystemSetup.create(BootstrapSetup.create(config), new OwnershipSetup(lock));
 * ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ringfence", setup);
 * GroupHandle<RegistryCommand, RegistryReply> registry = Ringfence.get(system).init(group);
 * }</pre>
 *
 * <p>The actor system terminates when the cluster has downed this node. {@link #afterwards} then
 * reports whether to start a new one.
 */
public final class Ringfence implements Extension {
    private static final FactoryId<Ringfence> ID = new FactoryId<>(Ringfence::new);

    private final NodeGroups nodeGroups;

    private Ringfence(ActorSystem<?> system) {
        Config config = system.settings().config();
        RingfenceConfig.check(config);
        ClusterPort.check(config);
        ClusterPort.warnIfExposed(config);
        CertificateExpiry.betweenNodes(config).watch(system);
        system.log().info("{}", FailoverBound.of(config));
        this.nodeGroups = new NodeGroups(system);
    }

    /**
     * The extension of an actor system, whose configuration must come from {@link
     * RingfenceConfig#load}.
     *
     * @throws IllegalArgumentException as {@link RingfenceConfig#check}
     * @throws io.ringfence.persistence.StartupException if other machines could join the cluster
     *     without a certificate: see {@code docs/operate/security.md}
     */
    public static Ringfence get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /**
     * Starts this node's replica of the group, and the manager that starts a leader when one is
     * needed. Every node that hosts a voter calls it, with an equal description. Safe for use by
     * any thread; may block for a moment. Called again for a name, it gives the same handle.
     *
     * @throws IllegalArgumentException with a one-line reason, when the replica on this node is not
     *     a voter of the group, or has no journal for it; the group has no voters, or no codec; it
     *     has partitions, which need a {@link ReplicaHost}; the name is taken by another
     *     description; or a new group of one replica has types whose values cannot be stored. A new
     *     group of several replicas fails with that cause once all of them run
     */
    public <S, C, R> GroupHandle<C, R> init(Group<S, C, R> group) {
        return nodeGroups.init(group);
    }

    /** Like {@link ReplicaHost#initialize}, for the groups that {@link #init} has started. */
    public CompletionStage<Outcome<List<String>>> initialize(Duration within) {
        return nodeGroups.initialize(within);
    }

    List<CompletionStage<Optional<String>>> verdicts() {
        return nodeGroups.verdicts();
    }

    <C, R> NodePartitions<C, R> partitions(
            Group<?, C, R> group, Path directory, Supplier<String> url) {
        return nodeGroups.partitions(group, directory, url);
    }

    /**
     * Also records metrics in that registry, until the actor system terminates. Call it before
     * {@link #init}. Counters stay there, and the next actor system of the process continues them;
     * gauges are removed. Names, units and labels are stable API: see {@code
     * docs/operate/monitoring.md}. Thread-safe.
     *
     * @param registry any Micrometer registry; the caller closes it
     */
    public Ringfence metrics(MeterRegistry registry) {
        nodeGroups.metrics(registry);
        return this;
    }

    /**
     * Observes commands and the calls of outbox handlers in that registry, so that a tracer can
     * follow them from node to node. Call it before {@link #init}, on every node. Thread-safe.
     */
    public Ringfence observations(ObservationRegistry registry) {
        nodeGroups.observations(registry);
        return this;
    }

    /** What to do after that actor system has terminated. A downed node should rejoin. */
    public static Afterwards afterwards(ActorSystem<?> system) {
        return Terminations.afterwards(system);
    }
}
