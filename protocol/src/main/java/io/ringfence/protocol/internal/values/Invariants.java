package io.ringfence.protocol.internal.values;

import java.util.List;

/**
 * Checks that stay on in production. A violation is a bug in Ringfence, and stops the replica
 * before it persists anything that follows from it.
 */
public final class Invariants {
    private Invariants() {}

    /** An invariant does not hold; the message says which, with the values. */
    public static final class Violation extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        public Violation(String sentence) {
            super(sentence);
        }
    }

    /** Like the general form, without an array for each call. */
    public static void check(boolean holds, String sentence, Object value) {
        if (!holds) check(false, sentence, new Object[] {value});
    }

    /** Like the general form, without an array for each call. */
    public static void check(boolean holds, String sentence, Object first, Object second) {
        if (!holds) check(false, sentence, new Object[] {first, second});
    }

    /** Throws {@link Violation} unless {@code holds}; values are rendered only then. */
    public static void check(boolean holds, String sentence, Object... values) {
        if (!holds) {
            throw new Violation("invariant violated: " + sentence + " " + List.of(values));
        }
    }
}
