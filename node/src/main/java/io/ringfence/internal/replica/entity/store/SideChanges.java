package io.ringfence.internal.replica.entity.store;

import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * What a write does besides storing its entity. The leader logs it, because a replica applies a
 * write without reading the previous value.
 *
 * @param freedBytes by how much the entity has shrunk, so that the disk gets its space back; 0 if
 *     that is little
 * @param fires whether the first removed timer was due, and the earliest of all stored timers. One
 *     that fires before earlier ones is only removed
 * @param removed stored timers. Their failures are not recorded
 * @param added stored timers, which follow the removals
 * @param remembered the record of the command's idempotency key, or the mark of an erasure
 */
public record SideChanges(
        int freedBytes,
        boolean fires,
        List<ScheduledTimer> removed,
        List<ScheduledTimer> added,
        Optional<IdempotencyRecord> remembered) {
    public static final SideChanges NONE = new SideChanges(0, false, List.of(), List.of());

    /** The first byte of a timer's frame. A postponed one has its failures after its time. */
    private static final byte REMOVED = 'R';

    private static final byte FIRED = 'F';
    private static final byte ADDED = 'A';
    private static final byte POSTPONED = 'P';

    /** The first byte of a record's frame, which is the last. The length of the hash follows. */
    private static final byte REMEMBERED = 'K';

    public SideChanges(
            int freedBytes,
            boolean fires,
            List<ScheduledTimer> removed,
            List<ScheduledTimer> added) {
        this(freedBytes, fires, removed, added, Optional.empty());
    }

    public SideChanges with(IdempotencyRecord one) {
        return new SideChanges(freedBytes, fires, removed, added, Optional.of(one));
    }

    /**
     * The freed bytes, and a frame for each timer, which is no larger than that timer in its
     * entity.
     */
    public byte[] encode() {
        List<byte[]> parts = new ArrayList<>();
        parts.add(ByteBuffer.allocate(Integer.BYTES).putInt(freedBytes).array());
        for (ScheduledTimer each : removed) {
            parts.add(encode(fires && parts.size() == 1 ? FIRED : REMOVED, each));
        }
        for (ScheduledTimer each : added) {
            parts.add(encode(each.failures() > 0 ? POSTPONED : ADDED, each));
        }
        remembered.ifPresent(one -> parts.add(encode(one)));
        return Frames.join(parts.toArray(byte[][]::new));
    }

    private static byte[] encode(IdempotencyRecord one) {
        byte[] hash = Frames.bytes(one.hash());
        return ByteBuffer.allocate(2 + hash.length + one.value().length)
                .put(REMEMBERED)
                .put((byte) hash.length)
                .put(hash)
                .put(one.value())
                .array();
    }

    private static IdempotencyRecord decodeRecord(byte[] part) {
        int valueAt = 2 + Byte.toUnsignedInt(part[1]);
        return new IdempotencyRecord(
                Frames.text(Arrays.copyOfRange(part, 2, valueAt)),
                Arrays.copyOfRange(part, valueAt, part.length));
    }

    private static byte[] encode(byte kind, ScheduledTimer timer) {
        byte[] name = Frames.bytes(EntityIds.nameOf(timer.key()));
        ByteBuffer bytes =
                ByteBuffer.allocate(
                                1
                                        + Long.BYTES
                                        + (kind == POSTPONED ? Integer.BYTES : 0)
                                        + name.length)
                        .put(kind)
                        .putLong(timer.atMillis());
        if (kind == POSTPONED) bytes.putInt(timer.failures());
        return bytes.put(name).array();
    }

    /** Of the entity with that id. */
    public static SideChanges decode(String id, byte[] bytes) {
        List<byte[]> parts = Frames.split(bytes, 1);
        List<ScheduledTimer> removed = new ArrayList<>();
        List<ScheduledTimer> added = new ArrayList<>();
        Optional<IdempotencyRecord> remembered = Optional.empty();
        for (byte[] part : parts.subList(1, parts.size())) {
            if (part[0] == REMEMBERED) {
                remembered = Optional.of(decodeRecord(part));
                continue;
            }
            ByteBuffer in = ByteBuffer.wrap(part);
            byte kind = in.get();
            long atMillis = in.getLong();
            int failures = kind == POSTPONED ? in.getInt() : 0;
            String name = Frames.text(Arrays.copyOfRange(part, in.position(), part.length));
            (kind == REMOVED || kind == FIRED ? removed : added)
                    .add(new ScheduledTimer(EntityIds.timer(id, name), atMillis, failures));
        }
        boolean fires = parts.size() > 1 && parts.get(1)[0] == FIRED;
        return new SideChanges(
                ByteBuffer.wrap(parts.get(0)).getInt(), fires, removed, added, remembered);
    }

    /** Whether a timer has failed, and is stored again for later. */
    public boolean postpones() {
        return added.size() == 1 && added.get(0).failures() > 0;
    }

    public boolean hasTimers() {
        return !removed.isEmpty() || !added.isEmpty();
    }

    public boolean isEmpty() {
        return freedBytes == 0 && !hasTimers() && remembered.isEmpty();
    }
}
