package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.IsolationMonitor;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose actors do not run for a while, although their processes live. */
@Tag("ci")
class PausedNodeTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** So long that no test can pass because a margin or a request timed out. */
    private static final Duration NEVER = Duration.ofHours(1);

    private static final Config SETTINGS =
            ConfigFactory.parseString(
                            """
                            ringfence.downing { replica-margin = 1 h, client-node-margin = 1 h }
                            ringfence.leader { election-timeout = 1500 ms, silence = 1500 ms }
                            akka.cluster {
                              failure-detector.heartbeat-interval = 100 ms
                              failure-detector.acceptable-heartbeat-pause = 650 ms
                              quarantine-removed-node-after = 100 ms
                              retry-unsuccessful-join-after = 200 ms
                            }
                            """)
                    .withFallback(Pause.POSSIBLE);

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();
    private final List<TestMember> services = new ArrayList<>();
    private final List<Pause> pauses = new ArrayList<>();

    @AfterEach
    void stop() {
        resume();
        TestMember.closeAll(services);
        TestMember.closeAll(nodes);
    }

    @Test
    void aPausedLeaderKeepsItsActorSystemAndHoldsNoRequest() {
        form("");
        GroupClient<String, Long> service = client(startService(""));
        nodes.forEach(node -> node.awaitMembersUp(VOTERS.length + 1));
        assertThat(done(service.query("get", NEVER))).isEqualTo(1);
        nodes.get(0).lead();

        pause(nodes.get(0));
        CompletionStage<Outcome<Long>> atNode = nodes.get(1).group().submit("0", NEVER);
        CompletionStage<Outcome<Long>> atService = service.submit("0", NEVER);
        CompletionStage<Outcome<Long>> read = service.query("get", NEVER);
        assertThat(atNode).succeedsWithin(TestNode.TIMEOUT);
        assertThat(atService).succeedsWithin(TestNode.TIMEOUT);
        assertThat(done(read)).isEqualTo(1);
        assertThat(done(service.session().submit("1", NEVER))).isEqualTo(2);

        resume();
        assertAllStayed(2);
    }

    @Test
    void aVoterStaysWhileTheOtherTwoArePaused() {
        form("");
        TestNode left = nodes.get(0);
        List<HostPort> seeds = nodes.stream().map(TestNode::address).toList();
        IsolationMonitor monitor = left.monitor(seeds, VOTERS);
        pause(nodes.get(1));
        pause(nodes.get(2));
        left.awaitUnreachable(2);
        for (int second : List.of(0, 1, 45)) {
            assertThat(monitor.reasonToLeave(Duration.ofSeconds(second).toNanos())).isEmpty();
        }
        resume();
        assertAllStayed(1);
    }

    /** Akka lets the restarted node join only when all members are reachable or downed. */
    @Test
    void aPausedVoterIsDownedWhenARestartedNodeWaitsForIt() {
        form("ringfence.downing.client-node-margin = 2 s");
        TestNode paused = nodes.get(2);
        String port = "akka.remote.artery.canonical.port = " + nodes.get(1).address().port();
        pause(paused);
        nodes.get(1).crash();
        nodes.set(1, start(1, port + "\nringfence.downing.client-node-margin = 200 ms"));
        // As a node with seeds does, since the first attempts are not answered.
        Cluster.get(nodes.get(1).system())
                .manager()
                .tell(new JoinSeedNodes(List.of(nodes.get(0).self().address())));
        assertThat(done(nodes.get(0).group().query("get", NEVER))).isEqualTo(1);
        resume();
        assertLeaves(paused, VOTERS);
    }

    @Test
    void aPausedReaderStaysUntilItsReplicaRunsElsewhereOrItsProcessEnds() {
        TestNode voter = startAlone("ringfence.downing.client-node-margin = 0 s");
        TestNode reader = startReader(voter);
        nodes.forEach(node -> node.awaitMembersUp(2));
        pause(reader);
        voter.awaitUnreachable(1);
        assertThat(voter.done("1")).isEqualTo(2);
        resume();
        voter.awaitUnreachable(0);
        voter.awaitMembersUp(2);

        pause(reader);
        voter.awaitUnreachable(1);
        TestNode moved = startReader(voter);
        voter.awaitUnreachable(0);
        voter.awaitMembersUp(2);
        moved.awaitMembersUp(2);

        moved.crash();
        voter.awaitMembersUp(1);
    }

    @Test
    void aNodeThatIsPausedForLongerThanTheMarginIsDownedAndLeaves() {
        TestNode voter = startAlone("ringfence.downing.replica-margin = 200 ms");
        TestNode reader = startReader(voter);
        reader.await(() -> assertThat(reader.members()).hasSize(2));
        pause(reader);
        voter.await(() -> assertThat(voter.members()).hasSize(1));
        resume();
        assertLeaves(reader, "r1");
    }

    /** A node that resumes marks the others as unreachable, and may be paused again right then. */
    @Test
    void aServiceUsesANodeThatOnlyAnotherMemberMarksAsUnreachable() {
        TestNode voter = startAlone("");
        TestMember service = startService("");
        startService(
                "akka.cluster.failure-detector { implementation-class = \"%s\", missed = \":%d\" }"
                        .formatted(MissesOneNode.class.getName(), voter.address().port()));
        voter.await(
                () ->
                        assertThat(Cluster.get(service.system()).state().getUnreachable())
                                .isNotEmpty());
        assertThat(done(client(service).query("get", NEVER))).isEqualTo(1);
    }

    /** A failure detector that drops the heartbeats of the address that ends with "missed". */
    public static final class MissesOneNode extends PhiAccrualFailureDetector {
        private final String missed;

        public MissesOneNode(Config config, EventStream events) {
            super(config, events);
            this.missed = config.getString("missed");
        }

        @Override
        public boolean isAvailable() {
            return !address().endsWith(missed);
        }
    }

    private void form(String settings) {
        for (int i = 0; i < VOTERS.length; i++) nodes.add(start(i, settings));
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(VOTERS.length));
        assertThat(done(nodes.get(0).group().session().submit("1", NEVER))).isEqualTo(1);
    }

    private TestNode start(int number, String settings) {
        return TestNode.start(
                VOTERS[number], disks.get(number), new Counter(false), with(settings), VOTERS);
    }

    private TestNode startAlone(String settings) {
        TestNode voter =
                TestNode.start("r1", Disk.empty(), new Counter(false), with(settings), "r1");
        nodes.add(voter.join(voter));
        assertThat(voter.done("1")).isEqualTo(1);
        return voter;
    }

    private TestNode startReader(TestNode voter) {
        Config reads = with("ringfence.reader = on");
        TestNode reader = TestNode.start("r9", Disk.empty(), new Counter(false), reads, "r1");
        nodes.add(reader.join(voter));
        return reader;
    }

    private static Config with(String settings) {
        return ConfigFactory.parseString(settings).withFallback(SETTINGS);
    }

    private TestMember startService(String settings) {
        String downing = "akka.cluster.downing-provider-class = io.ringfence.api.VotersDowning\n";
        TestMember service = TestMember.application(ConfigFactory.parseString(downing + settings));
        services.add(service.join(nodes.get(0)));
        service.await(() -> assertThat(service.members()).hasSize(nodes.size() + services.size()));
        return service;
    }

    private static GroupClient<String, Long> client(TestMember service) {
        return RingfenceClient.get(service.system()).group("counter", new Counter(false).codec());
    }

    private void pause(TestNode node) {
        pauses.add(Pause.of(node.system()));
    }

    private void resume() {
        pauses.forEach(Pause::close);
    }

    private static long done(CompletionStage<Outcome<Long>> request) {
        assertThat(request).succeedsWithin(TestNode.TIMEOUT).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<Long>) request.toCompletableFuture().join()).result();
    }

    private void assertAllStayed(long counter) {
        for (TestNode node : nodes) {
            node.awaitUnreachable(0);
            assertThat(node.get()).isEqualTo(counter);
            assertThat(node.self().status()).isEqualTo(MemberStatus.up());
            assertThat(node.membersUp()).isEqualTo(nodes.size() + services.size());
        }
    }

    /** A downed node may never be notified. It then finds that the others are not paused. */
    private void assertLeaves(TestNode downed, String... voters) {
        List<HostPort> seeds = nodes.stream().map(TestNode::address).toList();
        NodePlace place =
                new NodePlace(
                        List.of("counter"),
                        Roster.of("counter", voters),
                        ReplicaId.of("r9"),
                        "unused",
                        seeds);
        nodes.get(0)
                .await(
                        () -> {
                            if (Cluster.get(downed.system()).isTerminated()) return;
                            IsolationMonitor monitor =
                                    new IsolationMonitor(place, downed.system(), () -> seeds);
                            monitor.reasonToLeave(0);
                            assertThat(monitor.reasonToLeave(Duration.ofSeconds(45).toNanos()))
                                    .isPresent();
                        });
    }
}
