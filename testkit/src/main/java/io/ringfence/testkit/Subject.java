package io.ringfence.testkit;

import java.util.function.Function;

/**
 * The state machine under test.
 *
 * @param originals returns the value that an entry was encoded from, an equal one on every call
 */
record Subject<S, C, R>(MachineSource<S, C, R> source, Function<LogEntry, C> originals) {
    MachineReplica<S, C, R> copy() {
        return new MachineReplica<>(source.machine());
    }
}
