package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.replica.group.Initialization;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** {@code /v1/init} creates those of the groups that do not exist. */
public record InitRoute(HttpSettings settings, Map<String, OperatedGroup<?, ?>> groups) {
    public void addTo(Routes routes) {
        routes.on("POST", "/v1/init", Access.OPERATE, this::init);
    }

    private CompletionStage<Response> init(Request request) {
        Map<String, GroupHandle<?, ?>> handles = new LinkedHashMap<>();
        groups.forEach((name, group) -> handles.put(name, group.handle()));
        return Initialization.ofAll(handles, Requests.timeout(request, settings.forOperators()))
                .thenApply(InitRoute::response);
    }

    private static Response response(Outcome<List<String>> outcome) {
        return outcome instanceof Outcome.Done<List<String>> done
                ? Json.response(200, Map.of("created", done.result()))
                : Problem.of(outcome).response();
    }
}
