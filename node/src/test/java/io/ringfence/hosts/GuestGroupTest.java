package io.ringfence.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TcpProxy;
import io.ringfence.TestNode;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group whose replicas are guests in a cluster with Akka's resolver, or without downing. */
@Tag("ci")
class GuestGroupTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final String RESOLVER = "akka.cluster.sbr.SplitBrainResolverProvider";
    private static final int PAST_THE_LOG = 40;

    /** With Akka's own frames of 256 KiB. */
    private static final int COMMAND_BYTES_MAX = 192 * 1024;

    private final List<TestNode> nodes = new ArrayList<>();

    private static TestNode start(String replica, Disk disk, String provider) {
        return start(replica, disk, provider, ConfigFactory.empty());
    }

    private static TestNode start(String replica, Disk disk, String provider, Config over) {
        Config guest =
                ConfigFactory.parseString(
                                """
                                ringfence { actor-system = guest, join = on }
                                ringfence.snapshots.held-size = 0
                                akka.actor.provider = cluster
                                akka.cluster.downing-provider-class = "%s"
                                # Nothing may wait for these times.
                                akka.cluster.failure-detector.acceptable-heartbeat-pause = 1 h
                                akka.cluster.split-brain-resolver.stable-after = 1 h
                                akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1 h
                                """
                                        .formatted(provider))
                        .withFallback(TestSettings.QUICK_CLUSTER);
        return TestNode.start(replica, disk, new Counter(), over.withFallback(guest), VOTERS);
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    /** A command of that size, which adds one. */
    private static String one(int bytes) {
        return "0".repeat(bytes - 1) + "1";
    }

    private void startAll(Disk first, String provider, Config ofFirst) {
        nodes.add(start("r1", first, provider, ofFirst));
        nodes.add(start("r2", Disk.empty(), provider));
        nodes.add(start("r3", Disk.empty(), provider));
        nodes.forEach(node -> node.join(nodes.get(0)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", RESOLVER})
    void failoverDoesNotNeedDowning(String provider) {
        Disk first = Disk.empty();
        startAll(first, provider, ConfigFactory.empty());
        for (int i = 1; i <= PAST_THE_LOG; i++) assertThat(nodes.get(1).done("1")).isEqualTo(i);
        nodes.add(start("r4", Disk.empty(), provider).join(nodes.get(0)));
        nodes.get(0).changed(MemberChange.add("r4"));
        nodes.get(0).await(() -> assertThat(nodes.get(3).local()).isEqualTo(PAST_THE_LOG));
        long sum = nodes.get(0).done(one(COMMAND_BYTES_MAX));
        assertThat(nodes.get(0).submit(one(COMMAND_BYTES_MAX + 1)))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.TooLarge.class));
        nodes.get(0).await(() -> assertThat(nodes.get(3).local()).isEqualTo(sum));

        nodes.get(1).await(() -> assertThat(nodes.get(1).members()).hasSize(4));
        nodes.get(0).takeOver();
        nodes.get(0).close();
        // A command could still go to the lost leader, and its outcome would be unknown.
        assertThat(nodes.get(1).get()).isEqualTo(sum);
        assertThat(nodes.get(1).done("1")).isEqualTo(sum + 1);
        assertThat(nodes.get(1).members()).as("nobody was removed").hasSize(4);

        assertLeadsBeforeItIsUp(first, provider);
        assertThat(nodes.get(0).get()).isEqualTo(sum + 1);
        assertThat(nodes.get(0).done("1")).isEqualTo(sum + 2);
    }

    /** The old address is like that of a moved pod: it neither refuses nor responds. */
    @Test
    void aReplicaAtANewAddressLeadsBeforeItsOldMemberIsDowned() {
        Disk first = Disk.empty();
        try (TcpProxy proxy = new TcpProxy(TestPorts.free())) {
            startAll(first, RESOLVER, proxy.nodeSettings());
            assertThat(nodes.get(1).done("1")).isEqualTo(1);
            nodes.forEach(node -> node.awaitMembersUp(3));
            nodes.get(0).close();
            assertLeadsBeforeItIsUp(first, RESOLVER);
            assertThat(nodes.get(2).get()).isEqualTo(1);
            assertThat(nodes.get(2).done("1")).isEqualTo(2);
        }
    }

    /** Akka's resolver delays singletons by {@code stable-after} when a member was removed. */
    @Test
    void aLeavingNodeDoesNotWaitForThePreviousOne() {
        startAll(Disk.empty(), RESOLVER, ConfigFactory.empty());
        assertThat(nodes.get(1).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.sort((one, other) -> one.self().isOlderThan(other.self()) ? -1 : 1);
        nodes.get(0).leave();

        nodes.get(1).leave();
    }

    /** No member becomes {@code Up} until the lost member is downed. */
    private void assertLeadsBeforeItIsUp(Disk disk, String provider) {
        TestNode back = start("r1", disk, provider).join(nodes.get(1));
        nodes.set(0, back);
        back.await(() -> assertThat(back.members()).contains(back.self()));

        back.takeOver();

        assertThat(back.self().status()).isIn(MemberStatus.joining(), MemberStatus.weaklyUp());
    }
}
