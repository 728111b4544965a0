package io.ringfence.internal.replica.table;

import java.util.function.BooleanSupplier;

/**
 * The release that writes a table on this node.
 *
 * @param code see {@link ReleaseCode}
 * @param rollingOut whether a node that is up has another version, shape or data format
 */
public record TableRelease(String code, BooleanSupplier rollingOut) {
    TableClaim.Writer writer(String layout) {
        return new TableClaim.Writer(layout, code, rollingOut.getAsBoolean());
    }

    /** Whether the rollout has ended for which that position has postponed a refill. */
    boolean owesRefill(TablePosition position) {
        return position.code() == null && !rollingOut.getAsBoolean();
    }
}
