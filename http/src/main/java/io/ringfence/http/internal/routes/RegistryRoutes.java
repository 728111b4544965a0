package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Consistency;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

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
                .on("GET", key, Access.toName(Right.READ_KEYS, "key"), this::getOrDelete)
                .on("PUT", key, write, this::write)
                .on("DELETE", key, write, this::getOrDelete);
    }

    private CompletionStage<Response> getOrDelete(Request request, String encoded) {
        String key = PercentEncoding.decode("key", encoded);
        KeyRequests.Parsed parsed =
                request.method().equals("DELETE")
                        ? keys.delete(key, request)
                        : keys.get(key, request);
        return submit(parsed, Payload.EMPTY);
    }

    /** Validates the headers before it reads the body, and the body before it submits. */
    private CompletionStage<Response> write(Request request, String encoded) {
        KeyRequests.Parsed put = keys.put(PercentEncoding.decode("key", encoded), request);
        keys.checkGroup();
        return request.body(valueLimit, put.within()).thenCompose(value -> submit(put, value));
    }

    private static CompletionStage<Response> submit(KeyRequests.Parsed request, Payload body) {
        return Outcomes.withTimeout(request.submit(body), request.within())
                .thenApply(request::respond);
    }

    private CompletionStage<Response> list(Request request) {
        String prefix = request.query("prefix").orElse("");
        String after = request.query("after").orElse("");
        int limit = Requests.number(request, "limit", LISTING);
        ListKeys list = Refusal.validated(() -> new ListKeys(prefix, after, limit));
        Duration within = Requests.timeout(request, settings);
        Consistency consistency = Requests.consistency(request);
        GroupHandle<SuiteCommand, SuiteReply> handle =
                consistency.isByReplica() ? group.handle() : group.toLeader();
        return Outcomes.toResponse(
                handle.query(list, consistency, within), within, RegistryResponses::toList);
    }
}
