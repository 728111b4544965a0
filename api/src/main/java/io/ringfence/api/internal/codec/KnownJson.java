package io.ringfence.api.internal.codec;

import java.util.Arrays;
import java.util.Optional;

/**
 * A decoded value with its bytes, from which the JSON of a changed value is made by encoding and
 * reading back only the changed elements of its large maps and collections (ADR 0091).
 *
 * <p>The value is always what decoding the bytes would give, so it may be mutable. Ask {@link
 * #isIntact} before each use. The successive versions share objects, so only one thread at a time
 * may use any of them.
 */
public final class KnownJson<T> {
    private static final int[] NO_COPIES = {};

    private final JsonType<T> type;

    /** The bytes before the JSON. */
    private final byte[] prefix;

    private final byte[] bytes;
    private final T value;
    private final Witness witness;
    private final int[] copies;

    /** Null until they are needed. */
    private Span.Placed[] spans;

    private KnownJson(
            JsonType<T> type,
            byte[] prefix,
            byte[] bytes,
            T value,
            Span.Placed[] spans,
            int[] copies) {
        this.type = type;
        this.prefix = prefix;
        this.bytes = bytes;
        this.value = value;
        this.witness = Witness.of(value, spans == null ? Span.NONE : spans);
        this.spans = spans;
        this.copies = copies;
    }

    /**
     * Empty if the value is of a class whose changes or whose JSON cannot be followed.
     *
     * @param value just decoded from the bytes after the prefix
     */
    public static <T> Optional<KnownJson<T>> of(
            JsonType<T> type, byte[] prefix, byte[] bytes, T value) {
        if (!type.isOfFields()) return Optional.empty();
        try {
            return Optional.of(new KnownJson<>(type, prefix, bytes, value, null, NO_COPIES));
        } catch (Witness.Opaque e) {
            return Optional.empty();
        }
    }

    /** Whether any part of that value can be changed in place. */
    public static boolean isMutable(Object value) {
        return Witness.isMutable(value);
    }

    public T value() {
        return value;
    }

    /** Do not change the array. */
    public byte[] bytes() {
        return bytes;
    }

    /**
     * The ranges that were copied from the previous version. Each is three numbers: its offset in
     * these bytes, its offset in those bytes, and its length. The first offsets ascend.
     */
    public int[] copies() {
        return copies;
    }

    /** False if the value has been changed in place. */
    public boolean isIntact() {
        return Witness.isIntact(witness);
    }

    /**
     * Call it before the value is given to code that derives a changed one. The first call encodes
     * the value. If an earlier release has written other bytes, nothing is copied from them.
     */
    public void prepareChange() {
        if (spans != null) return;
        spans = Span.NONE;
        Shell shell = new Shell(Span.NONE);
        try {
            type.write(value, shell);
            if (!Arrays.equals(shell.assemble(prefix, bytes).bytes(), bytes)) return;
            shell.assumeRead();
            spans = shell.spans();
        } catch (RuntimeException e) {
            // The changed value is then written as a whole, which reports any problem that it has.
            spans = Span.NONE;
        }
    }

    /**
     * The version of a changed value, after {@link #prepareChange}. Its bytes are those of encoding
     * the whole value, and its value is what was read back. Empty if that has not worked: encoding
     * the whole value then either succeeds, or says what is wrong.
     */
    public Optional<KnownJson<T>> next(T changed) {
        Shell shell = new Shell(spans);
        try {
            type.write(changed, shell);
            Assembly whole = shell.assemble(prefix, bytes);
            T read = type.read(shell);
            shell.requireSame(changed, read);
            return Optional.of(
                    new KnownJson<>(
                            type, prefix, whole.bytes(), read, shell.spans(), whole.copies()));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }
}
