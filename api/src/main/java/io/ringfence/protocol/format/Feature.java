package io.ringfence.protocol.format;

/** What each data format adds, in order. The log says which format is active (ADR 0049). */
public enum Feature {
    /** The default JSON keeps the order of maps and sets. */
    ORDERED_JSON(1),
    /** Sessions store the same text of a failure on every JVM. A null state is a failure. */
    FAILURE_TEXTS(1),
    /** Entries have timers and outboxes (ADR 0056). */
    EFFECTS(2),
    /** The log records steps of the clock, which no longer count as elapsed (ADR 0058). */
    CLOCK_STEPS(3),
    /** Entries have origins, and say what a read model has written (ADR 0060). */
    TRACKING(3),
    /** Entries have the metadata and the type of their command (ADR 0064). */
    METADATA(3),
    /** Acknowledgements select single events and dead letters (ADR 0065). */
    DEAD_LETTERS(3),
    /** Partitions send commands to each other (ADR 0069). */
    MESSAGES(3),
    /** The digest of entries is a CRC, because SHA-256 takes a twentieth of a write's time. */
    CHECKSUMS(3),
    /** The log has the shape of the types (ADR 0072), and Kotlin's replies change their JSON. */
    SHAPES(4),

    /** The journal compresses large appends (ADR 0009). */
    COMPRESSION(4),
    /** The shape has builders, and says what a missing field of a Java class means (ADR 0072). */
    INITIAL_VALUES(5),
    /** An outbox holds an entity's event without the entity's state (ADR 0074). */
    BARE_EVENTS(5),
    /** An entry cancels all timers of an entity without naming them (ADR 0074). */
    CANCELLED_OWNERS(5),
    /** A message that awaits an upgrade is held by its receiver, so other keys pass (ADR 0069). */
    HELD_MESSAGES(5),
    /** A snapshot marker can purge what is left of earlier entries (ADR 0083). */
    PURGES(5),

    /** Entities and their timers are in levels of segments, which snapshots share (ADR 0009). */
    SEGMENTS(5),

    /** A message names the pair of keys between which it keeps its order (ADR 0069). */
    MESSAGE_PAIRS(6),
    /** An entity's timer may fire before the earlier ones of other entities (ADR 0085). */
    TIMERS_BY_KEY(6),
    /** An entry counts as large as the heap that its changes take, if that is more (ADR 0063). */
    CHANGE_BYTES(6);

    /** A group in an older data format is only replayed, until its leader has converted it. */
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
