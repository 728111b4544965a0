package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.ringfence.api.Outcome.Done;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.RegistryReply.ConditionFailed;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Item;
import io.ringfence.machines.RegistryReply.Listing;
import io.ringfence.machines.RegistryReply.NotFound;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.util.List;
import java.util.Map;

/** Turns the registry's replies into HTTP responses. */
final class RegistryResponses {
    private static final String TAG = "ETag";

    private RegistryResponses() {}

    static Response toPut(String key, SuiteCommand put, Done<SuiteReply> done) {
        if (done.result() instanceof Fenced r && put instanceof PutEphemeral p) {
            return LeaseResponses.fenced(p.lease(), p.token(), r);
        }
        if (done.result() instanceof Stored r) return written(key, r.version(), done.at());
        if (done.result() instanceof ConditionFailed r) return conditionFailed(r);
        throw unexpectedReply(done);
    }

    static Response toDelete(String key, Done<SuiteReply> done) {
        if (done.result() instanceof Deleted r) return written(key, r.version(), done.at());
        if (done.result() instanceof ConditionFailed r) return conditionFailed(r);
        if (done.result() instanceof NotFound) return notFound(done);
        throw unexpectedReply(done);
    }

    static Response toGet(Request request, Done<SuiteReply> done) {
        if (done.result() instanceof NotFound) return notFound(done);
        if (!(done.result() instanceof Value r)) throw unexpectedReply(done);
        Response response =
                Requests.isKnown(request, r.version())
                        ? Response.withoutBody(304)
                        : Response.of(200, Response.BYTES, r.bytes().toByteArray());
        return response.with(TAG, tag(r.version())).with(readAt(done));
    }

    static Response toList(Done<SuiteReply> done) {
        if (!(done.result() instanceof Listing r)) throw unexpectedReply(done);
        JsonObject body =
                JsonObject.with("items", r.items().stream().map(RegistryResponses::item).toList())
                        .and("more", r.more());
        body.putAll(Json.entryId(done.at()));
        return Json.response(200, body).with(readAt(done));
    }

    private static Map<String, Object> item(Item item) {
        return JsonObject.with("key", item.key())
                .and("version", item.version().value())
                .and("bytes", item.bytes());
    }

    private static Response written(String key, Index version, EntryId at) {
        // Built by hand, because this is the hot path of every write.
        StringBuilder json = new StringBuilder(96 + key.length()).append("{\"key\":\"");
        JsonStringEncoder.getInstance().quoteAsString(key, json);
        json.append("\",\"version\":").append(version.value());
        json.append(",\"epoch\":").append(at.epoch().value());
        json.append(",\"index\":").append(at.index().value()).append('}');
        return Json.response(json.toString()).with(TAG, tag(version));
    }

    private static Response conditionFailed(ConditionFailed r) {
        Problem problem =
                Problem.rejected(
                        412,
                        r.current()
                                .map(version -> "the key has version " + version)
                                .orElse("there is no such key"));
        Long current = r.current().map(Index::value).orElse(null);
        return problem.with("currentVersion", current).response();
    }

    private static Response notFound(Done<SuiteReply> done) {
        return Problem.rejected(404, "there is no such key").response().with(readAt(done));
    }

    private static String tag(Index version) {
        return "\"" + version + "\"";
    }

    /** Headers that identify the state that was read, and bound its staleness. */
    private static List<Response.Header> readAt(Done<SuiteReply> done) {
        return List.of(
                new Response.Header("Ringfence-Epoch", done.at().epoch().toString()),
                new Response.Header("Ringfence-Index", done.at().index().toString()),
                new Response.Header("Ringfence-Age-Millis", Long.toString(done.ageMillis())));
    }

    private static AssertionError unexpectedReply(Done<SuiteReply> done) {
        return new AssertionError("the registry answered " + done.result());
    }
}
