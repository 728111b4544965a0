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
    /** How much longer than its timeout a request may take before it is given up. */
    static final Duration GRACE = Duration.ofSeconds(2);

    private Outcomes() {}

    /** A write of the session that its headers name, if they do. */
    static CompletionStage<Outcome<SuiteReply>> submitted(
            Request request,
            SuiteCommand command,
            Duration within,
            GroupHandle<SuiteCommand, SuiteReply> handle) {
        return SessionHeaders.of(request)
                .map(session -> handle.submit(command, session, within))
                .orElseGet(() -> handle.submit(command, within));
    }

    /** One answer for each request, also when the actor system ends under its feet. */
    static <R> CompletionStage<Response> answered(
            CompletionStage<Outcome<R>> outcome,
            Duration within,
            Function<Outcome.Done<R>, Response> answer) {
        return inTime(outcome, within)
                .thenApply(
                        o ->
                                o instanceof Outcome.Done<R> done
                                        ? answer.apply(done)
                                        : Problem.of(o).response());
    }

    /** Its one outcome, at the latest a moment after its time. */
    static <R> CompletableFuture<Outcome<R>> inTime(
            CompletionStage<Outcome<R>> outcome, Duration within) {
        CompletableFuture<Outcome<R>> first = new CompletableFuture<>();
        outcome.whenComplete(
                (o, failure) ->
                        first.complete(
                                failure == null
                                        ? o
                                        : new Outcome.Unknown<>("no outcome: " + failure)));
        return first.completeOnTimeout(
                late(within), within.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The outcome when the deadline passes without one. */
    static <R> Outcome<R> late(Duration within) {
        return new Outcome.Unknown<>("no outcome within " + within.toMillis() + " ms");
    }
}
