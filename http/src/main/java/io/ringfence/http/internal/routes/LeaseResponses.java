package io.ringfence.http.internal.routes;

import io.ringfence.api.Outcome.Done;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Response;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseListing;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Full;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import java.util.Map;

/** Turns replies about leases into HTTP responses. */
final class LeaseResponses {
    private LeaseResponses() {}

    static Response of(LeaseCommand command, SuiteReply reply) {
        if (reply instanceof Granted r) return granted(r.token(), r.expiresInMillis());
        if (reply instanceof Released r) return granted(r.token(), 0);
        if (reply instanceof Held r) return held(command.name(), r);
        if (reply instanceof Fenced r) return fenced(command.name(), token(command), r);
        if (reply instanceof Full r) {
            return Problem.rejected(409, "all of " + r.leasesMax() + " leases are held").response();
        }
        throw new AssertionError("unexpected reply to a lease command: " + reply);
    }

    private static EntryId token(LeaseCommand command) {
        if (command instanceof Renew c) return c.token();
        if (command instanceof Release c) return c.token();
        if (command instanceof Check c) return c.token();
        throw new AssertionError("no token in " + command);
    }

    static Response toList(Done<SuiteReply> done) {
        LeaseListing listing = listing(done);
        return Json.response(
                200,
                JsonObject.with(
                                "items",
                                listing.items().stream().map(LeaseResponses::item).toList())
                        .and("more", listing.more()));
    }

    /**
     * @param done a listing with the name as its prefix, in which the lease itself comes first
     */
    static Response toGet(String name, Done<SuiteReply> done) {
        return listing(done).items().stream()
                .filter(item -> item.name().equals(name))
                .findFirst()
                .map(item -> Json.response(200, item(item)))
                .orElseGet(() -> Problem.rejected(404, "nobody holds " + name).response());
    }

    private static LeaseListing listing(Done<SuiteReply> done) {
        if (done.result() instanceof LeaseListing listing) return listing;
        throw new AssertionError("unexpected reply to a lease listing: " + done.result());
    }

    private static Map<String, Object> item(LeaseListing.Item item) {
        return JsonObject.with("name", item.name())
                .and("holder", item.holder())
                .and("token", Json.entryId(item.token()))
                .and("expiresInMillis", item.expiresInMillis());
    }

    private static Response granted(EntryId token, long expiresInMillis) {
        return Json.response(
                200,
                JsonObject.with("token", Json.entryId(token))
                        .and("expiresInMillis", expiresInMillis));
    }

    private static Response held(String name, Held r) {
        String detail =
                "%s is held by %s for another %d ms"
                        .formatted(name, r.holder(), r.expiresInMillis());
        return conflict("held", detail)
                .with("holder", r.holder())
                .with("expiresInMillis", r.expiresInMillis())
                .response();
    }

    /**
     * @param token the rejected token
     */
    static Response fenced(String name, EntryId token, Fenced r) {
        String detail =
                r.isExpired(token)
                        ? "the lease " + name + " has expired: acquire it again"
                        : "this token is no longer valid: "
                                + r.current()
                                        .map(last -> "the last token of " + name + " is " + last)
                                        .orElse("nobody holds " + name);
        return conflict("fenced", detail)
                .with("current", r.current().map(Json::entryId).orElse(null))
                .response();
    }

    /** Nothing was applied, as with {@code rejected}, but the outcome names the reason. */
    private static Problem conflict(String outcome, String detail) {
        return new Problem(409, outcome, detail, Map.of());
    }
}
