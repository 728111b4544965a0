package io.ringfence.machines;

/**
 * A linearizable query for the held leases of a {@link Suite} group. The reply is {@link
 * LeaseListing}. It is rejected if it is submitted as a command.
 *
 * @param prefix with which the names begin; empty for all
 * @param after only names after this one; empty for the first page
 * @param limit the maximum number of leases in the reply, 1 to {@link #LIMIT_MAX}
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
