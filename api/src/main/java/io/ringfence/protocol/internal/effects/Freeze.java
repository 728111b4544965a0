package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.EntryId;

/**
 * A frozen partition fires no timers, and lets no client change anything, so that its messages and
 * outboxes drain (ADR 0076). The entry that froze it is stored like the position of an outbox.
 */
public final class Freeze {
    static final String POSITION = "partition.frozen";

    public static final Acknowledgement START = new Acknowledgement(POSITION, EventId.ZERO, true);

    public static final String REASON =
            "the group is frozen: unless a restored group or another system replaces it, run"
                    + " ringfence unfreeze";

    private Freeze() {}

    /** Ends a freeze that started up to that entry, so a late copy does not end the next one. */
    public static Acknowledgement end(EntryId upTo) {
        return new Acknowledgement(POSITION, new EventId(upTo, 0));
    }
}
