package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A client session, whose commands are applied once, however often they are retried. The first
 * command opens the session. Reuse it, because each session takes memory on every replica.
 * Thread-safe, and meant to be shared by all threads and actors of a process. Callbacks run like
 * those of a {@link GroupClient}.
 *
 * @param <C> commands
 * @param <R> replies
 */
public interface GroupSession<C, R> extends Submitter<C, R> {
    /**
     * Applies a command exactly once. When a leader or a response is lost, the command is sent
     * again until {@code within} is over. If it was applied before, the first reply is returned.
     * {@code Done} means durable on a majority. {@code Unknown} comes when {@code within} is over,
     * or when a leader rejects a command that an earlier leader may have applied; the command may
     * then be applied once, now or later. {@code Rejected} means that it was not applied, and will
     * not be.
     *
     * <p>{@code Rejected(SessionExpired)}: the session was idle for too long, and applies nothing
     * more. Open another one. A command waits within its timeout while the group is overloaded, for
     * example by a full outbox, and while the session has too many outstanding commands or replies.
     * It is {@code Rejected(Overloaded)} shortly before the timeout, and at once if the group is
     * {@linkplain Rejection#full full}, or if too many bytes wait already. Commands may be
     * outstanding together, and are applied in any order. Never completes exceptionally. Completes
     * one second after {@code within} at the latest.
     *
     * @param within at most a day
     */
    @Override
    CompletionStage<Outcome<R>> submit(C command, Duration within);

    /** Submits a command with metadata: see {@link GroupClient#submit(Object, Map, Duration)}. */
    default CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return submit(command, within);
    }

    /**
     * Closes the session, which frees its slot at once. Otherwise a session stays until its TTL
     * expires, or until it is evicted. Call this after the last command has its outcome. Later
     * commands are {@code Rejected(BadRequest)}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<EntryId>> close(Duration within) {
        Rejection none = new Rejection.BadRequest("this session ends by itself");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }
}
