package io.ringfence.internal.replica.metrics;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Submissions;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The observations of one group on one node. A tracer writes its context into the metadata of a
 * command, and reads it on the leader and for the outboxes (ADR 0064). Thread-safe.
 */
public record Traces(ObservationRegistry registry, String group) implements Submissions {
    public static final Traces NONE = new Traces(ObservationRegistry.NOOP, "");

    private static final Logger LOG = LoggerFactory.getLogger(Traces.class);

    @Override
    public <R> CompletionStage<Outcome<R>> observe(
            Object command,
            Metadata metadata,
            Function<Metadata, CompletionStage<Outcome<R>>> send) {
        if (registry.isNoop() || command == null) return send.apply(metadata);
        AtomicReference<Metadata> carrier = new AtomicReference<>(metadata);
        SenderContext<AtomicReference<Metadata>> context =
                new SenderContext<>(
                        (to, key, value) ->
                                carrier.updateAndGet(all -> all.plusIfRoom(key, value)));
        context.setCarrier(carrier);
        String type = ValueText.typeOf(command);
        Observation submit =
                start("ringfence.command.submit", "submit " + type, context, "command", type);
        return send.apply(carrier.get()).whenComplete((outcome, none) -> stop(submit, outcome));
    }

    /** Starts when the leader takes a command. The result is called with the outcome. */
    public Consumer<Outcome<?>> commit(Metadata metadata) {
        if (!continues(metadata)) return outcome -> {};
        Observation commit = start("ringfence.command.commit", "commit", received(metadata));
        return outcome -> stop(commit, outcome);
    }

    /** Log lines of {@code decide} get the trace id. */
    public <T> T decide(Metadata metadata, Object command, Supplier<T> call) {
        if (!continues(metadata) || command == null) return call.get();
        String type = ValueText.typeOf(command);
        Observation decide =
                start(
                        "ringfence.command.decide",
                        "decide " + type,
                        received(metadata),
                        "command",
                        type);
        try {
            return decide.scoped(call);
        } finally {
            decide.stop();
        }
    }

    /**
     * One call of a handler, with a span for each event. The handler's own spans are below that of
     * a sole event.
     */
    public <T> T deliver(String outbox, List<OutboxEvent> events, Callable<T> call)
            throws Exception {
        if (registry.isNoop()) return call.call();
        List<Observation> attempts = new ArrayList<>();
        for (OutboxEvent each : events) {
            if (events.size() > 1 && each.metadata().isEmpty()) continue;
            attempts.add(
                    start(
                                    "ringfence.outbox.attempt",
                                    "deliver " + outbox,
                                    received(each.metadata()),
                                    "outbox",
                                    outbox)
                            .highCardinalityKeyValue("event", each.firstId().toString()));
        }
        Observation.Scope scope =
                events.size() == 1 ? attempts.get(0).openScope() : Observation.Scope.NOOP;
        try (scope) {
            return call.call();
        } catch (Throwable e) {
            attempts.forEach(attempt -> attempt.error(e));
            throw e;
        } finally {
            attempts.forEach(Observation::stop);
        }
    }

    private boolean continues(Metadata metadata) {
        return !metadata.isEmpty() && !registry.isNoop();
    }

    private static ReceiverContext<Metadata> received(Metadata metadata) {
        ReceiverContext<Metadata> context =
                new ReceiverContext<>((from, key) -> from.values().get(key));
        context.setCarrier(metadata);
        return context;
    }

    /** A tracer that fails, for example on a malformed trace id, must not fail the leader. */
    private Observation start(
            String name, String span, Observation.Context context, String... tags) {
        context.addLowCardinalityKeyValues(KeyValues.of(tags).and("group", group));
        try {
            return Observation.createNotStarted(name, () -> context, registry)
                    .contextualName(span)
                    .start();
        } catch (RuntimeException e) {
            LOG.debug("the observation {} could not be started", name, e);
            return Observation.NOOP;
        }
    }

    private static void stop(Observation observation, Outcome<?> outcome) {
        try {
            if (outcome instanceof Outcome.Done<?> done) {
                observation.highCardinalityKeyValue("entry", done.at().toString());
            } else {
                observation.error(new NotDone(outcome));
            }
            observation.stop();
        } catch (RuntimeException e) {
            LOG.debug("an observation could not be stopped", e);
        }
    }
}
