package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Guard;
import io.ringfence.multijvm.harness.history.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * One client's HTTP gateway, which picks a random node for each request.
 *
 * @param stubborn whether it also picks paused nodes, and waits for them
 * @param consistency of its reads
 */
public record HttpGateway(TestCluster cluster, Random random, boolean stubborn, String consistency)
        implements Gateway {
    /** The suffix of a name that stands for two keys, for transactions. */
    static final String PAIR = "/pair";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    public HttpGateway(TestCluster cluster, Random random, boolean stubborn) {
        this(cluster, random, stubborn, "linearizable");
    }

    /** Creates {@code count} gateways, of which the first {@code stubborn} are stubborn. */
    public static List<Gateway> several(TestCluster cluster, int count, int stubborn) {
        return several(cluster, count, stubborn, "linearizable");
    }

    public static List<Gateway> several(
            TestCluster cluster, int count, int stubborn, String consistency) {
        List<Gateway> gateways = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            gateways.add(new HttpGateway(cluster, new Random(i), i < stubborn, consistency));
        }
        return gateways;
    }

    @Override
    public boolean takesPairs() {
        return true;
    }

    @Override
    public Answer<Result> send(String key, Call call) {
        List<Node> nodes = stubborn ? cluster.nodes() : cluster.forClients();
        NodeClient node = nodes.get(random.nextInt(nodes.size())).client().within(TIMEOUT);
        return key.endsWith(PAIR)
                ? new KeyPair(key).send(node, call)
                : asResult(send(node, key, call));
    }

    private Answer<Result> send(NodeClient node, String key, Call call) {
        if (call instanceof Call.Get) {
            return node.get(key, consistency).map(v -> new Result.Found(v.text(), v.version()));
        }
        if (call instanceof Call.Put put) {
            return node.put(key, put.value(), condition(put.guard()))
                    .map(w -> new Result.Stored(w.version()));
        }
        if (call instanceof Call.Delete delete) {
            return node.delete(key, condition(delete.guard()))
                    .map(w -> new Result.Deleted(w.version()));
        }
        throw new IllegalArgumentException("not of a register: " + call);
    }

    private static Condition condition(Guard guard) {
        if (guard.equals(Guard.none())) return Condition.NONE;
        return guard.version() == Guard.ABSENT
                ? Condition.ABSENT
                : Condition.version(guard.version());
    }

    /** A missing key or a failed condition is a result too. */
    private static Answer<Result> asResult(Answer<Result> answer) {
        if (answer.isRejected(404)) return new Answer.Done<>(new Result.Missing());
        if (!answer.isRejected(412)) return answer;
        long current = answer.rejected().problem().path("currentVersion").asLong(Guard.ABSENT);
        return new Answer.Done<>(new Result.Refused(current));
    }
}
