package io.ringfence.api.internal.client;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes a group's commands and queries, and decodes its replies. Clients on a node and in a
 * service share this class. Thread-safe. The returned stages never complete exceptionally.
 */
public final class Requester<C, R> {
    // The receiver enforces the deadline. This margin covers a receiver that is busy or stopped.
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final Duration WITHIN_MAX = Duration.ofDays(1);
    private static final String ENDED = "this node stops";
    private static final String LATE = "no answer in time: this node is busy, or it stops";

    private static final Outcome<Payload> LATE_WRITE = new Outcome.Unknown<>(LATE);
    private static final Outcome<Payload> LATE_READ =
            new Outcome.Rejected<>(new Rejection.NotServing(LATE));

    private final Codec<C, R> codec;
    private final int commandBytesMax;
    private final Consumer<ClientRequest> receiver;
    private final CompletableFuture<?> terminated;
    private final OpenSessions sessions;
    private final Callbacks callbacks;

    /**
     * @param commandBytesMax the limit for an encoded command or query
     * @param system the system of the actor that receives the requests
     * @param receiver gives each request one outcome, unless its actor system terminates
     */
    public Requester(
            Callbacks callbacks,
            Codec<C, R> codec,
            int commandBytesMax,
            ActorSystem<?> system,
            Consumer<ClientRequest> receiver) {
        this.codec = codec;
        this.commandBytesMax = commandBytesMax;
        this.terminated = system.getWhenTerminated().toCompletableFuture();
        this.receiver = receiver;
        this.callbacks = callbacks;
        this.sessions = new OpenSessions(system, this::closeSession);
    }

    /** Completes the stages that the application gets from this client. */
    public Callbacks callbacks() {
        return callbacks;
    }

    /** The sessions whose commands are numbered here. */
    OpenSessions sessions() {
        return sessions;
    }

    /** Sends a command or a query. */
    public CompletionStage<Outcome<R>> request(
            ClientRequest.Kind kind, C request, Duration within) {
        return request(request, p -> new ClientRequest(kind, p, bounded(within), outcome -> {}));
    }

    public CompletionStage<Outcome<R>> request(InSession session, C command, Duration within) {
        return request(
                command, p -> ClientRequest.inSession(session, p, bounded(within), outcome -> {}));
    }

    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        return request(
                query, p -> ClientRequest.query(p, consistency, bounded(within), outcome -> {}));
    }

    private CompletionStage<Outcome<R>> request(
            C request, Function<Payload, ClientRequest> toRequest) {
        Payload payload;
        try {
            payload = Payload.wrap(codec.encodeCommand(request));
        } catch (Throwable e) {
            return rejected(new Rejection.BadRequest(FailureText.of(e)));
        }
        if (payload.size() > commandBytesMax) {
            return rejected(new Rejection.TooLarge(payload.size(), commandBytesMax));
        }
        return send(toRequest.apply(payload)).thenApply(this::decoded);
    }

    /** What the command counts while it waits. If it cannot be encoded, sending it reports that. */
    long waitingBytes(C command) {
        try {
            return WaitingBytes.of(Payload.wrap(codec.encodeCommand(command)));
        } catch (Throwable e) {
            return WaitingBytes.of(Payload.EMPTY);
        }
    }

    public CompletionStage<Outcome<OpenedSession>> openSession(Duration within) {
        return requestRaw(ClientRequest.Kind.OPEN_SESSION, Payload.EMPTY, within)
                .thenApply(o -> mapped(o, Requester::opened));
    }

    public CompletionStage<Outcome<EntryId>> closeSession(EntryId session, Duration within) {
        return requestRaw(ClientRequest.Kind.CLOSE_SESSION, SessionFormat.encode(session), within)
                .thenApply(Requester::entry);
    }

    private static OpenedSession opened(Outcome.Done<Payload> done) {
        return SessionFormat.opened(done.result(), done.at());
    }

    /** Sends an administrative request whose result is an entry id. */
    public CompletionStage<Outcome<EntryId>> requestRaw(ClientRequest.Kind kind, Duration within) {
        return requestRaw(kind, Payload.EMPTY, within).thenApply(Requester::entry);
    }

    /** Sends a request whose payload and result do not pass through the codec. */
    public CompletionStage<Outcome<Payload>> requestRaw(
            ClientRequest.Kind kind, Payload payload, Duration within) {
        return send(new ClientRequest(kind, payload, bounded(within), outcome -> {}));
    }

    /** Long-polls a node. {@link WatchFormat} encodes the payload. */
    CompletionStage<Outcome<Payload>> watch(Payload watch, Duration within) {
        return requestRaw(ClientRequest.Kind.WATCH, watch, within);
    }

    /** Whether the actor system has terminated. */
    boolean isTerminated() {
        return terminated.isDone();
    }

    Codec<C, R> codec() {
        return codec;
    }

    /**
     * @param request has a {@link #bounded} timeout. Its outcome consumer is replaced
     */
    private CompletableFuture<Outcome<Payload>> send(ClientRequest request) {
        if (terminated.isDone()) return CompletableFuture.completedFuture(rejectedAtShutdown());
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        receiver.accept(
                request.withOutcomeConsumer(response -> callbacks.complete(outcome, response)));
        long limit = request.within().toNanos() + GRACE.toNanos();
        callbacks.completeAfter(outcome, request.isWrite() ? LATE_WRITE : LATE_READ, limit);
        return outcome;
    }

    /** Replaces the result with its entry id. */
    public static Outcome<EntryId> entry(Outcome<Payload> outcome) {
        return mapped(outcome, Outcome.Done::at);
    }

    /** Decodes the result of {@code Done}. An undecodable result becomes {@code Unknown}. */
    public static <T> Outcome<T> mapped(
            Outcome<Payload> outcome, Function<Outcome.Done<Payload>, T> reading) {
        if (outcome instanceof Outcome.Rejected<Payload> o) {
            return new Outcome.Rejected<>(o.rejection());
        }
        if (outcome instanceof Outcome.Unknown<Payload> o) {
            return new Outcome.Unknown<>(o.reason());
        }
        Outcome.Done<Payload> done = (Outcome.Done<Payload>) outcome;
        try {
            return new Outcome.Done<>(reading.apply(done), done.at(), done.ageMillis());
        } catch (Throwable e) {
            return new Outcome.Unknown<>(
                    "done at "
                            + done.at()
                            + ", but the reply cannot be read: "
                            + FailureText.part(e));
        }
    }

    /** Clamps a timeout to between zero and one day, which all timers accept. */
    public static Duration bounded(Duration within) {
        if (within.isNegative()) return Duration.ZERO;
        return within.compareTo(WITHIN_MAX) > 0 ? WITHIN_MAX : within;
    }

    private CompletionStage<Outcome<R>> rejected(Rejection rejection) {
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(rejection));
    }

    private static <R> Outcome<R> rejectedAtShutdown() {
        return new Outcome.Rejected<>(new Rejection.NotServing(ENDED));
    }

    private Outcome<R> decoded(Outcome<Payload> outcome) {
        return mapped(outcome, done -> codec.decodeReply(done.result().toByteArray()));
    }
}
