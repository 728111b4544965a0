package io.ringfence.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Leadership transfers among three nodes in this JVM, none of which leaves the cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Duration WITHIN = Duration.ofSeconds(60);

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();
    private long sum;

    @BeforeAll
    void start() {
        for (int i = 0; i < 3; i++) nodes.add(startNode(i));
        nodes.forEach(node -> node.join(nodes.get(0)));
    }

    /**
     * The tests share the cluster. Each one starts with three members, of which the first leads.
     */
    @BeforeEach
    void restore() {
        if (nodes.get(2).system().whenTerminated().isCompleted()) {
            nodes.set(2, startNode(2).join(nodes.get(0)));
        }
        for (TestNode node : nodes) node.awaitMembersUp(3);
        // A node that an earlier test has crashed stays a member, as Down, until it is removed.
        nodes.get(0).await(() -> assertThat(members()).hasSize(3));
        sum = nodes.get(0).lead().done("1");
        nodes.get(0).awaitCaughtUp();
    }

    @AfterAll
    void stop() {
        TestNode.closeAll(nodes);
    }

    private TestNode startNode(int i) {
        return TestNode.start(VOTERS[i], disks.get(i), new Counter(), VOTERS);
    }

    /** Crashes the node. */
    private void lose(int i) {
        nodes.get(i).close();
        nodes.get(0).awaitMembersUp(2);
    }

    /** The node whose leader serves. */
    private int leader() {
        List<Integer> found = new ArrayList<>();
        nodes.get(0)
                .await(
                        () -> {
                            found.clear();
                            for (int i = 0; i < 3; i++) if (leads(i)) found.add(i);
                            assertThat(found).hasSize(1);
                        });
        return found.get(0);
    }

    private boolean leads(int i) {
        return nodes.get(i).status().phase().filter("SERVING"::equals).isPresent();
    }

    /** The members as one node sees them. A restarted process is a different member. */
    private Map<UniqueAddress, MemberStatus> members() {
        Map<UniqueAddress, MemberStatus> members = new HashMap<>();
        for (Member member : Cluster.get(nodes.get(0).system()).state().getMembers()) {
            members.put(member.uniqueAddress(), member.status());
        }
        return members;
    }

    private void assertNobodyLeft(Map<UniqueAddress, MemberStatus> before) {
        assertThat(members()).isEqualTo(before);
        for (TestNode node : nodes) {
            assertThat(CoordinatedShutdown.get(node.system()).getShutdownReason()).isEmpty();
        }
    }

    private static EntryId done(Outcome<EntryId> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<EntryId>) outcome).at();
    }

    private Outcome<EntryId> transfer(int askedAt, String to) {
        return nodes.get(askedAt).group().transfer(to, WITHIN).toCompletableFuture().join();
    }

    private static String refusal(Outcome<EntryId> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<EntryId>) outcome).rejection();
        assertThat(rejection).isInstanceOf(Rejection.Failed.class);
        return ((Rejection.Failed) rejection).message();
    }

    @Test
    @DisplayName("F16 a promote at any node: the next epoch is durable on a quorum")
    void aPromoteIsDurableOnAQuorum() {
        EntryId fence = done(nodes.get(2).group().newEpoch(WITHIN).toCompletableFuture().join());
        long epoch = fence.epoch().value();
        assertThat(epoch).isGreaterThan(1);
        List<ReplicaStatus> all = nodes.get(1).cluster();
        assertThat(all.stream().filter(s -> s.term() == epoch && s.last().compareTo(fence) >= 0))
                .hasSizeGreaterThanOrEqualTo(2);
        assertThat(all.get(0).role()).isEqualTo("leader");
        assertThat(nodes.get(2).done("2")).isEqualTo(sum + 2);
    }

    @Test
    void aStepDownMovesTheLeaderAndNoNodeLeaves() {
        Map<UniqueAddress, MemberStatus> before = members();
        long epoch = nodes.get(0).status().term();
        EntryId ended = done(nodes.get(2).group().stepDown(WITHIN).toCompletableFuture().join());
        assertThat(ended.epoch().value()).isEqualTo(epoch);
        assertThat(nodes.get(2).done("2")).isEqualTo(sum + 2);
        assertThat(leader()).isNotZero();
        assertNobodyLeft(before);
        nodes.get(0).awaitCaughtUp();
    }

    @Test
    void aTransferMovesTheLeaderToAnyNodeAndNoNodeLeaves() {
        Map<UniqueAddress, MemberStatus> before = members();
        for (int to : new int[] {2, 1, 0}) {
            long epoch = nodes.get(to).status().term();
            EntryId fence = done(transfer(2, VOTERS[to]));
            assertThat(fence.epoch().value()).isGreaterThan(epoch);
            assertThat(leader()).isEqualTo(to);
            // A repeated request finds the transfer done.
            assertThat(done(transfer(1, VOTERS[to]))).isEqualTo(fence);
        }
        assertThat(nodes.get(2).done("2")).isEqualTo(sum + 2);
        assertNobodyLeft(before);
    }

    @Test
    void twoTransfersAtOnceAreBothDone() {
        Map<UniqueAddress, MemberStatus> before = members();
        var toR2 = nodes.get(1).group().transfer("r2", WITHIN).toCompletableFuture();
        var toR3 = nodes.get(2).group().transfer("r3", WITHIN).toCompletableFuture();
        EntryId r2 = done(toR2.join());
        EntryId r3 = done(toR3.join());
        assertThat(r2.epoch()).isNotEqualTo(r3.epoch());
        assertThat(leader()).isEqualTo(r2.epoch().isAfter(r3.epoch()) ? 1 : 2);
        assertThat(nodes.get(0).done("2")).isEqualTo(sum + 2);
        assertNobodyLeft(before);
    }

    @Test
    void aTransferWaitsForANodeThatIsJoining() {
        lose(2);
        nodes.set(2, startNode(2).join(nodes.get(0)));
        done(transfer(2, "r3"));
        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void aTransferNeedsItsTargetAndAMajority() {
        lose(2);
        assertThat(refusal(transfer(0, "r9"))).startsWith("r9 is not a voter; voters are r1");
        assertThat(refusal(transfer(0, "r3"))).isEqualTo("the node of r3 is unreachable");
        assertThat(leads(0)).isTrue();
        done(transfer(0, "r2"));
        assertThat(leads(1)).isTrue();
        done(nodes.get(0).group().stepDown(WITHIN).toCompletableFuture().join());
        nodes.get(0).awaitLeads();
        assertThat(nodes.get(1).done("2")).isEqualTo(sum + 2);
    }
}
