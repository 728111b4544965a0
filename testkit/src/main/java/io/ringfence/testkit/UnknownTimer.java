package io.ringfence.testkit;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tries a timer that only a later release would schedule on the entities of a partition (ADR 0081).
 * It judges the result, so a kind may compute its names, or go by the deadlines in its state.
 */
record UnknownTimer(MachineRun<EntityMap, ?, EntityEvent, ?> partition) {
    private static final String NAME = "a timer of a later release";

    Optional<String> firstMistake() {
        Map<String, Instant> timers = partition.timers();
        Set<String> ids = new TreeSet<>();
        partition.events().forEach(event -> ids.add(event.id()));
        // An entity that goes by its deadlines has a reason to act while its own timer is due.
        timers.forEach(
                (key, at) -> {
                    if (!at.isAfter(partition.now())) ids.remove(EntityIds.ownerOf(key));
                });
        for (String id : ids) {
            if (partition.state().get(id) == null) continue;
            Optional<String> action = decision(id).flatMap(made -> action(id, made));
            if (action.isEmpty()) continue;
            return Optional.of(
                    "the entity %s %s when onTimer gets the name \"%s\""
                            .formatted(id, action.get(), NAME));
        }
        return Optional.empty();
    }

    private Optional<EncodedDecision<EntityMap>> decision(String id) {
        try {
            return Optional.of(partition.tryTimer(EntityIds.timer(id, NAME), partition.now()));
        } catch (Exception | Error e) {
            // A leader postpones the timer, which keeps it for the later release.
            return Optional.empty();
        }
    }

    private Optional<String> action(String id, EncodedDecision<EntityMap> made) {
        byte[] value = made.after().get(id);
        EntryEffects effects = made.effects();
        if (value == null) return Optional.of("deletes itself");
        StoredEntity before = StoredEntity.of(partition.state().get(id));
        StoredEntity after = StoredEntity.of(value);
        if (!Arrays.equals(before.state(), after.state())) {
            return Optional.of("changes its state");
        }
        if (!effects.sent().isEmpty()) return Optional.of("sends a message");
        if (!effects.outboxes().isEmpty()) return Optional.of("publishes an event");
        if (!after.timers().keySet().containsAll(before.timers().keySet())) {
            return Optional.of("cancels a timer");
        }
        for (Map.Entry<String, Long> each : after.timers().entrySet()) {
            boolean same = each.getValue().equals(before.timers().get(each.getKey()));
            if (!same && !each.getKey().equals(NAME)) {
                return Optional.of("schedules another timer");
            }
        }
        return Optional.empty();
    }
}
