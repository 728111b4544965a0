package io.ringfence.machines;

/**
 * Asks a group of {@link Suite} who holds which leases: a linearizable query, answered by {@link
 * LeaseListing}. As a command it is refused.
 *
 * @param prefix with which the names begin; empty for all
 * @param after only names after this one; empty for the first page
 * @param limit the most leases in the answer, 1 to {@link #LIMIT_MAX}
 */
public record ListLeases(String prefix, String after, int limit) implements SuiteCommand {
    public static final int LIMIT_MAX = 1_000;

    public ListLeases {
        Names.checkBounds(prefix, after);
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "a listing has a limit of 1 to " + LIMIT_MAX + ", but was " + limit);
        }
    }
}
