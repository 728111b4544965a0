package io.ringfence.internal.replica.entity;

import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.store.EntityMap;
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
 */
public record StoredEntity(byte[] state, SortedMap<String, Long> timers) {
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

    /** Decodes a value of the map, which is null or empty if the entity does not exist. */
    public static StoredEntity of(byte[] value) {
        if (value == null || value.length == 0) return ABSENT;
        List<byte[]> parts = Frames.split(value, 1);
        SortedMap<String, Long> timers = parts.size() == 1 ? ABSENT.timers : new TreeMap<>();
        for (int i = 1; i < parts.size(); i++) {
            byte[] part = parts.get(i);
            boolean timed = part.length > 0 && part[0] == TIMED;
            timers.put(
                    Frames.text(timed ? Arrays.copyOfRange(part, TIME_BYTES, part.length) : part),
                    timed ? ByteBuffer.wrap(part).getLong(1) : IN_HEAP);
        }
        return new StoredEntity(parts.get(0), timers);
    }

    /** The entity with that id. Its state may be shared, so do not change the array. */
    static StoredEntity of(EntityMap entities, String id) {
        return of(entities, id, entities.find(id));
    }

    static StoredEntity of(EntityMap entities, String id, EntityMap.Found found) {
        if (found.splice() == null) return of(found.value());
        return new StoredEntity(entities.state(id, found.splice()), timersOf(found));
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

    boolean exists() {
        return state.length > 0 || !timers.isEmpty();
    }

    /** Empty if there is nothing to store. */
    byte[] value() {
        if (state.length == 0 && timers.isEmpty()) return Frames.NONE;
        byte[][] parts = new byte[1 + timers.size()][];
        parts[0] = state;
        int next = 1;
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
