package io.ringfence.protocol.internal.effects;

import java.util.List;

/**
 * Creates a consumer of the {@link Feed}, or adds streams to it. A node declares its subscriptions,
 * and its leaders log those that the feed lacks.
 *
 * @param fromOldest whether a new consumer starts at the oldest records that its streams have
 * @param retentionMillis 0 unless the consumer stands for a retention; {@link Long#MAX_VALUE} for
 *     one without an end
 */
public record Subscription(
        String consumer, List<String> streams, boolean fromOldest, long retentionMillis) {
    public Subscription {
        streams = streams.stream().distinct().sorted().toList();
    }

    /** Of a consumer of all events of those kinds. */
    public static Subscription toEvents(String consumer, List<String> kinds, boolean fromOldest) {
        return new Subscription(
                consumer, kinds.stream().map(Streams::events).toList(), fromOldest, 0);
    }

    public static Subscription toHistory(String consumer, String kind) {
        return new Subscription(consumer, List.of(Streams.history(kind)), false, 0);
    }

    /** Of the outbox that a decision publishes to. */
    public static Subscription toPublished(String outbox) {
        return new Subscription(outbox, List.of(Streams.published(outbox)), false, 0);
    }

    /** Of the retention of a kind. */
    public static Subscription keeping(String kind, long retentionMillis) {
        return new Subscription(
                Streams.KEPT + kind, List.of(Streams.events(kind)), true, retentionMillis);
    }

    int sizeBytes() {
        // At most three bytes of UTF-8 for a char.
        int names = streams.stream().mapToInt(name -> 8 + 3 * name.length()).sum();
        return 64 + 3 * consumer.length() + names;
    }
}
