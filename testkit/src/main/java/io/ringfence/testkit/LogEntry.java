package io.ringfence.testkit;

import io.ringfence.api.Context;

/**
 * An entry of a simulated log that holds a command.
 *
 * @param seed the seed of its simulation run
 * @param number the command's number in that run, starting at 1
 * @param query an encoded query to run right after the command; empty if there is none
 */
record LogEntry(long seed, long number, Context context, byte[] command, byte[] query) {
    static final byte[] NO_BYTES = {};

    @Override
    public String toString() {
        return "seed " + seed + ", entry " + context.entryId() + ", command " + number;
    }
}
