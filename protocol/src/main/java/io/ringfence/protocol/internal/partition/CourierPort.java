package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a {@link Courier} needs from its node. No method blocks. Each request passes exactly one
 * result to its callback, at the latest after a timeout. That happens on the courier's thread,
 * between two calls of {@link Courier#advance}.
 */
public interface CourierPort {
    /** The outcome of a request, which is unknown if both fields are empty. */
    record Result(Optional<Payload> reply, Optional<Rejection> rejection) {}

    /** A monotonic clock that does not start below 0. */
    long nowMillis();

    /** What the local replica has applied, so every message in it is committed. */
    PendingEffects committed();

    /** The active state machine version. */
    int version();

    /** The epoch of each partition's leader, which may be stale; 0 if none is known. */
    List<Long> epochs();

    /** Submits the messages in order. Returns false, and sends nothing, while a backup runs. */
    boolean send(int to, List<Channel.Letter> batch, Consumer<List<Result>> then);

    /** Changes an outbox of this partition, and decides the command in the same entry. */
    void acknowledge(Acknowledgement what, Optional<Payload> command, Consumer<Result> then);

    /** Finds out by a linearizable read whether the courier's epoch still lasts. */
    void confirmEpoch(Consumer<Boolean> then);

    /** Whether an operator has accepted the gap since {@link #stopped}, until {@link #resumed}. */
    boolean isAccepted(int to);

    /** An attempt to deliver to that partition has failed, and is repeated. */
    void failed(int to, int failures, String why);

    /** The messages to that partition have a gap, and wait for an operator. */
    void stopped(int to, String why);

    /** Delivery works again after that many failures, or after a stop. */
    void resumed(int to, int failures, boolean stopped);

    /** The state machine has rejected its parked messages again, which are those dead letters. */
    void parked(OutboxQueue parked);

    /** Why the latest retry of a held message was rejected, if that changes; empty without any. */
    void held(Optional<String> why);
}
