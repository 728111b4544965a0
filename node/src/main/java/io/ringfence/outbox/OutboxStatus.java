package io.ringfence.outbox;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Streams;
import java.util.Optional;

/**
 * An outbox, as one replica sees it. Only the leader's node delivers, so only its status has
 * failures.
 *
 * <p>A {@code StateTable} appears as {@code table.NAME}. Its {@code events} are the entries that it
 * lags behind the leader's log, and at least 1 unless it is known to be up to date.
 *
 * <p>The retention of a kind appears as {@code kept.KIND}. Its {@code events} are the kept events,
 * which wait for no delivery: see {@link #isRetention}.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param events the number of events that are not acknowledged yet
 * @param bytes the size of these events: on disk for entities and histories, and otherwise what
 *     they count towards {@code ringfence.outbox.size}
 * @param oldest the entry of the next event to deliver; empty when the outbox is empty
 * @param ageMillis how long that event has waited
 * @param handled whether the node has a handler for the outbox. Without one, the events stay
 * @param failures the failed attempts since the last successful delivery
 * @param lastError why the last of these attempts failed; for {@code messages.held}, which keys
 *     wait, and why; for a table without failures, which rows are refused, and why; for a
 *     retention, or without a handler, what an operator can do
 * @param oldestPosition of the next event within its entry; empty when the outbox is empty, or the
 *     node runs an earlier build
 * @param stopped why delivery waits for {@code GroupHandle.acceptPosition}: {@code gap}, {@code
 *     foreign}, {@code restored} or {@code rewound}, and {@code lost} for the messages to a
 *     partition. {@code lastError} then has the details
 * @param call the oldest call of the handler that is in flight
 * @param deadLetters the number of events that were given up. They count towards {@code bytes}, but
 *     not towards {@code events}
 * @param refilled present while a table refills: how many rows and entities it has compared
 * @param refusedRows how many rows a table has set aside, because its database or handler refuses
 *     them. They do not count towards {@code events}
 */
public record OutboxStatus(
        String name,
        long events,
        long bytes,
        Optional<EntryId> oldest,
        long ageMillis,
        boolean handled,
        int failures,
        Optional<String> lastError,
        Optional<Integer> oldestPosition,
        Optional<String> stopped,
        Optional<Call> call,
        long deadLetters,
        Optional<Long> refilled,
        long refusedRows) {
    /** Precedes the name of a table in the name of its status. */
    public static final String TABLE = "table.";

    /**
     * A call of the handler that has not returned.
     *
     * @param subject what the call is for, such as {@code event 3/1207.0}
     * @param slow whether it is older than {@code ringfence.outbox.slow-call}
     */
    public record Call(String subject, long ageMillis, boolean slow) {}

    /** The name of the {@code StateTable}; empty for an outbox. */
    public Optional<String> table() {
        return name.startsWith(TABLE)
                ? Optional.of(name.substring(TABLE.length()))
                : Optional.empty();
    }

    /** Whether these are the kept events of a kind. They are no lag, so do not wait for them. */
    public boolean isRetention() {
        return name.startsWith(Streams.KEPT);
    }

    /** Why the outbox is not being delivered, as a sentence; empty when it is. */
    public Optional<String> problem() {
        if (!handled) {
            return Optional.of(
                    "the leader's node has no handler, so the events wait"
                            + lastError.map(advice -> ". " + advice).orElse(""));
        }
        if (name.equals(Envelope.HELD) || isRetention()) return lastError;
        String stop = table().isPresent() ? "it has stopped: " : "delivery has stopped: ";
        if (stopped.isPresent()) return lastError.map(error -> stop + error);
        String slow = "the call for %s has not returned for %s s";
        return call.filter(Call::slow)
                .map(c -> slow.formatted(c.subject(), c.ageMillis() / 1000))
                .or(() -> lastError.map(error -> what() + ": " + error));
    }

    private String what() {
        if (failures > 0 || refusedRows == 0) return "attempt " + failures + " failed";
        return refusedRows + (refusedRows == 1 ? " row is refused" : " rows are refused");
    }
}
