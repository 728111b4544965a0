package io.ringfence.api;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Submits commands that are applied exactly once. Code that takes this type runs on nodes with and
 * without a replica: pass it an {@link io.ringfence.entity.EntityClient}, a {@link
 * PartitionedClient}, a {@link GroupSession}, a {@code HostedGroup} or a {@code ReplicaHost}. A
 * {@link GroupClient} is not a {@code Submitter}, but its {@linkplain GroupClient#session session}
 * is.
 *
 * @param <C> commands
 * @param <R> replies
 */
public interface Submitter<C, R> {
    /**
     * Submits a command, and sends it again when a leader or a response is lost, until {@code
     * within} is over. {@code Done} means that the command was applied once, and is durable on a
     * majority. {@code Rejected} means that it was not applied, and will not be. After {@code
     * Unknown}, it may be applied once, now or later. Each call is a new command, so a second call
     * after {@code Unknown} can repeat the effect. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<R>> submit(C command, Duration within);
}
