package io.ringfence.multijvm.machines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;

/** A shop node and its client. A graceful stop first drains the client's requests. */
public final class ShopNode {
    private static final Duration STOP = TestCluster.FORMING;

    private final Node place;
    private ShopRelease release;
    private final ReadWriteLock gateway = new ReentrantReadWriteLock(true);

    ShopNode(Node place) {
        this.place = place;
    }

    public String replica() {
        return place.replica();
    }

    public Node place() {
        return place;
    }

    /**
     * @param settings the configuration file that all nodes share
     */
    void start(ShopRelease release, Path settings) {
        this.release = release;
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.add("-Dconfig.file=" + settings);
        jvm.add("-Dlogback.configurationFile=io/ringfence/app/logback.xml");
        jvm.add("-Dringfence.replica=" + replica());
        jvm.add("-Dakka.remote.artery.canonical.port=" + place.port());
        jvm.addAll(List.of("-cp", release.classPath()));
        String http = Integer.toString(place.httpPort());
        place.start(List.of("shop.Main", place.dataDirectory().toString(), http), jvm);
    }

    boolean runs(ShopRelease wanted) {
        return place.isRunning() && wanted.equals(release);
    }

    /** Waits for the requests in flight and then stops the node, as behind a load balancer. */
    public void stop() {
        gateway.writeLock().lock();
        try {
            place.stop(STOP);
        } finally {
            gateway.writeLock().unlock();
        }
    }

    /** Runs the request; empty while the node is stopping or down. */
    <T> Optional<T> ask(Function<NodeClient, T> request) {
        if (!place.isRunning() || !enter()) return Optional.empty();
        try {
            return Optional.of(request.apply(place.client()));
        } finally {
            gateway.readLock().unlock();
        }
    }

    /** Does not overtake a thread that waits to stop the node. */
    private boolean enter() {
        try {
            return gateway.readLock().tryLock(0, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    static Answer<JsonNode> post(NodeClient client, String path, String body, String... headers) {
        return client.raw("POST", path, body.getBytes(StandardCharsets.UTF_8), headers);
    }
}
