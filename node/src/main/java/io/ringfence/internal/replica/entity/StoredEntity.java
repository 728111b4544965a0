package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EventCount;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a replica stores of one entity.
 *
 * @param state its {@link RevisedJson}; empty before the first event
 * @param timers the names of its waiting timers, each with its time or {@link #IN_HEAP}, so that
 *     they can be cancelled without a further read
 * @param sequence how many events it has had since data format 6. A deletion may leave it (ADR
 *     0092)
 */
public record StoredEntity(byte[] state, SortedMap<String, Long> timers, long sequence) {
    /**
     * In place of the time of a timer from before data format 5, which is not stored with the
     * entities.
     */
    public static final long IN_HEAP = -1;

    /** Precedes the time of a timer. No name starts with it, because it does not occur in UTF-8. */
    private static final byte TIMED = (byte) 0xff;

    private static final int TIME_BYTES = 1 + Long.BYTES;
    private static final int DIGEST_BYTES = 8;
    private static final StoredEntity ABSENT =
            new StoredEntity(Frames.NONE, Collections.emptySortedMap());

    public StoredEntity(byte[] state, SortedMap<String, Long> timers) {
        this(state, timers, 0);
    }

    /** Decodes a value of the map, which is null or empty if the entity does not exist. */
    public static StoredEntity of(byte[] value) {
        if (value == null || value.length == 0) return ABSENT;
        List<byte[]> parts = Frames.split(value, 1);
        boolean counts = parts.size() > 1 && EventCount.isPart(parts.get(1));
        int first = counts ? 2 : 1;
        SortedMap<String, Long> timers = parts.size() == first ? ABSENT.timers : new TreeMap<>();
        for (int i = first; i < parts.size(); i++) {
            byte[] part = parts.get(i);
            boolean timed = part.length > 0 && part[0] == TIMED;
            timers.put(
                    Frames.text(timed ? Arrays.copyOfRange(part, TIME_BYTES, part.length) : part),
                    timed ? ByteBuffer.wrap(part).getLong(1) : IN_HEAP);
        }
        return new StoredEntity(parts.get(0), timers, counts ? EventCount.of(parts.get(1)) : 0);
    }

    /** The entity with that id. Its state may be shared, so do not change the array. */
    static StoredEntity of(EntityMap entities, String id) {
        return of(entities, id, entities.find(id));
    }

    static StoredEntity of(EntityMap entities, String id, EntityMap.Found found) {
        if (found.splice() == null) return of(found.value());
        StoredEntity rest = of(found.splice().timers());
        return new StoredEntity(entities.state(id, found.splice()), rest.timers, rest.sequence);
    }

    /** The value with only that count. */
    static byte[] left(long sequence) {
        return new StoredEntity(Frames.NONE, ABSENT.timers, sequence).value();
    }

    /** Folds no splice. */
    static SortedMap<String, Long> timersOf(EntityMap.Found found) {
        return of(found.splice() == null ? found.value() : found.splice().timers()).timers();
    }

    /** Identifies the stored state, so that a repair can require it. */
    public String digest() {
        return digest(state);
    }

    static String digest(byte[] bytes) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /** 0 without a state. */
    int revision() {
        return state.length == 0 ? 0 : RevisedJson.of(state).revision();
    }

    /** What a deletion has left is no entity. */
    public boolean exists() {
        return state.length > 0 || !timers.isEmpty();
    }

    /** Empty if there is nothing to store. */
    byte[] value() {
        if (!exists() && sequence == 0) return Frames.NONE;
        int next = sequence == 0 ? 1 : 2;
        byte[][] parts = new byte[next + timers.size()][];
        parts[0] = state;
        if (sequence > 0) parts[1] = EventCount.part(sequence);
        for (Map.Entry<String, Long> timer : timers.entrySet()) {
            byte[] name = Frames.bytes(timer.getKey());
            parts[next++] =
                    timer.getValue() == IN_HEAP
                            ? name
                            : ByteBuffer.allocate(TIME_BYTES + name.length)
                                    .put(TIMED)
                                    .putLong(timer.getValue())
                                    .put(name)
                                    .array();
        }
        return Frames.join(parts);
    }
}
