package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import java.util.Optional;

/**
 * What makes a command a message between two partitions (ADR 0069). It travels in the command's
 * metadata. The names of the outboxes for messages contain a dot, which no user's outbox does.
 *
 * @param from the sending partition
 * @param previous the message before this one between the two partitions
 * @param version the sender's active state machine version
 * @param pair see {@link Sent#pair}
 */
public record Envelope(int from, EventId previous, EventId id, int version, long pair) {
    /** The outbox whose dead letters are the received commands that were rejected. */
    public static final String PARKED = "messages.parked";

    /**
     * The outbox of the received commands that await an upgrade, or follow a held or parked one.
     */
    public static final String HELD = "messages.held";

    /** The name under which metrics show the outboxes to all receivers together. */
    public static final String ALL_RECEIVERS = "to.*";

    /** The version of a message that only moves the receiver's position past a gap. */
    public static final int NO_COMMAND = -1;

    private static final String TO = "to.";
    private static final String FROM = "from.";

    /** With a key, this takes the place of the envelope while a message is held. */
    private static final String HELD_FOR = "held for ";

    /** The same for a message that holds up only its own pair. */
    private static final String HELD_IN_PAIR_FOR = "held in its pair for ";

    /** Enough for the id of any entity. */
    private static final int KEY_CHARS_MAX = 600;

    /** Without a pair. */
    public Envelope(int from, EventId previous, EventId id, int version) {
        this(from, previous, id, version, Sent.NO_PAIR);
    }

    /** The outbox of the messages to that partition. */
    public static String outboxTo(int partition) {
        return TO + partition;
    }

    /** The name under which a receiver records the last message from that partition. */
    public static String inboxFrom(int partition) {
        return FROM + partition;
    }

    public static boolean isInbox(String name) {
        return name.startsWith(FROM);
    }

    /** Empty unless the name is a result of {@link #inboxFrom}. */
    public static Optional<Integer> senderOf(String inbox) {
        if (!isInbox(inbox)) return Optional.empty();
        return Optional.of(Integer.parseInt(inbox.substring(FROM.length())));
    }

    public static boolean isToPartition(String outbox) {
        return outbox.startsWith(TO);
    }

    /** Takes the result of {@link #outboxTo}. */
    public static int receiverOf(String outbox) {
        return Integer.parseInt(outbox.substring(TO.length()));
    }

    /** Whether the outbox contains commands instead of events. */
    public static boolean holdsCommands(String outbox) {
        return outbox.indexOf('.') >= 0;
    }

    /** Empty for the command of a client, and for a held message. */
    public static Optional<Envelope> of(Metadata metadata) {
        String text = text(metadata);
        if (text.isEmpty() || heldFor(metadata).isPresent()) return Optional.empty();
        String[] words = text.split(" ", -1);
        return Optional.of(
                new Envelope(
                        Integer.parseInt(words[0]),
                        id(words[1]),
                        id(words[2]),
                        Integer.parseInt(words[3]),
                        words.length > 4 ? Long.parseLong(words[4]) : Sent.NO_PAIR));
    }

    private static String text(Metadata metadata) {
        return metadata.isEmpty() ? "" : metadata.values().getOrDefault(Metadata.ENVELOPE, "");
    }

    /** Earlier builds ignore the pair. */
    public Metadata around(Metadata metadata) {
        String text = from + " " + previous + " " + id + " " + version;
        if (pair != Sent.NO_PAIR) text += " " + pair;
        return new Metadata(metadata.values().plus(Metadata.ENVELOPE, text));
    }

    /** The metadata of the command that caused the message. */
    public static Metadata opened(Metadata metadata) {
        if (metadata.isEmpty()) return metadata;
        return new Metadata(metadata.values().minus(Metadata.ENVELOPE));
    }

    /**
     * The key as entries store it: valid Unicode of limited length. If two keys have the same
     * result, their messages only wait for each other.
     */
    public static String heldKey(String key) {
        String kept = Payload.utf8(key.substring(0, Math.min(key.length(), KEY_CHARS_MAX))).utf8();
        return kept.equals(key) ? key : kept + "..." + Integer.toHexString(key.hashCode());
    }

    /** The metadata of a message that is held for that {@link #heldKey}, until it is opened. */
    public static Metadata holding(String key, Metadata metadata) {
        return new Metadata(metadata.values().plus(Metadata.ENVELOPE, HELD_FOR + key));
    }

    /** Like {@link #holding}, for a message that those of other pairs may pass. */
    public static Metadata holdingPair(String key, Metadata metadata) {
        return new Metadata(metadata.values().plus(Metadata.ENVELOPE, HELD_IN_PAIR_FOR + key));
    }

    static boolean holdsKey(Metadata metadata) {
        return text(metadata).startsWith(HELD_FOR);
    }

    /** The key of a held message; empty for any other metadata. */
    public static Optional<String> heldFor(Metadata metadata) {
        String text = text(metadata);
        String start = text.startsWith(HELD_FOR) ? HELD_FOR : HELD_IN_PAIR_FOR;
        if (!text.startsWith(start)) return Optional.empty();
        return Optional.of(text.substring(start.length()));
    }

    /** The response to a message: the last message that the receiver has taken from its sender. */
    public static Payload receipt(EventId last) {
        return Payload.utf8(last.toString());
    }

    /** Reads a {@link #receipt}. */
    public static EventId lastOf(Payload receipt) {
        return id(receipt.utf8());
    }

    private static EventId id(String text) {
        return EventId.parse(text).orElse(EventId.ZERO);
    }
}
