package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Reads of each consistency, on three nodes in this JVM with read leases. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadsTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config LEASE = ConfigFactory.parseString("ringfence.read-lease = 2 s");

    private static final List<TestNode> NODES = new ArrayList<>();

    @BeforeAll
    static void start() {
        for (int i = 0; i < 3; i++) {
            Counter machine = new Counter(i == 0);
            NODES.add(TestNode.start(VOTERS[i], Disk.empty(), machine, LEASE, VOTERS));
        }
        NODES.forEach(node -> node.join(NODES.get(0)));
        assertThat(NODES.get(0).done("1")).isEqualTo(1);
        NODES.forEach(node -> node.awaitMembersUp(3));
    }

    @AfterAll
    static void stop() {
        TestNode.closeAll(NODES);
    }

    private static CompletableFuture<Outcome<Long>> ask(
            TestNode node, Consistency consistency, Duration within) {
        return node.group().query("get", consistency, within).toCompletableFuture();
    }

    private static Outcome.Done<Long> read(TestNode node, Consistency consistency) {
        Outcome<Long> outcome = ask(node, consistency, TestNode.TIMEOUT).join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return (Outcome.Done<Long>) outcome;
    }

    private static EntryId written(TestNode node) {
        Outcome<Long> outcome = node.submit("1");
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<Long>) outcome).at();
    }

    @Test
    @Order(1)
    @DisplayName("C6 a client that read or wrote an entry finds it at any node")
    void anEntryIsSeenAtAnyNode() {
        for (int i = 0; i < 30; i++) {
            EntryId entry = written(NODES.get(i % 3));
            Outcome.Done<Long> read = read(NODES.get((i + 1) % 3), Consistency.atLeast(entry));
            assertThat(read.at().index().value()).isGreaterThanOrEqualTo(entry.index().value());
            assertThat(read.result()).isEqualTo(i + 2);
        }
    }

    @Test
    @Order(2)
    void aLeaseReadAtAnyNodeSeesAllCompletedWrites() {
        for (TestNode node : NODES) {
            EntryId entry = written(NODES.get(0));
            Outcome.Done<Long> read = read(node, Consistency.LEASE);
            assertThat(read.at()).isGreaterThanOrEqualTo(entry);
            assertThat(read.ageMillis()).isZero();
        }
    }

    @Test
    @Order(2)
    @DisplayName("C6 an entry of another history is a clear error")
    void anEntryOfAnotherHistoryIsAnError() {
        EntryId entry = written(NODES.get(0));
        EntryId other = EntryId.of(entry.epoch().value() + 1, entry.index().value());
        read(NODES.get(1), Consistency.atLeast(entry));
        for (Consistency wanted :
                List.of(Consistency.atLeast(1_000_000), Consistency.atLeast(other))) {
            Outcome<Long> outcome = ask(NODES.get(1), wanted, TestNode.TIMEOUT).join();
            assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
            Rejection why = ((Outcome.Rejected<Long>) outcome).rejection();
            assertThat(why).isInstanceOf(Rejection.BadRequest.class);
            assertThat(why.toString()).contains("from another history");
        }
    }

    @Test
    @Order(3)
    @DisplayName("C6 without a leader a replica serves local reads, whose age grows")
    void anIsolatedReplicaServesLocalReads() {
        EntryId entry = written(NODES.get(0));
        read(NODES.get(2), Consistency.atLeast(entry));
        TestNode.closeAll(NODES.subList(0, 2));
        Duration alone = Duration.ofSeconds(1);
        NODES.get(2)
                .await(
                        () -> {
                            Outcome.Done<Long> read = read(NODES.get(2), Consistency.LOCAL);
                            assertThat(read.at()).isGreaterThanOrEqualTo(entry);
                            assertThat(read.ageMillis()).isGreaterThan(alone.toMillis());
                        });
        Consistency next = Consistency.atLeast(entry.index().value() + 1_000);
        Outcome<Long> outcome = ask(NODES.get(2), next, alone).join();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        assertThat(((Outcome.Rejected<Long>) outcome).rejection())
                .isInstanceOf(Rejection.NotServing.class);
    }
}
