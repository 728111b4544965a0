package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Moment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Adds a replica's clock readings to its votes and acknowledgements (ADR 0057). The clocks are read
 * after the write, so a slow disk does not look like a slow clock.
 *
 * @param appended the last entry that this process appended. An entry from the journal or from a
 *     snapshot may be of any age
 * @param appendedAtMillis when that entry was durable, on the monotonic clock
 */
public record ReplicaClock(Optional<EntryId> appended, long appendedAtMillis) {
    /** When the process starts. */
    public static final ReplicaClock NONE = new ReplicaClock(Optional.empty(), 0);

    /** Call when the events of a decision are durable. */
    public ReplicaClock after(List<Event> written, long nowMillis) {
        ReplicaClock after = this;
        for (Event event : written) {
            if (event instanceof Event.EntriesAppended e) {
                Entry last = e.entries().get(e.entries().size() - 1);
                after = new ReplicaClock(Optional.of(last.id()), nowMillis);
            }
        }
        return after;
    }

    /** Returns the response as it is sent at that moment. */
    public Response addTo(Response response, Moment now) {
        if (response instanceof Response.Appended m) {
            return m.with(ClockReading.of(now.wallMillis(), OptionalLong.empty(), now.nowMillis()));
        }
        if (response instanceof Response.Granted m) {
            OptionalLong age =
                    appended.equals(Optional.of(m.last()))
                            ? OptionalLong.of(now.nowMillis() - appendedAtMillis)
                            : OptionalLong.empty();
            return m.with(ClockReading.of(now.wallMillis(), age, 0));
        }
        return response;
    }
}
