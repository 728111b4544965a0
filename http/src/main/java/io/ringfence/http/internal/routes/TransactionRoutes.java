package io.ringfence.http.internal.routes;

import io.ringfence.api.Outcome.Done;
import io.ringfence.http.internal.message.Json;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.Caller;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.Transaction;
import io.ringfence.machines.Transaction.Check;
import io.ringfence.machines.TransactionReply;
import io.ringfence.protocol.InSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/transactions}: applies several key operations atomically. */
final class TransactionRoutes {
    /** A transaction may be several times larger in JSON than as a command. */
    private static final int BODY_BYTES_MAX = 2 * 1024 * 1024;

    private final HttpSettings settings;
    private final OperatedGroup<SuiteCommand, SuiteReply> group;
    private final Body.Limit limit;

    /**
     * @param commandBytesMax the limit that is reported for an oversized body
     */
    TransactionRoutes(
            HttpSettings settings,
            OperatedGroup<SuiteCommand, SuiteReply> group,
            int commandBytesMax) {
        this.settings = settings;
        this.group = group;
        this.limit =
                new Body.Limit(BODY_BYTES_MAX, Body.tooLarge("a transaction", commandBytesMax));
    }

    void addTo(Routes routes) {
        routes.on("POST", "/v1/transactions", Access.toSome(Right.READ_KEYS), this::submit);
    }

    private CompletionStage<Response> submit(Request request) {
        Duration within = Requests.timeout(request, settings);
        Optional<InSession> session = SessionHeaders.of(request);
        return request.body(limit, within)
                .thenApply(body -> TransactionJson.read(Json.read(body.toByteArray())))
                .thenCompose(transaction -> submit(request, transaction, session, within));
    }

    private CompletionStage<Response> submit(
            Request request,
            Transaction transaction,
            Optional<InSession> session,
            Duration within) {
        authorize(request.caller(), transaction);
        return Outcomes.toResponse(
                Outcomes.submitted(group.toLeader(), transaction, session, within),
                done -> response(transaction, done));
    }

    /** The caller needs the rights for both branches, whichever is executed. */
    private static void authorize(Caller caller, Transaction transaction) {
        transaction.checks().forEach(check -> authorize(caller, check));
        transaction.then().forEach(operation -> authorize(caller, operation));
        transaction.otherwise().forEach(operation -> authorize(caller, operation));
    }

    private static void authorize(Caller caller, Check check) {
        if (check instanceof Check.Version c) caller.require(Right.READ_KEYS, c.key());
        else if (check instanceof Check.Absent c) caller.require(Right.READ_KEYS, c.key());
        else if (check instanceof Check.Value c) caller.require(Right.READ_KEYS, c.key());
        else if (check instanceof Check.Held c) caller.require(Right.READ_LEASES, c.lease());
        else throw new AssertionError("no right for " + check);
    }

    private static void authorize(Caller caller, RegistryCommand operation) {
        if (operation instanceof Get o) caller.require(Right.READ_KEYS, o.key());
        else if (operation instanceof Put o) caller.require(Right.WRITE_KEYS, o.key());
        else if (operation instanceof Delete o) caller.require(Right.WRITE_KEYS, o.key());
        else throw new AssertionError("no right for " + operation);
    }

    private static Response response(Transaction transaction, Done<SuiteReply> done) {
        TransactionReply reply = (TransactionReply) done.result();
        return Json.response(
                200, TransactionJson.answer(transaction, new Done<>(reply, done.at())));
    }
}
