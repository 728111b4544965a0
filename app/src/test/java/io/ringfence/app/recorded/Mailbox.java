package io.ringfence.app.recorded;

import static io.ringfence.app.recorded.Nodes.await;

import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The handler of outboxes. It fails until it is opened, unless the event starts with "sent". */
final class Mailbox {
    private static final Duration PAUSE = Duration.ofMillis(500);

    static final DeliveryPolicy<Object> POLICY =
            DeliveryPolicy.DEFAULT
                    .withBackoff(PAUSE, PAUSE)
                    .withoutRetryOn(IllegalArgumentException.class);

    private final Set<String> received = new ConcurrentSkipListSet<>();
    private volatile boolean open;
    private volatile boolean givesUp;

    /** Turns the events that start with "dead" into dead letters. */
    void giveUp() {
        givesUp = true;
    }

    void receive(Published<?> next, String text) {
        if (givesUp && text.startsWith("dead")) throw new IllegalArgumentException(text);
        if (!open && !text.startsWith("sent")) throw new IllegalStateException("it is closed");
        received.add(
                text + " " + next.key() + " " + next.time() + " " + new TreeMap<>(next.metadata()));
    }

    /** Returns the events that arrive until the outboxes are empty. */
    List<String> open(Runnable retryDeadLetters, Supplier<List<OutboxStatus>> outboxes) {
        long dead = deadLetters(outboxes.get());
        open = true;
        if (dead > 0) retryDeadLetters.run();
        await(
                "empty outboxes",
                outboxes,
                all -> all.stream().allMatch(each -> each.events() == 0) && deadLetters(all) == 0);
        return Stream.concat(Stream.of(dead + " dead letters"), received.stream()).toList();
    }

    static long deadLetters(List<OutboxStatus> outboxes) {
        return outboxes.stream().mapToLong(OutboxStatus::deadLetters).sum();
    }
}
