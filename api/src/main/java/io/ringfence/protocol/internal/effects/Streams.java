package io.ringfence.protocol.internal.effects;

import java.util.List;
import java.util.Optional;

/**
 * The names of the streams and the consumers of a {@link Feed}. The name of an outbox has no dot,
 * so it differs from all of these.
 */
public final class Streams {
    /** Precedes the kind in the name of the consumer that stands for its retention. */
    public static final String KEPT = "kept.";

    private static final String EVENTS = "events.";
    private static final String HISTORY = "history.";
    private static final String PUBLISHED = "published.";

    private Streams() {}

    /** The stream with a record for each event of that kind. */
    public static String events(String kind) {
        return EVENTS + kind;
    }

    /** The stream with a record for each decision of that kind, including its new state. */
    public static String history(String kind) {
        return HISTORY + kind;
    }

    /** The stream with a record for each event that a decision publishes to that outbox. */
    public static String published(String outbox) {
        return PUBLISHED + outbox;
    }

    /** Empty unless the stream is one of {@link #events}. */
    public static Optional<String> kindOfEvents(String stream) {
        return after(EVENTS, stream);
    }

    /** Empty unless the stream is one of {@link #history}. */
    public static Optional<String> kindOfHistory(String stream) {
        return after(HISTORY, stream);
    }

    /** Empty unless the stream is one of {@link #published}. */
    public static Optional<String> outboxOf(String stream) {
        return after(PUBLISHED, stream);
    }

    public static boolean isEventsOf(String stream, String kind) {
        return is(stream, EVENTS, kind);
    }

    public static boolean isHistoryOf(String stream, String kind) {
        return is(stream, HISTORY, kind);
    }

    public static boolean isPublishedTo(String stream, List<String> outboxes) {
        for (String outbox : outboxes) if (is(stream, PUBLISHED, outbox)) return true;
        return false;
    }

    /** Each write asks this, so it joins no strings. */
    private static boolean is(String stream, String prefix, String name) {
        return stream.length() == prefix.length() + name.length()
                && stream.startsWith(prefix)
                && stream.endsWith(name);
    }

    public static boolean isHistory(String stream) {
        return stream.startsWith(HISTORY);
    }

    public static boolean isPublished(String stream) {
        return stream.startsWith(PUBLISHED);
    }

    private static Optional<String> after(String prefix, String name) {
        return name.startsWith(prefix)
                ? Optional.of(name.substring(prefix.length()))
                : Optional.empty();
    }
}
