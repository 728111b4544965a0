package io.ringfence.http.internal.routes;

import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.ListLeases;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.InSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * {@code /v1/leases}, {@code /v1/leases/NAME} and {@code /v1/leases/NAME/check}; a slash in a name
 * is percent-encoded.
 */
record LeaseRoutes(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
    private static final int LISTING = 100;
    private static final String NAME = "lease's name";
    private static final Body.Limit BODY = Body.Limit.of("a request for a lease", 4096);

    void addTo(Routes routes) {
        String one = "/v1/leases/" + Routes.NAME;
        Access read = Access.toName(Right.READ_LEASES, NAME);
        Access write = Access.toName(Right.WRITE_LEASES, NAME);
        routes.on("GET", "/v1/leases", Access.toPrefix(Right.READ_LEASES), this::list)
                .on(
                        "POST",
                        one + "/check",
                        read,
                        (r, name) -> on(r, name, (n, b) -> new Check(n, b.token())))
                .on("GET", one, read, this::one)
                .on("POST", one, write, (r, name) -> on(r, name, LeaseRoutes::acquire))
                .on("PUT", one, write, (r, name) -> on(r, name, LeaseRoutes::renew))
                .on(
                        "DELETE",
                        one,
                        write,
                        (r, name) -> on(r, name, (n, b) -> new Release(n, b.token())));
    }

    private static LeaseCommand acquire(String name, LeaseBody body) {
        return new Acquire(name, body.holder(), body.ttlMillis());
    }

    private static LeaseCommand renew(String name, LeaseBody body) {
        return new Renew(name, body.token(), body.ttlIfAny());
    }

    private CompletionStage<Response> list(Request request) {
        String prefix = request.query("prefix").orElse("");
        String after = request.query("after").orElse("");
        int limit = Requests.number(request, "limit", LISTING);
        ListLeases query = Refusal.validated(() -> new ListLeases(prefix, after, limit));
        return query(request, query, LeaseResponses::toList);
    }

    private CompletionStage<Response> one(Request request, String encoded) {
        String name = PercentEncoding.decode(NAME, encoded);
        ListLeases first = new ListLeases(name, "", 1);
        return query(request, first, done -> LeaseResponses.toGet(name, done));
    }

    /** A linearizable read. */
    private CompletionStage<Response> query(
            Request request,
            ListLeases query,
            Function<Outcome.Done<SuiteReply>, Response> answer) {
        Duration within = Requests.timeout(request, settings);
        return Outcomes.toResponse(group.toLeader().query(query, within), answer);
    }

    /** Validates the entire request before it submits the command. */
    private CompletionStage<Response> on(
            Request request, String encoded, BiFunction<String, LeaseBody, LeaseCommand> factory) {
        String name = PercentEncoding.decode(NAME, encoded);
        Duration within = Requests.timeout(request, settings);
        Optional<String> token = request.query("token");
        Optional<InSession> session = SessionHeaders.of(request);
        return request.body(BODY, within)
                .thenApply(bytes -> LeaseBody.of(bytes.toByteArray(), token))
                .thenApply(body -> Refusal.validated(() -> factory.apply(name, body)))
                .thenCompose(command -> submit(command, session, within));
    }

    private CompletionStage<Response> submit(
            LeaseCommand command, Optional<InSession> session, Duration within) {
        return Outcomes.toResponse(
                Outcomes.submitted(group.toLeader(), command, session, within),
                done -> LeaseResponses.of(command, done.result()));
    }
}
