package io.ringfence.http.internal.routes;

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
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.util.concurrent.CompletionStage;

/** {@code /v1/registry} and {@code /v1/registry/KEY}; a key may contain slashes. */
final class RegistryRoutes {
    private static final int LISTING = 100;

    private final KeyRequests keys;
    private final Body.Limit valueLimit;

    RegistryRoutes(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
        this.keys = new KeyRequests(settings, group);
        this.valueLimit = Body.Limit.of("a value", settings.valueBytesMax());
    }

    void addTo(Routes routes) {
        String key = "/v1/registry/" + Routes.REST;
        Access write = Access.toName(Right.WRITE_KEYS, "key");
        routes.on("GET", "/v1/registry", Access.toPrefix(Right.READ_KEYS), this::list)
                .on("GET", key, Access.toName(Right.READ_KEYS, "key"), keys::get)
                .on("PUT", key, write, (request, name) -> keys.put(request, name, valueLimit))
                .on("DELETE", key, write, keys::delete);
    }

    private CompletionStage<Response> list(Request request) {
        String prefix = request.query("prefix").orElse("");
        String after = request.query("after").orElse("");
        int limit = Requests.number(request, "limit", LISTING);
        ListKeys list = Refusal.validated(() -> new ListKeys(prefix, after, limit));
        return Outcomes.toResponse(keys.read(request, list), RegistryResponses::toList);
    }
}
