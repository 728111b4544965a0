package io.ringfence.internal.replica.entity.levels;

import io.ringfence.entity.internal.Idempotent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * The entry that remembers one idempotency key of an entity (ADR 0093). Its key is {@link #PREFIX},
 * the length of the entity's id as a character, that id, and the hash. So records follow all
 * entities, and those of one entity are adjacent. Its value is the steady time at which it was
 * written, the time at which it expires, the digest of the command, and the reply's JSON.
 *
 * <p>A <em>mark</em> has no hash, digest or reply, and stays until the next full merge. That of an
 * entity precedes the entity's records, and erases those that were written up to its time. That of
 * the empty id precedes all records, and has the time of a purge.
 *
 * @param hash see {@link Idempotent#hash}; empty for a mark
 * @param value do not change the array
 */
public record IdempotencyRecord(String hash, byte[] value) {
    /** Follows every character of a kind's name. */
    private static final char PREFIX = 0x7f;

    private static final int EXPIRY_AT = Long.BYTES;
    private static final int DIGEST_AT = 2 * Long.BYTES;
    private static final int REPLY_AT = 3 * Long.BYTES;

    public static IdempotencyRecord of(
            String hash, long nowMillis, long expiryMillis, long digest, byte[] reply) {
        ByteBuffer value = ByteBuffer.allocate(REPLY_AT + reply.length);
        value.putLong(nowMillis).putLong(expiryMillis).putLong(digest).put(reply);
        return new IdempotencyRecord(hash, value.array());
    }

    public static IdempotencyRecord mark(long nowMillis) {
        return new IdempotencyRecord(
                "",
                ByteBuffer.allocate(DIGEST_AT).putLong(nowMillis).putLong(Long.MAX_VALUE).array());
    }

    /** The key of a record in place of an entity's id. */
    public static String keyOf(String id, String hash) {
        return "" + PREFIX + (char) id.length() + id + hash;
    }

    /** The key of the mark that would erase the record with that key. */
    public static String markOf(String key) {
        return key.substring(0, key.length() - Idempotent.HASH_CHARS);
    }

    /** Whether that entry is a record, and not a mark. */
    public static boolean isOfCommand(byte[] key, byte[] value) {
        return isKey(key) && value.length > DIGEST_AT;
    }

    public static boolean isKey(String key) {
        return !key.isEmpty() && key.charAt(0) == PREFIX;
    }

    public static boolean isKey(byte[] key) {
        return key.length > 0 && key[0] == PREFIX;
    }

    public static boolean is(Cursor entry) {
        return entry.keyLength() > 0 && entry.keyByte(0) == PREFIX;
    }

    /** The id of the entity that such an entry belongs to. */
    public static String ownerOf(Cursor entry) {
        String key = entry.id();
        return key.substring(2, 2 + key.charAt(1));
    }

    static long writtenMillis(Cursor entry) {
        return entry.valueLong(0);
    }

    static long expiryMillis(Cursor entry) {
        return entry.valueLong(EXPIRY_AT);
    }

    /** All entries of a state, without the marks, and without the records that they remove. */
    static Run purged(Run all) {
        return all.filter(
                new Predicate<>() {
                    private long purgeMillis = Long.MIN_VALUE;
                    private String erased = "";
                    private long erasedMillis;

                    @Override
                    public boolean test(Cursor entry) {
                        if (!is(entry)) return true;
                        if (entry.valueLength() == DIGEST_AT) {
                            erased = ownerOf(entry);
                            erasedMillis = writtenMillis(entry);
                            if (erased.isEmpty()) purgeMillis = erasedMillis;
                            return false;
                        }
                        if (!erased.isEmpty() && !erased.equals(ownerOf(entry))) erased = "";
                        return expiryMillis(entry) > purgeMillis
                                && (erased.isEmpty() || writtenMillis(entry) > erasedMillis);
                    }
                });
    }

    public boolean isMark() {
        return hash.isEmpty();
    }

    /** For the value of its entity's mark, which is null if there is none. */
    public boolean isErasedBy(byte[] mark) {
        return mark != null && ByteBuffer.wrap(value).getLong() <= ByteBuffer.wrap(mark).getLong();
    }

    public long expiryMillis() {
        return ByteBuffer.wrap(value).getLong(EXPIRY_AT);
    }

    public long digest() {
        return ByteBuffer.wrap(value).getLong(DIGEST_AT);
    }

    public byte[] reply() {
        return Arrays.copyOfRange(value, REPLY_AT, value.length);
    }
}
