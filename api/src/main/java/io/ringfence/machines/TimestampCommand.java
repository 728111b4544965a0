package io.ringfence.machines;

/**
 * A request to the timestamp oracle. The constructors throw {@link IllegalArgumentException} if an
 * argument is invalid.
 */
public sealed interface TimestampCommand extends SuiteCommand {
    /** The maximum number of timestamps in one command. */
    int COUNT_MAX = 1_000_000;

    /** Takes consecutive timestamps, as a command or a query. The reply is {@code Taken}. */
    record Take(int count) implements TimestampCommand {
        public Take {
            if (count < 1 || count > COUNT_MAX) {
                throw new IllegalArgumentException(
                        "one takes 1 to " + COUNT_MAX + " timestamps at once, but was " + count);
            }
        }
    }
}
