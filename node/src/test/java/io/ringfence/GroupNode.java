package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.ServingState;
import java.util.List;

/** A member with a replica of one group of any state machine. */
public class GroupNode<C, R> extends TestMember {
    public static final String GROUP = "counter";

    private static final Config FREQUENT_SNAPSHOTS =
            ConfigFactory.parseString(
                    """
                    ringfence.snapshots {
                      every-entries = 10, fingerprint-every-entries = 5, tail-entries = 5
                    }
                    """);

    private final GroupHandle<C, R> group;

    public GroupNode(Config config, Group<?, C, R> definition) {
        super(config);
        try {
            group = Ringfence.get(system()).init(definition);
        } catch (IllegalArgumentException e) {
            system().terminate();
            throw e;
        }
    }

    /** Starts a replica of {@link #GROUP}, with settings below {@code ringfence}. */
    public GroupNode(String replica, Disk disk, Group<?, C, R> definition, String settings) {
        this(
                config(replica, disk, ConfigFactory.parseString(settings).atKey("ringfence")),
                definition);
    }

    /** The configuration of a replica of {@link #GROUP} that takes a snapshot every ten entries. */
    public static Config config(String replica, Disk disk, Config over) {
        return config(GROUP, replica, disk, over.withFallback(FREQUENT_SNAPSHOTS));
    }

    public GroupHandle<C, R> group() {
        return group;
    }

    @Override
    public GroupNode<C, R> join(TestMember seed) {
        super.join(seed);
        return this;
    }

    /** The result of a command that must be done. */
    public R write(C command) {
        return submit(command).orElseThrow();
    }

    public Outcome<R> submit(C command) {
        return group.submit(command, TIMEOUT).toCompletableFuture().join();
    }

    public Outcome<R> submit(EntryId session, long sequence, C command) {
        InSession numbered = new InSession(session, sequence, 1);
        return group.submit(command, numbered, TIMEOUT).toCompletableFuture().join();
    }

    public R query(C query) {
        return done(group.query(query, TIMEOUT));
    }

    public EntryId openSession() {
        return done(group.openSession(TIMEOUT)).id();
    }

    /** Transfers leadership to this node, and returns the first entry of its epoch. */
    public EntryId takeOver() {
        return done(group.transfer(status().replica(), TIMEOUT));
    }

    /** Returns when the snapshot is stored. */
    public EntryId snapshot() {
        EntryId at = done(group.snapshot(TIMEOUT));
        await(() -> assertThat(status().snapshot()).isGreaterThanOrEqualTo(at));
        return at;
    }

    public ReplicaStatus status() {
        return group.status().toCompletableFuture().join();
    }

    public List<ReplicaStatus> cluster() {
        return group.cluster().toCompletableFuture().join();
    }

    /** Waits until all replicas are voters, and have applied the whole log. */
    public List<ReplicaStatus> awaitCaughtUp() {
        return TestProbe.create(system()).awaitAssert(TIMEOUT, this::assertCaughtUp);
    }

    private List<ReplicaStatus> assertCaughtUp() {
        List<ReplicaStatus> all = cluster();
        EntryId last = all.get(0).last();
        assertThat(all)
                .allMatch(ReplicaStatus::reachable)
                .allMatch(s -> List.of("leader", "follower").contains(s.role()))
                .allMatch(s -> s.last().equals(last))
                .allMatch(s -> s.appliedIndex() == last.index().value());
        assertThat(all.stream().map(ReplicaStatus::digest).distinct()).hasSize(1);
        return all;
    }

    /** A probe that is subscribed to the serving state. */
    public TestProbe<ServingState> serving() {
        TestProbe<ServingState> probe = TestProbe.create(ServingState.class, system());
        group.subscribeServing(probe.getRef());
        return probe;
    }
}
