package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A service without a replica, in a cluster whose resolver keeps a lost node as a member for long.
 */
class LostDoorTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final int MEMBERS = 4;

    /** No outcome in this test is due to a deadline. */
    private static final Duration NEVER = Duration.ofHours(1);

    /** With the settings that {@code docs/use/existing-cluster.md} gives for replica nodes. */
    private static final Config RESOLVER =
            ConfigFactory.parseString(
                            """
                            akka.cluster {
                              downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
                              split-brain-resolver.stable-after = 1 h
                              split-brain-resolver.down-all-when-unstable = off
                              down-removal-margin = 1 ms
                            }
                            """)
                    .withFallback(TestSettings.QUICK_CLUSTER);

    private static final Config SERVICE =
            ConfigFactory.parseString(
                    """
                    akka.remote.artery.advanced.maximum-frame-size = 2 MiB
                    akka.cluster.failure-detector.acceptable-heartbeat-pause = 1 h
                    """);

    private final List<TestNode> nodes = new ArrayList<>();
    private TestMember service;
    private GroupClient<String, Long> counter;

    @BeforeEach
    void start() {
        for (String replica : VOTERS) {
            nodes.add(TestNode.start(replica, Disk.empty(), new Counter(false), RESOLVER, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(VOTERS.length));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        service = TestMember.application(RESOLVER.withFallback(SERVICE)).join(nodes.get(0));
        counter =
                RingfenceClient.get(service.system()).group("counter", new Counter(false).codec());
        nodes.forEach(node -> node.awaitMembersUp(MEMBERS));
    }

    @AfterEach
    void stop() {
        service.close();
        TestNode.closeAll(nodes);
    }

    private CompletableFuture<Outcome<Long>> add() {
        return counter.submit("1", NEVER).toCompletableFuture();
    }

    private static Outcome<Long> add(GroupSession<String, Long> session) {
        return session.submit("1", TestNode.TIMEOUT).toCompletableFuture().join();
    }

    private TestNode leading() {
        return nodes.stream()
                .filter(node -> node.status().role().equals("leader"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void itsWritesHaveOutcomesWhileTheLostNodeIsAMember() {
        GroupSession<String, Long> session = counter.session();
        for (int i = 0; i < 20; i++) assertThat(add().join()).isInstanceOf(Outcome.Done.class);
        List<CompletableFuture<Outcome<Long>>> plain = new ArrayList<>();
        List<CompletableFuture<Outcome<Long>>> once = new ArrayList<>();
        TestNode lost = leading();
        CompletableFuture<Void> crashed = new CompletableFuture<>();
        for (int i = 0; i < 200; i++) {
            plain.add(add());
            once.add(session.submit("1", NEVER).toCompletableFuture());
            if (i == 100) crashed = CompletableFuture.runAsync(lost::crash);
        }
        assertThat(CompletableFuture.allOf(plain.toArray(CompletableFuture[]::new)))
                .succeedsWithin(TestNode.TIMEOUT);
        assertThat(CompletableFuture.allOf(once.toArray(CompletableFuture[]::new)))
                .succeedsWithin(TestNode.TIMEOUT);
        assertThat(once).allMatch(outcome -> outcome.join() instanceof Outcome.Done<Long>);
        crashed.join();
        // A write may still go to the lost node, and only a session repeats it.
        assertThat(add(session)).isInstanceOf(Outcome.Done.class);
        nodes.remove(lost);
        assertThat(nodes).allMatch(node -> node.membersUp() == MEMBERS);
    }
}
