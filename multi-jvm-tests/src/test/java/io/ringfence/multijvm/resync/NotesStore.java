package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import java.util.List;
import java.util.Optional;

/** Nodes that run {@link Notes}. */
final class NotesStore implements FilledStore {
    private static final int BATCH = 20;

    private final TestCluster cluster;
    private final ClusterPlan plan;

    NotesStore(TestCluster cluster, ClusterPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
    }

    @Override
    public void start(Node node) {
        String voters = String.join(",", plan.replicas());
        cluster.start(
                node.replica(),
                Application.of(Notes.class, n -> List.of(n.dataDirectory(), n.httpPort(), voters)));
    }

    @Override
    public Optional<Refusal> put(int firstKey, int count, int bytes) {
        Optional<String> failure = ask("put", firstKey, count, bytes);
        failure.ifPresent(outcome -> assertThat(outcome).contains("Overloaded"));
        return failure.map(outcome -> new Refusal(outcome.contains("full=true"), outcome));
    }

    @Override
    public void assertHas(int firstKey, int count, int bytes) {
        askAll("get", firstKey, count, bytes);
    }

    @Override
    public void delete(int firstKey, int count) {
        askAll("delete", firstKey, count, 0);
    }

    private void askAll(String verb, int firstKey, int count, int bytes) {
        for (int done = 0; done < count; done += BATCH) {
            assertThat(ask(verb, firstKey + done, Math.min(BATCH, count - done), bytes)).isEmpty();
        }
    }

    /** The first outcome that is not done. */
    private Optional<String> ask(String verb, int firstKey, int count, int bytes) {
        String response = cluster.node("r1").process().ask("request", verb, firstKey, count, bytes);
        return Optional.of(response).filter(text -> !text.strip().equals("" + count));
    }
}
