package io.ringfence.entity.internal;

import io.ringfence.api.internal.values.ValueText;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * A command with an idempotency key (ADR 0093).
 *
 * @param hash of the key, in {@link #HASH_CHARS} ASCII characters. The key itself is never sent
 */
public record Idempotent(Object value, String hash) implements ValueText.Wrapper {
    public static final int HASH_CHARS = 16;

    private static final int HASH_BYTES = HASH_CHARS * 6 / Byte.SIZE;
    private static final int KEY_CHARS_MAX = 255;

    /** Throws {@link IllegalArgumentException} if the key is invalid. */
    public static Idempotent of(Object command, String key) {
        if (key == null || key.isEmpty() || key.length() > KEY_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "an idempotency key must have 1 to %d characters, but %s"
                            .formatted(
                                    KEY_CHARS_MAX,
                                    key == null ? "is null" : "has " + key.length()));
        }
        // UTF-8 would give all unpaired surrogates the same bytes.
        ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * key.length());
        chars.asCharBuffer().put(key);
        byte[] hash = Arrays.copyOf(sha256(chars.array()), HASH_BYTES);
        return new Idempotent(command, Base64.getUrlEncoder().encodeToString(hash));
    }

    /** Empty unless that command of the adapter has an idempotency key. */
    public static Optional<Idempotent> in(Object command) {
        if (command instanceof Awaited awaited) return in(awaited.value());
        return command instanceof Idempotent own ? Optional.of(own) : Optional.empty();
    }

    /** Tells the command from others with the same key. Equal values have equal JSON. */
    public long digest(Kind<?, ?, ?, ?> kind) {
        return ByteBuffer.wrap(sha256(kind.storedCommand(value))).getLong();
    }

    /** The JSON of a reply, as it is stored for repeats. */
    public static byte[] jsonOf(Kind<?, ?, ?, ?> kind, EntityReply.Reply reply) {
        return reply.json != null ? reply.json : kind.encodeReply(reply.value());
    }

    /** A reply that is only sent. It is not decoded, because that could fail a repeat. */
    public static EntityReply.Reply replyOf(Kind<?, ?, ?, ?> kind, byte[] json) {
        return new EntityReply.Reply(kind.name(), null, json);
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
