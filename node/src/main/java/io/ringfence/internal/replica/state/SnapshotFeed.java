package io.ringfence.internal.replica.state;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The feed at the entry of a snapshot.
 *
 * @param log waits until the replica's log has that entry
 */
public record SnapshotFeed(Feed feed, EntryId at, Supplier<Log> log) {
    public static final SnapshotFeed NONE =
            new SnapshotFeed(Feed.NONE, EntryId.ZERO, () -> Log.EMPTY);

    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

    /** Waits for the replica's log. */
    public interface Logs {
        Optional<Log> await(EntryId applied, Duration atMost) throws InterruptedException;
    }

    public static SnapshotFeed of(Feed feed, EntryId at, Logs logs) {
        return new SnapshotFeed(feed, at, () -> await(logs, at));
    }

    private static Log await(Logs logs, EntryId at) {
        try {
            return logs.await(at, WRITE_TIMEOUT)
                    .orElseThrow(
                            () ->
                                    new StateUnavailable(
                                            "the replica has not written the entry " + at));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StateUnavailable("the snapshot was interrupted", e);
        }
    }
}
