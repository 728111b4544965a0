package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Turns generated commands into log entries.
 *
 * @param version the latest state machine version
 * @param empty the state that commands are generated for, until their own is known
 */
record ClientLog<C>(Generators<C> clients, Codec<C, ?> codec, int version, Object empty) {
    private static final int HISTORY_ENTRIES = 100;
    private static final int HISTORY_STEP_EVERY = 13;
    private static final long HISTORY_START_MILLIS = 1_767_225_600_000L;

    /** The entry for the command with that number, together with its query. */
    LogEntry entry(long seed, long number, Context context) {
        return entry(empty, seed, number, context);
    }

    LogEntry entry(Object state, long seed, long number, Context context) {
        try {
            byte[] command = codec.encodeCommand(clients.command(state, seed, number));
            byte[] query =
                    clients.query(seed, number).map(codec::encodeCommand).orElse(LogEntry.NO_BYTES);
            return new LogEntry(seed, number, context, command, query);
        } catch (RuntimeException e) {
            LogEntry at = new LogEntry(seed, number, context, LogEntry.NO_BYTES, LogEntry.NO_BYTES);
            throw new Violation(Property.COMMANDS_SURVIVE, at, e.toString()).causedBy(e);
        }
    }

    /**
     * The same entries on every call, at the latest version, 1 ms to about an hour apart. Some of
     * these intervals are steps of the clock.
     */
    List<LogEntry> history() {
        List<LogEntry> log = new ArrayList<>();
        long millis = HISTORY_START_MILLIS;
        long steady = millis;
        for (int i = 1; i <= HISTORY_ENTRIES; i++) {
            long interval = 1L << 7 * i % 23;
            millis += interval;
            if (i % HISTORY_STEP_EVERY != 0) steady += interval;
            log.add(entry(0, i, new Context(EntryId.of(1, i), millis, version, steady, Map.of())));
        }
        return log;
    }
}
