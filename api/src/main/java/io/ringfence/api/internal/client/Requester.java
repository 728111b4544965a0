package io.ringfence.api.internal.client;

import akka.actor.typed.ActorSystem;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Encodes a group's commands and queries, and decodes its replies. Clients on a node and in a
 * service share this class. Thread-safe. The returned stages never complete exceptionally.
 */
public final class Requester<C, R> {
    // The receiver enforces the deadline. The only guard, after this margin, covers a receiver that
    // is busy, or whose actor system has terminated.
    private static final Duration GRACE = Duration.ofSeconds(1);
    private static final String ENDED = "this node stops";
    private static final String LATE = "no answer in time: this node is busy, or it stops";

    private static final Outcome<Payload> LATE_WRITE = new Outcome.Unknown<>(LATE);
    private static final Outcome<Payload> LATE_READ =
            new Outcome.Rejected<>(new Rejection.NotServing(LATE));

    private final Codec<C, R> codec;
    private final int commandBytesMax;
    private final int messageBytesMax;
    private final Consumer<ClientRequest> receiver;
    private final CompletableFuture<?> terminated;
    private final OpenSessions sessions;
    private final Callbacks callbacks;
    private final Predicate<C> keyed;
    private volatile Submissions submissions = Submissions.UNOBSERVED;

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
        this.messageBytesMax = SizeLimits.messageBytes(system.settings().config());
        this.terminated = system.getWhenTerminated().toCompletableFuture();
        this.receiver = receiver;
        this.callbacks = callbacks;
        this.sessions = new OpenSessions(system, this::closeSession);
        this.keyed = any -> false;
    }

    private Requester(Requester<C, R> shared, Predicate<C> keyed) {
        this.codec = shared.codec;
        this.commandBytesMax = shared.commandBytesMax;
        this.messageBytesMax = shared.messageBytesMax;
        this.terminated = shared.terminated;
        this.receiver = shared.receiver;
        this.callbacks = shared.callbacks;
        this.sessions = shared.sessions;
        this.submissions = shared.submissions;
        this.keyed = keyed;
    }

    /** The same client, which marks those queries and watches as {@link Operation#keyed}. */
    Requester<C, R> keyedIf(Predicate<C> hasKey) {
        return new Requester<>(this, hasKey);
    }

    boolean isKeyed(C query) {
        return keyed.test(query);
    }

    /** Completes the stages that the application gets from this client. */
    public Callbacks callbacks() {
        return callbacks;
    }

    /** The sessions whose commands are numbered here. */
    OpenSessions sessions() {
        return sessions;
    }

    public void observeBy(Submissions observer) {
        submissions = observer;
    }

    Submissions submissions() {
        return submissions;
    }

    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return submissions.submit(
                command, metadata, all -> command(command, Optional.empty(), all, within));
    }

    public CompletionStage<Outcome<R>> submit(C command, InSession in, Duration within) {
        return submissions.submit(
                command, Map.of(), all -> command(command, Optional.of(in), all, within));
    }

    CompletionStage<Outcome<R>> command(
            C command, Optional<InSession> in, Metadata metadata, Duration within) {
        return request(command, payload -> new Operation.Command(payload, in, metadata), within);
    }

    public CompletionStage<Outcome<R>> query(C query, Consistency consistency, Duration within) {
        return query(query, consistency, isKeyed(query), within);
    }

    CompletionStage<Outcome<R>> query(
            C query, Consistency consistency, boolean byKey, Duration within) {
        return request(query, payload -> new Operation.Query(payload, consistency, byKey), within);
    }

    private CompletionStage<Outcome<R>> request(
            C request, Function<Payload, Operation> operation, Duration within) {
        Payload payload;
        try {
            payload = Payload.wrap(codec.encodeCommand(request));
        } catch (Throwable e) {
            return rejected(new Rejection.BadRequest(FailureText.of(e)));
        }
        int bytesMax =
                payload.size() > commandBytesMax && isLargeRepair(payload)
                        ? messageBytesMax
                        : commandBytesMax;
        if (payload.size() > bytesMax) {
            return rejected(new Rejection.TooLarge(payload.size(), bytesMax));
        }
        return send(operation.apply(payload), within).thenApply(this::decoded);
    }

    private boolean isLargeRepair(Payload command) {
        return codec instanceof MachineOfKinds.Commands<?, ?> kinds && kinds.isLargeRepair(command);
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
        return send(new Operation.OpenSession(), within)
                .thenApply(o -> mapped(o, Requester::opened));
    }

    public CompletionStage<Outcome<EntryId>> closeSession(EntryId session, Duration within) {
        return requestEntry(new Operation.CloseSession(session), within);
    }

    private static OpenedSession opened(Outcome.Done<Payload> done) {
        return SessionFormat.opened(done.result(), done.at());
    }

    /** Sends a request whose result is an entry id. */
    public CompletionStage<Outcome<EntryId>> requestEntry(Operation operation, Duration within) {
        return send(operation, within).thenApply(Requester::entry);
    }

    /** Sends a command that is already encoded. */
    public CompletionStage<Outcome<Payload>> submitRaw(
            Payload command, Metadata metadata, Duration within) {
        return send(new Operation.Command(command, Optional.empty(), metadata), within);
    }

    /** Long-polls a node. {@link WatchFormat} encodes the payload. */
    CompletionStage<Outcome<Payload>> watch(Payload watch, Duration within) {
        return send(new Operation.Watch(watch), within);
    }

    /** Whether the actor system has terminated. */
    boolean isTerminated() {
        return terminated.isDone();
    }

    Codec<C, R> codec() {
        return codec;
    }

    /** Sends a request whose payload and result do not pass through the codec. */
    public CompletionStage<Outcome<Payload>> send(Operation operation, Duration within) {
        if (terminated.isDone()) return rejected(new Rejection.NotServing(ENDED));
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        Consumer<Outcome<Payload>> complete = response -> callbacks.complete(outcome, response);
        ClientRequest request = new ClientRequest(operation, Deadline.bounded(within), complete);
        receiver.accept(request);
        long limit = request.within().toNanos() + GRACE.toNanos();
        callbacks.completeAfter(outcome, operation.isWrite() ? LATE_WRITE : LATE_READ, limit);
        return outcome;
    }

    /** Replaces the result with its entry id. */
    public static Outcome<EntryId> entry(Outcome<Payload> outcome) {
        return mapped(outcome, Outcome.Done::at);
    }

    /** Decodes the result of {@code Done}. An undecodable result becomes {@code Unknown}. */
    public static <T> Outcome<T> mapped(
            Outcome<Payload> outcome, Function<Outcome.Done<Payload>, T> reading) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return notDone(outcome);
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

    /** The same {@code Rejected} or {@code Unknown}, for a result of another type. */
    public static <T> Outcome<T> notDone(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> o
                ? new Outcome.Rejected<>(o.rejection())
                : new Outcome.Unknown<>(((Outcome.Unknown<?>) outcome).reason());
    }

    public static <T> CompletableFuture<Outcome<T>> rejected(Rejection rejection) {
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(rejection));
    }

    private Outcome<R> decoded(Outcome<Payload> outcome) {
        return mapped(outcome, done -> codec.decodeReply(done.result().toByteArray()));
    }
}
