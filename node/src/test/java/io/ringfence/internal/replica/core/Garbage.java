package io.ringfence.internal.replica.core;

import io.ringfence.api.internal.client.Deadline;
import java.lang.ref.Reference;
import java.time.Duration;

/** Finds out whether an object is garbage. */
final class Garbage {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Garbage() {}

    /**
     * Requests collections until the reference is cleared. The JVM ignores each request while
     * native code holds an array, as it does while a concurrent test loads a class from a jar.
     */
    static boolean isCollected(Reference<?> reference) {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!reference.refersTo(null) && !deadline.isOver()) {
            System.gc();
        }
        return reference.refersTo(null);
    }
}
