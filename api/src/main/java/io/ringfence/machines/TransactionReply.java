package io.ringfence.machines;

import java.util.List;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all checks held
 * @param replies to the operations that were executed, in their order: to {@code Put} its {@code
 *     Stored}, to {@code Delete} its {@code Deleted} or {@code NotFound}, to {@code Get} its {@code
 *     Value} or {@code NotFound}
 */
public record TransactionReply(boolean succeeded, List<RegistryReply> replies)
        implements SuiteReply {
    public TransactionReply {
        replies = List.copyOf(replies);
    }
}
