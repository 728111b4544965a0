package io.ringfence.internal.replica.table;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.KeptOutcome;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A decision of one entity, copied out of the log or the feed.
 *
 * @param command its type; empty for a timer, or if the leader did not log it
 * @param events the user's JSON; empty if there were events, which the leader did not log
 * @param state present if the decision changed the state: the stored bytes, or none for a deletion.
 *     A splice is folded only if its state is needed
 */
record LoggedDecision(
        EntryId entry,
        long stampMillis,
        String key,
        Optional<String> command,
        Optional<String> timer,
        Map<String, String> metadata,
        Optional<List<byte[]>> events,
        KeptOutcome outcome,
        Optional<Supplier<byte[]>> state) {
    /** Finds the state after a splice. */
    interface Splices {
        byte[] stateAfter(Progress entry, String id, Splice splice);
    }

    /** Empty unless the entry is a decision of an entity whose id has that prefix. */
    static Optional<LoggedDecision> of(Entry entry, String prefix, Splices splices) {
        return decider(entry, prefix)
                .map(
                        id ->
                                of(
                                        entry,
                                        (Content.Decided) entry.content(),
                                        EntityIds.key(id),
                                        splices));
    }

    static boolean isIn(Entry entry, String prefix) {
        return decider(entry, prefix).isPresent();
    }

    private static Optional<String> decider(Entry entry, String prefix) {
        if (!(entry.content() instanceof Content.Decided decided)) return Optional.empty();
        // A held message is decided later, by an entry of its own.
        if (Envelope.heldFor(decided.metadata()).isPresent()) return Optional.empty();
        if (decided.events().size() == 1
                && EntityEvent.CODEC
                        .decode(decided.events().get(0).toByteArray())
                        .isUpkeep(decided)) {
            return Optional.empty();
        }
        return EntityEvent.deciderOf(decided).filter(id -> id.startsWith(prefix));
    }

    private static LoggedDecision of(
            Entry entry, Content.Decided decided, String key, Splices splices) {
        List<byte[]> events = new ArrayList<>();
        Optional<Supplier<byte[]>> state = Optional.empty();
        boolean applied = false;
        for (Payload stored : decided.events()) {
            EntityEvent event = EntityEvent.CODEC.decode(stored.toByteArray());
            if (event.hasEvent()) events.add(event.event());
            if (event.write() == EntityEvent.Write.PUT) {
                byte[] whole = StoredEntity.of(event.value()).state();
                state = Optional.of(() -> whole);
            } else if (event.write() == EntityEvent.Write.SPLICE) {
                Progress at = Progress.at(entry.id(), entry.stampMillis());
                state =
                        Optional.of(
                                () ->
                                        splices.stateAfter(
                                                at, event.id(), new Splice(event.value())));
            } else if (event.write() == EntityEvent.Write.DELETE) {
                state = Optional.of(() -> Frames.NONE);
            }
            applied = state.isPresent() && event.value().length > 0;
        }
        String type = decided.commandType().split("/", 2)[0];
        boolean unlogged = applied && events.isEmpty() && type.isEmpty();
        return new LoggedDecision(
                entry.id(),
                entry.stampMillis(),
                key,
                Optional.of(type).filter(name -> !name.isEmpty()),
                decided.effects().fired().map(EntityIds::nameOf),
                decided.metadata().values(),
                unlogged ? Optional.empty() : Optional.of(events),
                KeptOutcome.of(decided, !events.isEmpty()),
                state);
    }
}
