package io.ringfence.multijvm.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Attempt;
import io.ringfence.multijvm.harness.load.Tally;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** A node with a low request limit and a slow disk, so that even a slow machine can overload it. */
@Isolated("it measures what the machine can take, and offers a multiple")
@Tag("release")
class OverloadIT {
    private static final String SLOW =
            """
            CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN
              PERFORM pg_sleep(0.1);
              RETURN NULL;
            END $$
            """;
    private static final String SLOW_JOURNAL =
            "CREATE TRIGGER slow BEFORE INSERT ON event_journal EXECUTE FUNCTION slow()";

    /** How many writes the node accepts at a time. It may reject far more. */
    private static final int TAKEN = 2;

    private static final int OUTSTANDING = 100;
    private static final int TIMES = 10;

    /** Includes a margin, because the sender may be late. */
    private static final int PACE = 15;

    private static final int TOO_MANY = 429;
    private static final int READS_MAX = 1_000;

    /** The node needs a third of this heap, and could not retain a thousand rejected values. */
    private static final String HEAP = "-Xmx96m";

    private static final Duration MEASURE = Duration.ofSeconds(5);
    private static final Duration FLOOD = Duration.ofSeconds(8);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.one("overload")
                            .patient()
                            .withJvm(
                                    HEAP,
                                    "-Dringfence.requests=" + 2 * TAKEN,
                                    "-Dringfence.leader.pending-entries=" + TAKEN));

    @Test
    @DisplayName(
            "C3 at ten times its capacity each request has one outcome, counted at both ends, and"
                    + " the node serves afterwards")
    void eachRequestHasOneOutcome(TestCluster cluster) {
        Node node = cluster.node("r1");
        NodeClient client = node.client();
        Login.to(node).run(SLOW, SLOW_JOURNAL);
        Tally calm = new Flood(client, "calm", TAKEN).run(1_000_000, MEASURE);
        assertThat(calm.errors()).isEmpty();
        double capacity = begunPerSecond(calm);

        Tally flood = new Flood(client, "flood", OUTSTANDING).run((int) (PACE * capacity), FLOOD);
        long ended = System.nanoTime();
        client.put("after", "x").done();
        long recovered = (System.nanoTime() - ended) / 1_000_000;

        double offered = begunPerSecond(flood);
        long refused =
                flood.attempts().stream().filter(a -> a.answer().isRejected(TOO_MANY)).count();
        Report.line(
                "it takes %.0f/s; offered %.0f/s: %s, of them 429: %d; served again after"
                        + " %d ms",
                capacity, offered, flood, refused, recovered);
        Report.line("offered %.1f times its capacity (target %d)", offered / capacity, TIMES);
        assertThat(refused).isPositive();
        assertThat(flood.acknowledged()).isNotEmpty();
        // Compare each client's outcome with the replica's state.
        flood.verify(client.listAll("flood/"), key -> value(client, key));
        calm.verify(client.listAll("calm/"), key -> value(client, key));
        assertThat(node.process().errorOutput()).noneMatch(line -> line.contains("OutOfMemory"));
    }

    /** The rate of requests sent, whether or not they got a response. */
    private static double begunPerSecond(Tally tally) {
        LongSummaryStatistics sent =
                tally.attempts().stream().mapToLong(Attempt::sentNanos).summaryStatistics();
        return (sent.getCount() - 1) * 1e9 / (sent.getMax() - sent.getMin());
    }

    /** Retries, because sixteen concurrent readers may also exceed these limits. */
    private static String value(NodeClient client, String key) {
        Answer<Value> answer = client.get(key);
        for (int again = 0; again < READS_MAX && answer.isRejected(TOO_MANY); again++) {
            answer = client.get(key);
        }
        return answer.done().text();
    }
}
