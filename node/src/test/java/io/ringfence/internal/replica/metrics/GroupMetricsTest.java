package io.ringfence.internal.replica.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Failover;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.node.StateGauges;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GroupMetricsTest {
    private static final Payload X = Payload.utf8("x");

    private final MockClock clock = new MockClock();
    private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private final MeterFactory meterFactory = new MeterFactory(clock);
    private final PublishedState published = new PublishedState();
    private final GroupMetrics metrics = metrics(meterFactory, published);

    private double value(String name, String... labels) {
        return registry.get(name).tags(labels).gauge().value();
    }

    private double count(String name, String... labels) {
        return registry.get(name).tags(labels).counter().count();
    }

    @Test
    void withoutARegistryNothingFails() {
        metrics.replica().critical();
        metrics.leader().committed(metrics.leader().now());
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void aRegistryAddedLaterRecordsFromThenOn() {
        metrics.replica().discarded(2);
        meterFactory.addRegistry(registry);
        metrics.replica().discarded(3);
        assertThat(count("ringfence.discarded.entries")).isEqualTo(3);
        assertThat(metrics.replica().discarded()).isEqualTo(5);
    }

    @Test
    void journalWritesAreMeasured() {
        meterFactory.addRegistry(registry);
        long begun = metrics.replica().now();
        clock.add(Duration.ofMillis(7));
        List<Entry> entries = List.of(entry(1), entry(2), entry(3));
        metrics.replica()
                .persisted(
                        List.of(new Event.EntriesAppended(EntryId.ZERO, entries, Index.ZERO)),
                        begun);
        metrics.replica().persisted(List.of(), begun);
        assertThat(registry.get("ringfence.persist.latency").timer().count()).isEqualTo(1);
        assertThat(
                        registry.get("ringfence.persist.latency")
                                .timer()
                                .totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(7);
        assertThat(registry.get("ringfence.batch.entries").summary().totalAmount()).isEqualTo(3);
        assertThat(registry.get("ringfence.batch.size").summary().totalAmount())
                .isEqualTo(entries.stream().mapToInt(Entry::sizeBytes).sum());
    }

    private static Entry entry(long index) {
        return Entry.of(EntryId.of(1, index), 1_000, new Content.Command(X));
    }

    @Test
    void aFencedMessageIsCountedAtItsBoundary() {
        meterFactory.addRegistry(registry);
        ReplicaId r1 = ReplicaId.of("r1");
        Standing by = new Standing(r1, Incarnation.first("i"), Standing.Kind.VOTER);
        LeaderId stale = new LeaderId(ReplicaId.of("r2"), "L1");
        metrics.replica()
                .answered(
                        new Response.Fenced(by, Term.of(5), stale, Boundary.SNAPSHOT, Term.of(4)));
        assertThat(count("ringfence.fenced", "boundary", "snapshot")).isEqualTo(1);
        assertThat(count("ringfence.fenced", "boundary", "apply")).isZero();
        assertThat(metrics.replica().fenced()).isEqualTo(1);
    }

    @Test
    void aRequestIsPendingUntilItsOutcome() {
        meterFactory.addRegistry(registry);
        List<Outcome<Payload>> told = new ArrayList<>();
        ClientRequest request =
                metrics.router()
                        .measured(
                                new ClientRequest(
                                        new Operation.Command(X),
                                        Duration.ofSeconds(3),
                                        told::add));
        assertThat(value("ringfence.requests.pending")).isEqualTo(1);
        clock.add(Duration.ofMillis(20));
        Outcome<Payload> overloaded = new Outcome.Rejected<>(new Rejection.Overloaded(50));
        request.outcome().accept(overloaded);
        assertThat(told).containsExactly(overloaded);
        assertThat(value("ringfence.requests.pending")).isZero();
        assertThat(count("ringfence.rejected", "reason", "overloaded")).isEqualTo(1);
        assertThat(
                        registry.get("ringfence.request.latency")
                                .tags("kind", "command", "outcome", "rejected")
                                .timer()
                                .totalTime(TimeUnit.MILLISECONDS))
                .isEqualTo(20);
    }

    /** Dashboards select by these labels, so renaming an operation must not change them. */
    @Test
    void theKindsOfRequestsKeepTheirLabels() {
        assertThat(Operation.class.getDeclaredClasses())
                .filteredOn(Class::isRecord)
                .extracting(kind -> Labels.of(kind))
                .contains("command", "query", "watch", "open_session", "close_session")
                .contains("acknowledge", "mark", "promote", "step_down", "activate")
                .contains("members", "change_members");
    }

    @Test
    void gaugesReadThePublishedStateOnDemand() {
        meterFactory.addRegistry(registry);
        assertThat(value("ringfence.serving", "state", "not-serving")).isEqualTo(1);
        published.serving(new ServingState.Serving(Term.of(7)));
        assertThat(value("ringfence.serving", "state", "not-serving")).isZero();
        assertThat(value("ringfence.serving", "state", "serving")).isEqualTo(1);
        assertThat(value("ringfence.epoch")).isEqualTo(7);
    }

    @Test
    void theLastFailoverReplacesTheOneBefore() {
        PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        meterFactory.addRegistry(prometheus);
        assertThat(prometheus.scrape()).doesNotContain("failover_phase");
        metrics.leader().failedOver(failover(400));
        metrics.leader().failedOver(failover(250));
        assertThat(prometheus.scrape())
                .contains(
                        "ringfence_failover_phase_seconds{group=\"g\",phase=\"serving\","
                                + "replica=\"r1\"} 0.25",
                        "ringfence_failovers_total{group=\"g\",replica=\"r1\"} 2.0");
    }

    private static Failover failover(long millis) {
        return new Failover(
                "r2", 2, Map.of(Failover.Phase.DETECTED, 0L, Failover.Phase.SERVING, millis), 0);
    }

    @Test
    void theNextActorSystemContinuesTheCounters() {
        meterFactory.addRegistry(registry);
        metrics.replica().critical();
        published.serving(new ServingState.Serving(Term.of(7)));
        meterFactory.close();
        assertThat(registry.find("ringfence.epoch").gauge()).isNull();

        MeterFactory next = new MeterFactory(clock);
        PublishedState fresh = new PublishedState();
        GroupMetrics after = metrics(next, fresh);
        next.addRegistry(registry);
        fresh.serving(new ServingState.Serving(Term.of(9)));
        after.replica().critical();
        assertThat(count("ringfence.critical.reports")).isEqualTo(2);
        assertThat(value("ringfence.epoch")).isEqualTo(9);
        metrics.replica().critical();
        assertThat(count("ringfence.critical.reports")).isEqualTo(2);
    }

    private static GroupMetrics metrics(MeterFactory meters, PublishedState state) {
        MeterFactory own = meters.with("group", "g", "replica", "r1");
        StateGauges.register(own, state);
        return GroupMetrics.of(own, "g");
    }
}
