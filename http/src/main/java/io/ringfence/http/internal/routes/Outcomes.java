package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Submits the request of a route, and turns its outcome into a response. */
final class Outcomes {
    /** How long past its timeout a request may run before its outcome is unknown. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private Outcomes() {}

    /** Submits the command, in the session if there is one. */
    static CompletionStage<Outcome<SuiteReply>> submitted(
            GroupHandle<SuiteCommand, SuiteReply> handle,
            SuiteCommand command,
            Optional<InSession> session,
            Duration within) {
        return session.isPresent()
                ? handle.submit(command, session.get(), within)
                : handle.submit(command, within);
    }

    static <R> CompletionStage<Response> toResponse(
            CompletionStage<Outcome<R>> outcome, Function<Outcome.Done<R>, Response> answer) {
        return outcome.thenApply(
                o ->
                        o instanceof Outcome.Done<R> done
                                ? answer.apply(done)
                                : Problem.of(o).response());
    }

    /** The response of an operation whose result is an entry. */
    static Response entry(Outcome.Done<EntryId> done) {
        return Json.response(200, Json.entryId(done.result()));
    }

    /**
     * The outcome, or {@code Unknown} if the stage fails or outlasts the timeout and the grace
     * period. Only operations that wait for more than the router need this: a request to the router
     * has an outcome in time, even if the actor system terminates meanwhile.
     */
    static <R> CompletableFuture<Outcome<R>> withTimeout(
            CompletionStage<Outcome<R>> outcome, Duration within) {
        return outcome.exceptionally(failure -> new Outcome.Unknown<>("no outcome: " + failure))
                .toCompletableFuture()
                .completeOnTimeout(
                        new Outcome.Unknown<>("no outcome within " + within.toMillis() + " ms"),
                        within.plus(GRACE).toMillis(),
                        TimeUnit.MILLISECONDS);
    }
}
