package io.ringfence.entity.internal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * What a replica stores of one entity.
 *
 * @param state its {@link RevisedJson}; empty before the first event
 * @param timers the names of its waiting timers, in order, so that a deletion can cancel them
 */
public record StoredEntity(byte[] state, List<String> timers) {
    private static final int DIGEST_BYTES = 8;
    private static final StoredEntity ABSENT = new StoredEntity(Frames.NONE, List.of());

    /** Decodes a value of the map, which is null or empty if the entity does not exist. */
    public static StoredEntity of(byte[] value) {
        if (value == null || value.length == 0) return ABSENT;
        List<byte[]> parts = Frames.split(value, 1);
        return new StoredEntity(
                parts.get(0),
                parts.size() == 1 ? List.of() : parts.stream().skip(1).map(Frames::text).toList());
    }

    /** Identifies the stored state, so that a repair can require it. */
    public String digest() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(state), 0, DIGEST_BYTES);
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
        for (int i = 0; i < timers.size(); i++) parts[i + 1] = Frames.bytes(timers.get(i));
        return Frames.join(parts);
    }
}
