package io.ringfence.client;

import io.ringfence.internal.client.SessionSender;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A registry whose writes are applied exactly once. If a response is lost, the write is retried
 * until the timeout, and a write that was already applied returns its original result. The outcome
 * is {@link Outcome.Unknown} only after the timeout.
 *
 * <p>The first write opens the session. Share one session among all threads, because each session
 * takes memory on every replica, and a group allows 1,000 by default. A session expires after two
 * idle hours by default. Its writes then get {@code Rejected(SessionExpired)}, and you must open a
 * new one.
 */
public final class Session extends Registry implements AutoCloseable {
    private static final Duration CLOSING = Duration.ofSeconds(1);

    private final SessionSender sender;
    private final Consumer<Object> onClose;

    Session(SessionSender sender, Duration timeout, Consumer<Object> onClose) {
        super(sender::send, timeout);
        this.sender = sender;
        this.onClose = onClose;
    }

    /**
     * Closes the session, which frees its memory on the replicas. Call it after the last write has
     * its outcome.
     */
    @Override
    public void close() {
        Uninterruptible.run(() -> sender.close(CLOSING));
        onClose.accept(this);
    }
}
