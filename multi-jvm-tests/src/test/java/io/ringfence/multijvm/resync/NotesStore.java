package io.ringfence.multijvm.resync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Nodes that run {@link Notes}. */
final class NotesStore implements FilledStore {
    private static final int BATCH = 20;

    private final TestCluster cluster;
    private final ClusterPlan plan;
    private int requests;

    NotesStore(TestCluster cluster, ClusterPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
    }

    @Override
    public void start(Node node) {
        List<String> jvm = new ArrayList<>(plan.jvm());
        jvm.add("-Dlogback.configurationFile=io/ringfence/app/logback.xml");
        jvm.add("-Dringfence.replica=" + node.replica());
        jvm.add("-Dakka.remote.artery.canonical.hostname=127.0.0.1");
        jvm.add("-Dakka.remote.artery.canonical.port=" + node.port());
        for (int i = 0; i < cluster.nodes().size(); i++) {
            String address = cluster.nodes().get(i).address();
            jvm.add("-Dakka.cluster.seed-nodes." + i + "=akka://ringfence@" + address);
        }
        Path classes = Path.of("target", "test-classes").toAbsolutePath();
        jvm.addAll(List.of("-cp", NodeProcess.jar() + File.pathSeparator + classes));
        String directory = node.dataDirectory().toString();
        String voters = String.join(",", plan.replicas());
        node.start(List.of(Notes.class.getName(), directory, "" + node.httpPort(), voters), jvm);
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
        NodeProcess process = cluster.node("r1").process();
        String name = "request" + ++requests + " ";
        try {
            String line = name + verb + " " + firstKey + " " + count + " " + bytes + "\n";
            process.input().write(line.getBytes(UTF_8));
            process.input().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(process.lastLines(20), e);
        }
        cluster.await(
                "r1 responds", TestCluster.FORMING, () -> response(process, name).isPresent());
        return response(process, name).filter(text -> !text.strip().equals("" + count));
    }

    private static Optional<String> response(NodeProcess process, String name) {
        return process.output().stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()))
                .findFirst();
    }
}
