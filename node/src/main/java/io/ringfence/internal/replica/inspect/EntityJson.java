package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.store.SideChanges;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the entity and the user's values in what a group of entities stores. */
record EntityJson(EntityMachine machine) {
    /** The user's value in an event or a reply of the adapter. */
    Object unwrapped(Object value) {
        if (value instanceof EntityEvent e) return machine.kinds().ofId(e.id()).event(e.event());
        if (value instanceof EntityReply.Unchanged both) return unwrapped(both.state());
        if (value instanceof EntityReply.State s) {
            return Map.of("state", machine.kinds().ofId(s.id()).received(s));
        }
        return value instanceof EntityReply.Reply reply ? reply.value() : value;
    }

    /** Only the events that contain one of the user's. */
    List<Payload> usersEvents(List<Payload> events) {
        return events.stream().filter(each -> event(each).hasEvent()).toList();
    }

    /** Adds the entity that has decided, and whether it has deleted itself. */
    void addOwner(ObjectNode json, Content.Decided decided) {
        owner(decided).ifPresent(id -> json.put("entity", id));
        if (decided.events().stream().anyMatch(e -> event(e).write() == EntityEvent.Write.DELETE)) {
            json.put("deleted", true);
        }
    }

    /** The effects of an entry, as if its stored timers were among them. */
    EntryEffects effects(Content.Decided decided) {
        EntryEffects own = decided.effects();
        if (decided.events().isEmpty()) return own;
        SideChanges side = event(decided.events().get(decided.events().size() - 1)).side();
        Set<String> cancelled = new LinkedHashSet<>(own.cancelled());
        side.removed().forEach(timer -> cancelled.add(timer.key()));
        own.fired().ifPresent(cancelled::remove);
        side.added().forEach(timer -> cancelled.remove(timer.key()));
        return new EntryEffects(
                own.fired(),
                own.acknowledged(),
                List.copyOf(cancelled),
                side.added().isEmpty() ? own.scheduled() : side.added(),
                own.outboxes(),
                own.origin(),
                own.sent(),
                own.cancelledOwner());
    }

    boolean isOf(String id, Entry entry) {
        return entry.content() instanceof Content.Decided decided
                && owner(decided).filter(id::equals).isPresent();
    }

    /** Empty for an entry that changes nothing, if its leader's inspector was off. */
    private Optional<String> owner(Content.Decided decided) {
        EntryEffects effects = decided.effects();
        return EntityEvent.deciderOf(decided)
                .or(
                        () ->
                                effects.scheduled().stream()
                                        .findFirst()
                                        .map(timer -> EntityIds.ownerOf(timer.key())))
                .or(() -> heldFor(effects));
    }

    private Optional<String> heldFor(EntryEffects effects) {
        return effects.sent().stream()
                .filter(sent -> sent.outbox().equals(Envelope.HELD))
                .findFirst()
                .flatMap(sent -> idOf(sent.outbox(), sent.command()));
    }

    /** The entity that has published an event, or that a message is for. */
    Optional<String> idOf(String outbox, Payload stored) {
        if (!Envelope.holdsCommands(outbox)) return Optional.of(event(stored).id());
        try {
            byte[] bytes = stored.toByteArray();
            return machine.addressee(bytes)
                    .or(() -> Optional.of(machine.key(machine.codec().decodeCommand(bytes))));
        } catch (RuntimeException e) {
            // The list of its outbox shows such a message with its bytes and the reason.
            return Optional.empty();
        }
    }

    private EntityEvent event(Payload stored) {
        return machine.events().decode(stored.toByteArray());
    }
}
