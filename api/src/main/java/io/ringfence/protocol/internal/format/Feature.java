package io.ringfence.protocol.internal.format;

/** What each data format after the oldest adds. The log says which format is active (ADR 0049). */
public enum Feature {
    /** A message names the pair of keys between which it keeps its order (ADR 0069). */
    MESSAGE_PAIRS(6),
    /** An entity's timer may fire before the earlier ones of other entities (ADR 0085). */
    TIMERS_BY_KEY(6),
    /** An entry counts as large as the heap that its changes take, if that is more (ADR 0063). */
    CHANGE_BYTES(6),
    /** A reply and an entity have limits of their own, beside that of a command (ADR 0074). */
    LARGE_DECISIONS(6),
    /** A write of a large entity logs only what differs from its previous state (ADR 0074). */
    SPLICES(6),
    /**
     * The outboxes and the histories of entities wait on disk, and events can be kept (ADR 0092).
     */
    FEED(6),
    /** Entities remember idempotency keys, and a purge logs its time for them (ADR 0093). */
    IDEMPOTENCY_KEYS(6),
    /** The active shape records what rewrites have done to the kinds of entity (ADR 0094). */
    KIND_MARKS(6);

    /** The oldest data format that a group runs in. An older log is replayed, and converted. */
    public static final int OLDEST_FORMAT = 5;

    /** The newest data format that this build knows. */
    public static final int HIGHEST_FORMAT = values()[values().length - 1].format;

    private final int format;

    Feature(int format) {
        this.format = format;
    }

    /** The first data format that has this feature. */
    public int format() {
        return format;
    }

    public boolean isActive(int activeFormat) {
        return activeFormat >= format;
    }
}
