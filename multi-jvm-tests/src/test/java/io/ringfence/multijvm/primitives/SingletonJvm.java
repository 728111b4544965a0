package io.ringfence.multijvm.primitives;

import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ServiceJvm;
import io.ringfence.multijvm.harness.TestCluster;
import java.util.List;

/** A JVM without a replica, in the cluster of a group, whose singleton needs a lease there. */
final class SingletonJvm implements AutoCloseable {
    private static final String MAIN = "io.ringfence.sample.SingletonService";

    private final int port;
    private final NodeProcess process;

    private SingletonJvm(int port, NodeProcess process) {
        this.port = port;
        this.process = process;
    }

    /**
     * @param resourcePort the port of the guarded resource
     */
    static SingletonJvm start(TestCluster cluster, String name, int resourcePort) {
        int port = Ports.free();
        List<String> ports = List.of(Integer.toString(resourcePort), Integer.toString(port));
        return new SingletonJvm(port, ServiceJvm.launch(cluster, MAIN, name, ports));
    }

    /** The holder name that the guarded resource sees. */
    String holder() {
        return Integer.toString(port);
    }

    @Override
    public void close() {
        process.kill();
    }
}
