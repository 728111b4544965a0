package io.ringfence.machines;

/**
 * A linearizable query for the held leases of a {@link Suite} group. The reply is {@link
 * LeaseListing}. It is rejected if it is submitted as a command.
 *
 * @param prefix only names with this prefix; empty for all
 * @param after only names after this one; empty for the first page
 * @param limit the maximum number of leases in the reply, 1 to {@link #LIMIT_MAX}
 */
public record ListLeases(String prefix, String after, int limit) implements SuiteCommand {
    public static final int LIMIT_MAX = 1_000;

    public ListLeases {
        Names.checkListing(prefix, after, limit, LIMIT_MAX);
    }
}
