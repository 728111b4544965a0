package io.ringfence.multijvm.primitives;

import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Signal;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A JVM that competes for a lease, and writes to the guarded resource while it holds it. */
final class Worker implements AutoCloseable {
    private static final String MAIN = "io.ringfence.sample.LeaseWorker";

    private final String name;
    private final NodeProcess process;

    private Worker(String name, NodeProcess process) {
        this.name = name;
        this.process = process;
    }

    /**
     * @param name the holder's name
     * @param resourcePort the port of the guarded resource
     */
    static Worker start(TestCluster cluster, String lease, String name, int resourcePort) {
        // Marks the command line, so that the cluster's cleanup finds the process.
        String home = "-Dringfence.home=" + cluster.directory() + "/" + name;
        String tests = Path.of("target", "test-classes").toAbsolutePath().toString();
        String classPath = NodeProcess.jar() + System.getProperty("path.separator") + tests;
        List<String> words = new ArrayList<>(SharedClasses.options());
        words.addAll(List.of(home, "-cp", classPath, MAIN));
        words.addAll(List.of(lease, name, Integer.toString(resourcePort)));
        cluster.nodes().forEach(node -> words.add(Integer.toString(node.httpPort())));
        return new Worker(name, NodeProcess.launch(words, cluster.directory(), name));
    }

    String name() {
        return name;
    }

    void pause() {
        process.send(Signal.STOP);
    }

    void resume() {
        process.send(Signal.CONT);
    }

    @Override
    public void close() {
        process.kill();
    }
}
