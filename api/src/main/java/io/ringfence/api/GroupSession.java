package io.ringfence.api;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Commands of one client that are applied once, however often they have to be sent. The session is
 * opened by its first command. Keep it for as long as you have commands, because each session takes
 * memory on every replica. Safe for use by any thread, and made to be shared by all threads and
 * actors of a process. Callbacks run as those of a {@link GroupClient}.
 *
 * @param <C> commands
 * @param <R> replies
 */
public interface GroupSession<C, R> {
    /**
     * Applies a command exactly once. When a leader or a response is lost, the command is sent
     * again until {@code within} is over. If it was applied before, the first reply is returned.
     * {@code Done} means durable on a majority. {@code Unknown} comes when {@code within} is over,
     * or when a leader rejects a command that an earlier leader may have applied; the command may
     * then be applied once, now or later. {@code Rejected} means that it was not applied, and will
     * not be.
     *
     * <p>{@code Rejected(SessionExpired)}: the session was idle for too long, and applies nothing
     * more. Open another one. {@code Rejected(Overloaded)}: too many commands are outstanding.
     * Commands may be outstanding together, and are applied in any order. Never completes
     * exceptionally. Completes one second after {@code within} at the latest.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<R>> submit(C command, Duration within);

    /**
     * Frees the session's room at once. Otherwise it stays until its time to live is over, or
     * another session needs the room. Call it after the last command has its outcome. Later
     * commands are {@code Rejected(BadRequest)}. While a node of an older version may be among the
     * replicas, the session ends by its time to live. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<EntryId>> close(Duration within) {
        Rejection none = new Rejection.BadRequest("this session ends by itself");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }
}
