package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Changes the membership as an operator would, and returns the resulting voters. It retries while
 * there is no leader, or when the outcome is unknown.
 *
 * @param node supplies the node for each attempt
 */
public record MemberRequests(Supplier<NodeClient> node) {
    private static final Duration CHANGE = Duration.ofSeconds(60);
    private static final Duration OUTCOME = CHANGE.multipliedBy(2);
    private static final int NOT_SERVING = 503;

    /** Sends the requests to the leader's node. */
    public static MemberRequests of(TestCluster cluster) {
        return new MemberRequests(
                () -> cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica()).client());
    }

    /** Starts additional replicas, and promotes them in one change. */
    public static List<String> join(TestCluster cluster, String... replicas) {
        start(cluster, replicas);
        MemberRequests members = of(cluster);
        members.change("add", replicas);
        return members.change("promote", replicas);
    }

    /** Starts an additional replica, which replaces a voter. */
    public static List<String> replace(TestCluster cluster, String replica, String with) {
        start(cluster, with);
        return of(cluster).replace(replica, with);
    }

    private static void start(TestCluster cluster, String... replicas) {
        for (String replica : replicas) {
            cluster.add(replica);
            cluster.start(replica);
        }
        for (String replica : replicas) {
            cluster.await(
                    replica + " runs",
                    TestCluster.FORMING,
                    () -> cluster.node(replica).view().isPresent());
        }
    }

    /**
     * @param change {@code add}, {@code promote} or {@code remove}
     */
    public List<String> change(String change, String... replicas) {
        return voters(post(change, replicas(replicas)));
    }

    public List<String> replace(String replica, String with) {
        String both = "{\"replica\":\"%s\",\"with\":\"%s\"}".formatted(replica, with);
        return voters(post("replace", both));
    }

    /** The reason why the group rejects that change. */
    public String refusal(String change, String replica) {
        return post(change, replicas(replica)).rejected().detail();
    }

    private static String replicas(String... replicas) {
        return "{\"replicas\":[\"" + String.join("\",\"", replicas) + "\"]}";
    }

    private Answer<JsonNode> post(String change, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return outcome(() -> node.get().within(CHANGE).raw("POST", "/v1/members/" + change, bytes));
    }

    private static Answer<JsonNode> outcome(Supplier<Answer<JsonNode>> request) {
        List<Answer<JsonNode>> answers = new ArrayList<>();
        Await.until(
                "the outcome of a request for members is known",
                OUTCOME,
                () -> {
                    answers.add(request.get());
                    return isKnown(answers.get(answers.size() - 1));
                },
                answers::toString);
        return answers.get(answers.size() - 1);
    }

    private static boolean isKnown(Answer<JsonNode> answer) {
        return answer.isDone()
                || (answer instanceof Answer.Rejected
                        && !answer.isRejected(NOT_SERVING)
                        && !isEarly(answer));
    }

    /** A node that has just started is not in the cluster yet. */
    private static boolean isEarly(Answer<JsonNode> refused) {
        return refused.rejected().detail().startsWith("there is no replica");
    }

    private static List<String> voters(Answer<JsonNode> members) {
        List<String> voters = new ArrayList<>();
        members.done().required("voters").forEach(voter -> voters.add(voter.textValue()));
        return voters;
    }
}
