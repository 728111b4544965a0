package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Request;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Submits the request of a route, and turns its outcome into a response. */
final class Outcomes {
    /** How long past its timeout a request may run before its outcome is unknown. */
    static final Duration GRACE = Duration.ofSeconds(2);

    private Outcomes() {}

    /** Submits the command, in a session if the request's headers name one. */
    static CompletionStage<Outcome<SuiteReply>> submitted(
            Request request,
            SuiteCommand command,
            Duration within,
            GroupHandle<SuiteCommand, SuiteReply> handle) {
        return SessionHeaders.of(request)
                .map(session -> handle.submit(command, session, within))
                .orElseGet(() -> handle.submit(command, within));
    }

    /** Always yields a response, even if the actor system terminates meanwhile. */
    static <R> CompletionStage<Response> toResponse(
            CompletionStage<Outcome<R>> outcome,
            Duration within,
            Function<Outcome.Done<R>, Response> answer) {
        return withTimeout(outcome, within)
                .thenApply(
                        o ->
                                o instanceof Outcome.Done<R> done
                                        ? answer.apply(done)
                                        : Problem.of(o).response());
    }

    /**
     * The outcome, or {@code Unknown} if the stage fails or outlasts the timeout and the grace
     * period.
     */
    static <R> CompletableFuture<Outcome<R>> withTimeout(
            CompletionStage<Outcome<R>> outcome, Duration within) {
        CompletableFuture<Outcome<R>> first = new CompletableFuture<>();
        outcome.whenComplete(
                (o, failure) ->
                        first.complete(
                                failure == null
                                        ? o
                                        : new Outcome.Unknown<>("no outcome: " + failure)));
        return first.completeOnTimeout(
                new Outcome.Unknown<>("no outcome within " + within.toMillis() + " ms"),
                within.plus(GRACE).toMillis(),
                TimeUnit.MILLISECONDS);
    }
}
