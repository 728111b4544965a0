package io.ringfence.protocol.internal.search;

import java.util.Arrays;

/** A property that a state of the search violates. */
final class Broken extends RuntimeException {
    Broken(String property, String details) {
        super(property + ": " + details);
    }

    static void unless(boolean holds, String property, Object... details) {
        if (!holds) throw new Broken(property, Arrays.toString(details));
    }
}
