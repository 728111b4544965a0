package io.ringfence.http.internal.status;

import io.ringfence.EffectsStatus;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the health summary says about outboxes and leader tasks. */
final class DeliveryHealth {
    /** Failures degrade the health once they have delayed an event for this long. */
    private static final long DELAYED_MILLIS = 10_000;

    /** A table tries again every second. On an idle group no entry waits, whose age would tell. */
    private static final int TABLE_FAILURES_MAX = 10;

    private DeliveryHealth() {}

    /** Neither a refill nor a brief outage is a failure. */
    static boolean fails(OutboxStatus table) {
        return table.failures() >= TABLE_FAILURES_MAX || cause(table).isPresent();
    }

    /**
     * Whether the outbox has held events of entities for a while, without a handler on that node.
     */
    static boolean isForgotten(OutboxStatus outbox) {
        return !outbox.handled()
                && outbox.failures() == 0
                && outbox.lastError().isPresent()
                && outbox.ageMillis() >= DELAYED_MILLIS;
    }

    /** Only a node that leads has calls and failures. */
    static List<String> blockedOutboxes(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .flatMap(each -> effects(each).stream())
                .flatMap(effects -> effects.outboxes().stream())
                .flatMap(o -> cause(o).map(cause -> o.name() + " (" + cause + ")").stream())
                .toList();
    }

    static Optional<String> cause(OutboxStatus outbox) {
        if (outbox.name().equals(Envelope.HELD)) return outbox.problem();
        if (outbox.stopped().isPresent()) return outbox.stopped().map(DeliveryHealth::stop);
        Optional<OutboxStatus.Call> slow = outbox.call().filter(OutboxStatus.Call::slow);
        if (slow.isPresent()) {
            return Optional.of("a call has not returned for " + seconds(slow.get().ageMillis()));
        }
        boolean failing = outbox.failures() > 0 && outbox.ageMillis() >= DELAYED_MILLIS;
        if (!failing) return Optional.empty();
        String what = outbox.table().isPresent() ? "an entry" : "an event";
        return Optional.of("failing, " + what + " has waited for " + seconds(outbox.ageMillis()));
    }

    private static String stop(String kind) {
        return switch (kind) {
            case "gap" -> "its read model has a gap";
            case "foreign" -> "another group wrote its read model";
            case "restored" -> "its read model was written before the group was restored";
            case "rewound" -> "it was rewound, and its read model has to be emptied";
            case "lost" -> "its sender or its receiver has lost entries";
            default -> kind;
        };
    }

    /** A sentence for each outbox with dead letters, as the leader sees them. */
    static List<String> deadLetters(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.replicaRole() == ReplicaRole.LEADER)
                .flatMap(each -> effects(each).stream())
                .flatMap(effects -> effects.outboxes().stream())
                .filter(outbox -> outbox.deadLetters() > 0)
                .map(
                        o ->
                                "the outbox %s has %s dead letter%s"
                                        .formatted(
                                                o.name(),
                                                o.deadLetters(),
                                                o.deadLetters() == 1 ? "" : "s"))
                .distinct()
                .toList();
    }

    static List<String> overdueTasks(List<ReplicaStatus> replicas) {
        List<String> tasks = new ArrayList<>();
        for (ReplicaStatus each : replicas) {
            for (var task : effects(each).map(EffectsStatus::overdueTasks).orElse(List.of())) {
                tasks.add(
                        "%s on %s (for %s)"
                                .formatted(task.name(), each.replica(), seconds(task.ageMillis())));
            }
        }
        return tasks;
    }

    private static String seconds(long millis) {
        return (millis / 1000) + " s";
    }

    /** The last status of a node that is down says nothing about its threads now. */
    private static Optional<EffectsStatus> effects(ReplicaStatus replica) {
        return replica.effects().filter(any -> replica.reachable());
    }
}
