package io.ringfence.persistence.internal.journal;

import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.EventSeq;
import io.ringfence.persistence.internal.codec.CompressedEntries;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import java.nio.ByteOrder;

/** Chooses the events that the journal stores compressed (ADR 0009). */
public final class Compression extends EventAdapter<Event, Object> {
    /** A smaller append has few repetitions. */
    private static final int BYTES_MIN = 2 << 10;

    /** The library does not run on other processors. */
    private static final boolean SUPPORTED =
            ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN);

    @Override
    public Object toJournal(Event event) {
        if (!SUPPORTED) return event;
        return event instanceof Event.EntriesAppended append && isLarge(append)
                ? new CompressedEntries(append)
                : event;
    }

    private static boolean isLarge(Event.EntriesAppended append) {
        long bytes = 0;
        for (Entry entry : append.entries()) {
            bytes += entry.sizeBytes();
            if (bytes >= BYTES_MIN) return true;
        }
        return false;
    }

    @Override
    public String manifest(Event event) {
        return "";
    }

    /** Only a journal that does not serialize its events returns the wrapper. */
    @Override
    public EventSeq<Event> fromJournal(Object stored, String manifest) {
        return EventSeq.single(stored instanceof CompressedEntries c ? c.event() : (Event) stored);
    }
}
