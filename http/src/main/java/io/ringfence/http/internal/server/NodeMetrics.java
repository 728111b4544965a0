package io.ringfence.http.internal.server;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.http.internal.message.ClientMemory;
import io.ringfence.internal.node.validation.CertificateExpiry;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.machines.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The metrics of a process, for Prometheus: its actor systems, HTTP and the JVM. Thread-safe. */
public final class NodeMetrics implements AutoCloseable {
    private static final Duration[] LATENCIES = {
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(10)
    };

    private final PrometheusMeterRegistry registry;
    private final JvmGcMetrics collections = new JvmGcMetrics();

    /** Caches the timers, because a lookup in the registry builds a meter id for each request. */
    private final Map<String, Timer> requests = new ConcurrentHashMap<>();

    /** Supplies the state of this node's replica. */
    private final AtomicReference<Supplier<Optional<Suite.State>>> state =
            new AtomicReference<>(Optional::empty);

    private volatile LongSupplier steadyMillis = System::currentTimeMillis;

    private NodeMetrics(PrometheusMeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Adds the HTTP metrics to an application's own registry. {@link #close} closes the registry.
     */
    public static NodeMetrics of(PrometheusMeterRegistry registry) {
        return new NodeMetrics(registry);
    }

    /** Measures the JVM from now on. */
    public static NodeMetrics start() {
        NodeMetrics metrics =
                new NodeMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        metrics.collections.bindTo(metrics.registry);
        new ClassLoaderMetrics().bindTo(metrics.registry);
        new JvmInfoMetrics().bindTo(metrics.registry);
        new JvmMemoryMetrics().bindTo(metrics.registry);
        new JvmThreadMetrics().bindTo(metrics.registry);
        new FileDescriptorMetrics().bindTo(metrics.registry);
        new ProcessorMetrics().bindTo(metrics.registry);
        new UptimeMetrics().bindTo(metrics.registry);
        metrics.gauge(
                "ringfence.keys",
                "Keys that the replica on this node has.",
                state -> state.keys().size());
        metrics.gauge("ringfence.leases", "Leases that are held.", metrics::held);
        return metrics;
    }

    private long held(Suite.State state) {
        long now = steadyMillis.getAsLong();
        return state.leases().values().stream().filter(l -> l.expiresAtMillis() > now).count();
    }

    private void gauge(String name, String description, ToLongFunction<Suite.State> count) {
        Gauge.builder(name, () -> state.get().get().map(count::applyAsLong).orElse(0L))
                .description(description)
                .register(registry);
    }

    /** Counts the keys and leases of that replica from now on. */
    public void counts(KeyExpiry ofReplica) {
        steadyMillis = ofReplica::steadyMillis;
        state.set(ofReplica::state);
    }

    /** Measures the disk that holds the directory. */
    public void disk(Path directory) {
        new DiskSpaceMetrics(directory.toFile()).bindTo(registry);
    }

    public void clientMemory(ClientMemory memory) {
        Gauge.builder("ringfence.http.client.memory", memory::bytes)
                .baseUnit("bytes")
                .description("Bodies and unsent responses that the node holds for its clients.")
                .register(registry);
        FunctionCounter.builder("ringfence.http.evictions", memory, ClientMemory::evictions)
                .description("Bodies and responses of slow clients that the node dropped.")
                .register(registry);
    }

    void certificate(CertificateExpiry expiry) {
        Gauge.builder(CertificateExpiry.METRIC, expiry::remainingSeconds)
                .baseUnit("seconds")
                .tag("port", "http")
                .description(CertificateExpiry.DESCRIPTION)
                .register(registry);
    }

    /** For {@link io.ringfence.Ringfence#metrics}. */
    public MeterRegistry registry() {
        return registry;
    }

    /** All metrics, in the Prometheus text format 0.0.4. */
    public String text() {
        return registry.scrape();
    }

    /**
     * Records a response.
     *
     * @param route the path pattern, which keeps the label's cardinality low
     */
    public void answered(String method, String route, int status, Duration took) {
        requests.computeIfAbsent(
                        method + ' ' + status + ' ' + route, name -> timer(method, route, status))
                .record(took);
    }

    private Timer timer(String method, String route, int status) {
        return Timer.builder("ringfence.http.requests")
                .description("Time until the response began.")
                .tags("method", method, "route", route, "status", Integer.toString(status))
                .serviceLevelObjectives(LATENCIES)
                .register(registry);
    }

    @Override
    public void close() {
        collections.close();
        registry.close();
    }
}
