package io.ringfence.internal.replica.context;

import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** What the status says about a consumer of the feed that this node's release does not want. */
final class FeedAdvice {

    private FeedAdvice() {}

    static Optional<String> of(
            String name,
            FeedConsumer consumer,
            FeedBacklog backlog,
            boolean handled,
            Optional<Subscription> declared) {
        if (consumer.retentionMillis() > 0) return shorter(name, consumer, declared);
        if (handled) return Optional.empty();
        return Optional.of(
                String.format(
                        Locale.ROOT,
                        "They take %,d KiB of disk. If no release needs them, run ringfence outbox"
                                + " remove %s",
                        (backlog.bytes() + 1023) >> 10,
                        name));
    }

    private static Optional<String> shorter(
            String name, FeedConsumer kept, Optional<Subscription> declared) {
        long wantedMillis = declared.map(Subscription::retentionMillis).orElse(0L);
        if (wantedMillis >= kept.retentionMillis()) return Optional.empty();
        return Optional.of(
                ("the group keeps these events %s, but this release %s. To confirm that, run"
                                + " ringfence outbox shorten %s")
                        .formatted(
                                length(kept.retentionMillis()),
                                wantedMillis == 0 ? "keeps none" : "only " + length(wantedMillis),
                                name.substring(Streams.KEPT.length())));
    }

    private static String length(long millis) {
        if (millis == Long.MAX_VALUE) return "for ever";
        Duration length = Duration.ofMillis(millis);
        if (length.toDays() > 1 && length.equals(Duration.ofDays(length.toDays()))) {
            return "for " + length.toDays() + " days";
        }
        return "for " + length.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
