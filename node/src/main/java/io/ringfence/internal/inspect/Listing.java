package io.ringfence.internal.inspect;

/**
 * One of the lists that the inspector shows.
 *
 * @param name of the outbox, or the path in the state; otherwise empty
 */
public record Listing(Kind kind, String name) {
    /** Nodes send each other the names. */
    public enum Kind {
        ENTRIES,
        STATE,
        TIMERS,
        OUTBOX,
        DEAD_LETTERS
    }

    /** There is no outbox of that name, or nothing at that path. */
    public static final class Missing extends IllegalArgumentException {
        Missing(String message) {
            super(message);
        }
    }

    public Listing {
        if (kind == Kind.STATE && !name.isEmpty() && !name.startsWith("/")) {
            throw new IllegalArgumentException("a path starts with a slash, such as /jobs/17");
        }
    }

    public Missing missing() {
        return new Missing(
                kind == Kind.STATE
                        ? "the state has nothing at " + name
                        : "the group has no outbox of that name with events or a handler");
    }
}
