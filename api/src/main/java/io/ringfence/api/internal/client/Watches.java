package io.ringfence.api.internal.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.WatchEnded;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Watches a group's changes by long polling. Nodes keep no watch state: the client requests the
 * changes from an index on, consumes them, and polls again, at any node. So no change is missed or
 * repeated after a failure, and a slow consumer only polls later. Thread-safe.
 */
public final class Watches<C, R> {
    /** The longest time for which a node holds a poll. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(30);

    /** The additional time that the response may take. */
    public static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final long PAUSE_MILLIS = 100;
    private static final Executor DIRECT = Runnable::run;

    private final Requester<C, R> requester;
    private final BooleanSupplier stopped;

    /** For a client that can use any node. */
    public Watches(Requester<C, R> requester) {
        this(requester, () -> false);
    }

    /**
     * For a client that uses one replica only.
     *
     * @param stopped whether that replica has failed or halted, so that a stream would wait forever
     */
    public Watches(Requester<C, R> requester, BooleanSupplier stopped) {
        this.requester = requester;
        this.stopped = stopped;
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<Changes<R>>> changes(C query, Index from, Duration within) {
        Payload encoded;
        try {
            encoded = Payload.wrap(requester.codec().encodeCommand(query));
        } catch (Throwable e) {
            return Requester.rejected(new Rejection.BadRequest(FailureText.of(e)));
        }
        Duration wait = within.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : Deadline.bounded(within);
        Payload watch = WatchFormat.encode(new WatchFormat.ChangesWatch(encoded, from));
        return requester
                .send(new Operation.Watch(watch, requester.isKeyed(query)), wait.plus(GRACE))
                .thenApply(this::decoded);
    }

    private Outcome<Changes<R>> decoded(Outcome<Payload> outcome) {
        return Requester.mapped(outcome, done -> decoded(WatchFormat.changes(done.result())));
    }

    private Changes<R> decoded(Changes<Payload> received) {
        Codec<C, R> codec = requester.codec();
        List<Change<R>> changes =
                received.changes().stream()
                        .map(c -> new Change<>(c.at(), codec.decodeReply(c.what().toByteArray())))
                        .toList();
        return new Changes<>(changes, received.next());
    }

    /** See {@link io.ringfence.api.GroupClient#watch}. */
    public Source<Change<R>, NotUsed> watch(C query, Index from) {
        return new Feed<R>(
                        (next, wait) -> changes(query, next, wait),
                        requester::isTerminated,
                        stopped)
                .from(from);
    }

    /**
     * Turns polls into a stream.
     *
     * @param terminated whether no later poll can succeed, so that the stream completes
     * @param stopped whether the only replica has failed or halted, so that the stream fails
     */
    public record Feed<T>(
            BiFunction<Index, Duration, CompletionStage<Outcome<Changes<T>>>> poll,
            BooleanSupplier terminated,
            BooleanSupplier stopped) {
        public Source<Change<T>, NotUsed> from(Index first) {
            return Source.unfoldAsync(
                            first, at -> poll.apply(at, WAIT).thenCompose(o -> next(at, o)))
                    .mapConcat(changes -> changes);
        }

        private CompletionStage<Optional<Pair<Index, List<Change<T>>>>> next(
                Index from, Outcome<Changes<T>> outcome) {
            if (outcome instanceof Outcome.Done<Changes<T>> done) {
                return CompletableFuture.completedFuture(
                        Optional.of(Pair.create(done.result().next(), done.result().changes())));
            }
            if (terminated.getAsBoolean()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return outcome instanceof Outcome.Rejected<?> o && isPermanent(o.rejection())
                    ? CompletableFuture.failedFuture(new WatchEnded(o.rejection()))
                    : later(Optional.of(Pair.create(from, List.of())));
        }

        /** Whether the failure is permanent at every node that this client can use. */
        private boolean isPermanent(Rejection rejection) {
            if (rejection instanceof Rejection.NotServing) return stopped.getAsBoolean();
            return !(rejection instanceof Rejection.Overloaded);
        }
    }

    private static <T> CompletionStage<T> later(T value) {
        return CompletableFuture.supplyAsync(
                () -> value,
                CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, DIRECT));
    }
}
