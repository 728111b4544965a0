package io.ringfence.http;

import io.ringfence.GroupHandle;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** {@code /v1/registry} and {@code /v1/registry/KEY}; a key may contain slashes. */
final class RegistryRoutes {
    private static final int LISTING = 100;

    private final HttpSettings settings;
    private final OperatedGroup<SuiteCommand, SuiteReply> group;
    private final KeyRequests keys;
    private final Body.Limit valueLimit;

    RegistryRoutes(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
        this.settings = settings;
        this.group = group;
        this.keys = new KeyRequests(settings, group);
        this.valueLimit = Body.Limit.of("a value", settings.valueBytesMax());
    }

    void addTo(Routes routes) {
        String key = "/v1/registry/" + Routes.REST;
        Access write = Access.toName(Right.WRITE_KEYS, "key");
        routes.on("GET", "/v1/registry", Access.toPrefix(Right.READ_KEYS), this::list)
                .on("GET", key, Access.toName(Right.READ_KEYS, "key"), this::answer)
                .on("PUT", key, write, this::write)
                .on("DELETE", key, write, this::answer);
    }

    private CompletionStage<Response> answer(Request request, String encoded) {
        String key = PercentEncoding.decode("key", encoded);
        KeyRequests.Understood understood =
                request.method().equals("DELETE")
                        ? keys.delete(key, request)
                        : keys.get(key, request);
        return submit(understood, Payload.EMPTY);
    }

    /** Everything is checked before the body is read, and the body before anything is submitted. */
    private CompletionStage<Response> write(Request request, String encoded) {
        KeyRequests.Understood put = keys.put(PercentEncoding.decode("key", encoded), request);
        keys.checkGroup();
        return request.body(valueLimit, put.within()).thenCompose(value -> submit(put, value));
    }

    private static CompletionStage<Response> submit(KeyRequests.Understood request, Payload body) {
        return inTime(request.submit(body), request.within()).thenApply(request::answer);
    }

    private CompletionStage<Response> list(Request request) {
        String prefix = request.query("prefix").orElse("");
        String after = request.query("after").orElse("");
        int limit = Requests.number(request, "limit", LISTING);
        ListKeys list = Requests.legal(() -> new ListKeys(prefix, after, limit));
        return query(request, list, Answers::toList);
    }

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

    private CompletionStage<Response> query(
            Request request,
            RegistryCommand query,
            Function<Outcome.Done<SuiteReply>, Response> answer) {
        Duration within = Requests.timeout(request, settings);
        Consistency consistency = Requests.consistency(request);
        GroupHandle<SuiteCommand, SuiteReply> handle =
                consistency.isByReplica() ? group.handle() : group.toLeader();
        return answered(handle.query(query, consistency, within), within, answer);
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
                late(within), within.plus(KeyRequests.GRACE).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The outcome when the deadline passes without one. */
    static <R> Outcome<R> late(Duration within) {
        return new Outcome.Unknown<>("no outcome within " + within.toMillis() + " ms");
    }
}
