package io.ringfence.http.internal.routes;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.http.internal.message.PercentEncoding;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Body;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.token.Right;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.ConditionFailed;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Handles the requests for a single key. Throws a {@link Refusal} 400 for an invalid one. */
record KeyRequests(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
    CompletionStage<Response> get(Request request, String encoded) {
        String key = PercentEncoding.decode("key", encoded);
        Get get = Refusal.validated(() -> new Get(key));
        return Outcomes.toResponse(
                read(request, get), done -> RegistryResponses.toGet(request, done));
    }

    /** Runs the query with the timeout and the consistency of the request. */
    CompletionStage<Outcome<SuiteReply>> read(Request request, SuiteCommand query) {
        Duration within = Requests.timeout(request, settings);
        Consistency consistency = Requests.consistency(request);
        return (consistency.isByReplica() ? group.handle() : group.toLeader())
                .query(query, consistency, within);
    }

    CompletionStage<Response> delete(Request request, String encoded) {
        String key = PercentEncoding.decode("key", encoded);
        Match match = Match.of(request);
        Refusal.validated(() -> new Delete(key, match.condition()));
        Duration within = Requests.timeout(request, settings);
        return Outcomes.toResponse(
                write(key, match, within, condition -> new Delete(key, condition)),
                done -> RegistryResponses.toDelete(key, done));
    }

    /** Validates the headers before it reads the body, and the body before it submits. */
    CompletionStage<Response> put(Request request, String encoded, Body.Limit limit) {
        String key = PercentEncoding.decode("key", encoded);
        Match match = Match.of(request);
        Put empty = Refusal.validated(() -> new Put(key, Payload.EMPTY, match.condition()));
        SuiteCommand checked = withLease(request, empty);
        Duration within = Requests.timeout(request, settings);
        // This throws if the group is unavailable, so that no body is read in vain.
        group.toLeader();
        Function<Payload, CompletionStage<Outcome<SuiteReply>>> write =
                value -> write(key, match, within, c -> withLease(request, new Put(key, value, c)));
        return Outcomes.toResponse(
                request.body(limit, within).thenCompose(write),
                done -> RegistryResponses.toPut(key, checked, done));
    }

    /**
     * The precondition of a write.
     *
     * @param anyOf the acceptable versions, if {@code If-Match} lists several or is {@code *}
     */
    private record Match(
            Condition condition, Optional<Predicate<Index>> anyOf, Optional<InSession> session) {
        static Match of(Request request) {
            Optional<InSession> session = SessionHeaders.of(request);
            Optional<Predicate<Index>> anyOf = Requests.anyOf(request);
            if (anyOf.isPresent() && session.isPresent()) {
                throw Refusal.badRequest(
                        "a write in a session allows only one version in If-Match");
            }
            Condition condition = anyOf.isPresent() ? Condition.NONE : Requests.condition(request);
            return new Match(condition, anyOf, session);
        }
    }

    private CompletionStage<Outcome<SuiteReply>> write(
            String key, Match match, Duration within, Function<Condition, SuiteCommand> command) {
        if (match.anyOf().isPresent()) {
            return writeIfAny(key, match.anyOf().get(), Deadline.after(within), command);
        }
        SuiteCommand write = command.apply(match.condition());
        return Outcomes.submitted(group.toLeader(), write, match.session(), within);
    }

    /**
     * A command can compare only one version. For several, this reads the key first, and retries if
     * the key changed before the write.
     */
    private CompletionStage<Outcome<SuiteReply>> writeIfAny(
            String key,
            Predicate<Index> anyOf,
            Deadline deadline,
            Function<Condition, SuiteCommand> command) {
        return group.toLeader()
                .query(new Get(key), deadline.left())
                .thenCompose(
                        read -> {
                            if (!(read instanceof Outcome.Done<SuiteReply> done)) {
                                return CompletableFuture.completedFuture(read);
                            }
                            Optional<Index> current =
                                    done.result() instanceof Value value
                                            ? Optional.of(value.version())
                                            : Optional.empty();
                            if (current.filter(anyOf).isEmpty()) {
                                return CompletableFuture.completedFuture(
                                        done.map(value -> new ConditionFailed(current)));
                            }
                            Condition same = new Condition.IfVersion(current.get());
                            return group.toLeader().submit(command.apply(same), deadline.left());
                        })
                .thenCompose(
                        outcome ->
                                !deadline.isOver() && matchesNow(outcome, anyOf)
                                        ? writeIfAny(key, anyOf, deadline, command)
                                        : CompletableFuture.completedFuture(outcome));
    }

    /** Whether the condition failed although the key's current version is acceptable. */
    private static boolean matchesNow(Outcome<SuiteReply> outcome, Predicate<Index> anyOf) {
        return outcome instanceof Outcome.Done<SuiteReply> done
                && done.result() instanceof ConditionFailed refused
                && refused.current().filter(anyOf).isPresent();
    }

    /** {@code ?lease=NAME&token=EPOCH/INDEX} attaches the key to the lease with that token. */
    private static SuiteCommand withLease(Request request, Put put) {
        Optional<String> lease = request.query("lease");
        Optional<String> token = request.query("token");
        if (lease.isEmpty() && token.isEmpty()) return put;
        if (lease.isEmpty() || token.isEmpty()) {
            throw Refusal.badRequest(
                    "lease and token must be given together: ?lease=jobs&token=3/17");
        }
        request.caller().require(Right.READ_LEASES, lease.get());
        EntryId held = LeaseBody.token(token.get());
        return Refusal.validated(() -> new PutEphemeral(put, lease.get(), held));
    }
}
