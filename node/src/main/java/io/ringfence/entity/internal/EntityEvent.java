package io.ringfence.entity.internal;

import io.ringfence.api.EventCodec;
import io.ringfence.protocol.log.Content;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An event of one entity, as the log and the outboxes store it. The last event of a decision
 * carries the result, so a replica applies it without the user's code, and without reading its
 * disk.
 *
 * @param event the JSON of the user's event; empty if the decision has none, or if it is not logged
 * @param value a {@link StoredEntity}. That of a deletion is only for watches, and is the state
 *     after the decision's events, if it has any
 */
public record EntityEvent(String id, byte[] event, Write write, byte[] value) {
    /** What the event does to the stored entity. */
    public enum Write {
        /** A later event of the decision has the result. */
        NONE('N'),
        /** Stores a new state. */
        PUT('P'),
        /** Stores the same state with other timers, or removes the entity if the value is empty. */
        TIMERS('T'),
        DELETE('D');

        private static final List<Write> ALL = List.of(values());

        private final byte[] code;

        Write(char code) {
            this.code = new byte[] {(byte) code};
        }

        private static Write of(byte[] code) {
            for (Write each : ALL) if (Arrays.equals(each.code, code)) return each;
            throw new IllegalArgumentException("the bytes are not an event of an entity");
        }
    }

    public static final EventCodec<EntityEvent> CODEC =
            new EventCodec<>() {
                @Override
                public byte[] encode(EntityEvent e) {
                    return Frames.join(e.write.code, Frames.bytes(e.id), e.event, e.value);
                }

                @Override
                public EntityEvent decode(byte[] bytes) {
                    List<byte[]> parts = Frames.split(bytes, 4);
                    return new EntityEvent(
                            Frames.text(parts.get(1)),
                            parts.get(2),
                            Write.of(parts.get(0)),
                            parts.get(3));
                }
            };

    /** The id of the entity that made a decision. Without events, only an explained one has it. */
    public static Optional<String> deciderOf(Content.Decided decided) {
        if (!decided.events().isEmpty()) {
            return Optional.of(CODEC.decode(decided.events().get(0).toByteArray()).id());
        }
        int slash = decided.commandType().indexOf('/');
        if (slash >= 0) return Optional.of(decided.commandType().substring(slash + 1));
        return decided.effects().fired().map(EntityIds::ownerOf);
    }

    /** For an outbox, and for a deletion: neither needs the state. */
    public EntityEvent withoutValue() {
        return new EntityEvent(id, event, write, Frames.NONE);
    }

    public boolean hasEvent() {
        return event.length > 0;
    }
}
