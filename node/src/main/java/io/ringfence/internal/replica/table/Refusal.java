package io.ringfence.internal.replica.table;

import io.ringfence.api.internal.FailureText;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A failure that the contents of a row may have caused.
 *
 * @param clash whether a unique index or an exclusion constraint has the value for another row
 */
record Refusal(String error, boolean clash) {
    /**
     * The starts of the SQLSTATEs that say nothing about a row: connections, transactions, missing
     * objects and privileges, resources, locks, timeouts, and damage. A trigger may raise any
     * other.
     */
    private static final List<String> OF_THE_TABLE =
            List.of(
                    "08", "0A", "0B", "25", "26", "28", "2D", "34", "3B", "3D", "3F", "40", "42",
                    "53", "55", "57", "58", "72", "F0", "HV", "XX001", "XX002");

    /** The handler has caught the error, so its cause is unknown. */
    private static final String FAILED_TRANSACTION = "25P02";

    private static final List<String> CLASHES = List.of("23505", "23P01");
    private static final int CAUSES_MAX = 20;

    /** Empty for an outage, or a fault of the whole table. */
    static Optional<Refusal> of(Throwable failure) {
        List<Throwable> causes =
                Stream.iterate(failure, each -> each != null, Throwable::getCause)
                        .limit(CAUSES_MAX)
                        .toList();
        Optional<String> state =
                causes.stream()
                        .map(each -> each instanceof SQLException sql ? sql.getSQLState() : null)
                        .filter(each -> each != null)
                        .findFirst();
        boolean outage =
                state.map(Refusal::isOfTheTable)
                        .orElseGet(() -> causes.stream().anyMatch(Refusal::isOutage));
        if (outage) return Optional.empty();
        boolean clash = state.filter(CLASHES::contains).isPresent();
        return Optional.of(new Refusal(FailureText.withClass(failure), clash));
    }

    private static boolean isOfTheTable(String state) {
        return !state.equals(FAILED_TRANSACTION)
                && OF_THE_TABLE.stream().anyMatch(state::startsWith);
    }

    private static boolean isOutage(Throwable cause) {
        // Jackson's exceptions are IOExceptions too, but concern a value.
        boolean io = cause instanceof IOException && cause.getClass().getName().startsWith("java.");
        return io
                || cause instanceof SQLTransientException
                || cause instanceof SQLRecoverableException
                || cause instanceof StateUnavailable
                || cause instanceof TimeoutException
                || cause instanceof InterruptedException
                || cause instanceof LinkageError
                || cause instanceof OutOfMemoryError;
    }
}
