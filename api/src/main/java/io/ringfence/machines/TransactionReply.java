package io.ringfence.machines;

import java.util.List;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all checks held
 * @param replies one for each executed operation, in order: {@code Stored} for a {@code Put},
 *     {@code Deleted} or {@code NotFound} for a {@code Delete}, and {@code Value} or {@code
 *     NotFound} for a {@code Get}
 */
public record TransactionReply(boolean succeeded, List<RegistryReply> replies)
        implements SuiteReply {
    public TransactionReply {
        replies = List.copyOf(replies);
    }
}
