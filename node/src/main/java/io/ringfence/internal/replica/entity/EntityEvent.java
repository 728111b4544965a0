package io.ringfence.internal.replica.entity;

import io.ringfence.api.EventCodec;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EventCount;
import io.ringfence.internal.replica.entity.store.SideChanges;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.protocol.internal.log.Content;
import java.util.List;
import java.util.Optional;

/**
 * An event of one entity, as the log and the outboxes store it. The last event of a decision
 * carries the result, so a replica applies it without the user's code, and without reading its
 * disk.
 *
 * @param event the JSON of the user's event; empty if the decision has none, or if it is not logged
 * @param value a {@link StoredEntity}, or a {@link Splice} that results in one. That of a deletion
 *     is only for watches, and is the state after the decision's events, if it has any
 * @param sequence the number of the user's event among those of its entity, from 1 on; 0 without
 *     such an event, and before data format 6. A deletion that leaves the count always has it
 * @param leavesCount whether this deletion leaves a value with only the count
 */
public record EntityEvent(
        String id,
        byte[] event,
        Write write,
        byte[] value,
        SideChanges side,
        long sequence,
        boolean leavesCount) {
    private static final int PARTS_MIN = 4;

    /** In place of the code of {@link Write#DELETE}. */
    private static final byte LEAVES_COUNT = 'd';

    public EntityEvent(String id, byte[] event, Write write, byte[] value, SideChanges side) {
        this(id, event, write, value, side, 0, false);
    }

    public EntityEvent(String id, byte[] event, Write write, byte[] value) {
        this(id, event, write, value, SideChanges.NONE);
    }

    /** What the event does to the stored entity. */
    public enum Write {
        /** A later event of the decision has the result, or only an idempotency key is stored. */
        NONE('N'),
        /** Stores a new state. */
        PUT('P'),
        /** Stores the same state with other timers, or removes the entity if the value is empty. */
        TIMERS('T'),
        DELETE('D'),
        /** Like {@link #PUT}, with a splice. */
        SPLICE('p'),
        /** Like {@link #TIMERS}, with a splice. */
        SPLICE_TIMERS('t');

        private static final List<Write> ALL = List.of(values());

        private final byte[] code;

        Write(char code) {
            this.code = new byte[] {(byte) code};
        }

        public boolean isSplice() {
            return this == SPLICE || this == SPLICE_TIMERS;
        }

        private static Write of(byte[] code) {
            byte first = code.length == 0 ? 0 : code[0];
            for (Write each : ALL) if (each.code[0] == first) return each;
            if (first == LEAVES_COUNT) return DELETE;
            throw new IllegalArgumentException("the bytes are not an event of an entity");
        }
    }

    public static final EventCodec<EntityEvent> CODEC =
            new EventCodec<>() {
                @Override
                public byte[] encode(EntityEvent e) {
                    byte[] id = Frames.bytes(e.id);
                    return e.side.isEmpty()
                            ? Frames.join(e.code(), id, e.event, e.value)
                            : Frames.join(e.code(), id, e.event, e.value, e.side.encode());
                }

                @Override
                public EntityEvent decode(byte[] bytes) {
                    List<byte[]> parts = Frames.split(bytes, PARTS_MIN);
                    String id = Frames.text(parts.get(1));
                    return new EntityEvent(
                            id,
                            parts.get(2),
                            Write.of(parts.get(0)),
                            parts.get(3),
                            parts.size() == PARTS_MIN
                                    ? SideChanges.NONE
                                    : SideChanges.decode(id, parts.get(PARTS_MIN)),
                            EventCount.of(parts.get(0)),
                            parts.get(0)[0] == LEAVES_COUNT);
                }
            };

    /** The code of the write, followed by the sequence number. */
    private byte[] code() {
        if (sequence == 0) return write.code;
        return EventCount.after(leavesCount ? LEAVES_COUNT : write.code[0], sequence);
    }

    /** The id of the entity that made a decision. Without events, only an explained one has it. */
    public static Optional<String> deciderOf(Content.Decided decided) {
        if (!decided.events().isEmpty()) {
            return Optional.of(CODEC.decode(decided.events().get(0).toByteArray()).id());
        }
        int slash = decided.commandType().indexOf('/');
        if (slash >= 0) return Optional.of(decided.commandType().substring(slash + 1));
        return decided.effects().fired().map(EntityIds::ownerOf);
    }

    /**
     * Whether an entry with this first event is no decision of its entity, and is in no history.
     */
    public boolean isUpkeep(Content.Decided decided) {
        boolean erasesKeys =
                write == Write.NONE
                        && side.remembered().filter(IdempotencyRecord::isMark).isPresent();
        return decided.effects().isEmpty() && (side.postpones() || erasesKeys);
    }

    EntityMap applyTo(EntityMap entities) {
        if (write.isSplice()) return entities.spliced(id, new Splice(value), side);
        if (leavesCount) return entities.with(id, StoredEntity.left(sequence), side);
        if (write == Write.NONE) {
            return side.remembered().map(added -> entities.withOnly(id, added)).orElse(entities);
        }
        return entities.with(id, write == Write.DELETE ? null : value, side);
    }

    EntityEvent with(IdempotencyRecord added) {
        return new EntityEvent(id, event, write, value, side.with(added), sequence, leavesCount);
    }

    /** The size of the resulting value. */
    int valueBytes() {
        return write.isSplice() ? new Splice(value).valueBytes() : value.length;
    }

    /** What the count of events takes of {@link #valueBytes}. */
    int countBytes() {
        return EventCount.bytesIn(write.isSplice() ? new Splice(value).timers() : value);
    }

    /** Whether the entity has neither a state nor a timer afterwards. */
    boolean removes() {
        if (write != Write.TIMERS) return write == Write.DELETE || value.length == 0;
        return value.length == 0 || EventCount.isAllOf(value);
    }

    /** A deletion does not need the state. */
    EntityEvent withoutFinalState() {
        if (write != Write.DELETE) return this;
        return new EntityEvent(id, event, write, Frames.NONE, side, sequence, leavesCount);
    }

    /** What an outbox needs. */
    EntityEvent bare() {
        Write whole = write == Write.SPLICE ? Write.PUT : write;
        return new EntityEvent(id, event, whole, Frames.NONE, SideChanges.NONE, sequence, false);
    }

    public boolean hasEvent() {
        return event.length > 0;
    }
}
