package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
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

/** Parses requests for a single key. Throws a {@link Refusal} 400 for an invalid one. */
final class KeyRequests {

    private final HttpSettings settings;
    private final OperatedGroup<SuiteCommand, SuiteReply> group;

    KeyRequests(HttpSettings settings, OperatedGroup<SuiteCommand, SuiteReply> group) {
        this.settings = settings;
        this.group = group;
    }

    /**
     * A validated request.
     *
     * @param within the client's timeout
     * @param submitter submits the request once, given its body. Throws a {@link Refusal} if the
     *     group is unavailable. Its stage may never complete if the node shuts down
     * @param responder turns the result into a response
     */
    record Parsed(
            Duration within,
            Function<Payload, CompletionStage<Outcome<SuiteReply>>> submitter,
            Function<Outcome.Done<SuiteReply>, Response> responder) {
        CompletionStage<Outcome<SuiteReply>> submit(Payload body) {
            return submitter.apply(body);
        }

        Response respond(Outcome<SuiteReply> outcome) {
            return outcome instanceof Outcome.Done<SuiteReply> done
                    ? responder.apply(done)
                    : Problem.of(outcome).response();
        }
    }

    /** Throws a {@link Refusal} if the group is unavailable, so that no body is read in vain. */
    void checkGroup() {
        group.toLeader();
    }

    Parsed get(String key, Request request) {
        Get get = Refusal.validated(() -> new Get(key));
        Duration within = Requests.timeout(request, settings);
        Consistency consistency = Requests.consistency(request);
        return new Parsed(
                within,
                none ->
                        (consistency.isByReplica() ? group.handle() : group.toLeader())
                                .query(get, consistency, within),
                done -> RegistryResponses.toGet(request, done));
    }

    Parsed delete(String key, Request request) {
        Match match = Match.of(request);
        Delete delete = Refusal.validated(() -> new Delete(key, match.condition()));
        Duration within = Requests.timeout(request, settings);
        return new Parsed(
                within,
                none ->
                        writeIfMatches(
                                key,
                                match,
                                within,
                                condition ->
                                        submitted(
                                                new Delete(delete.key(), condition),
                                                match.session(),
                                                within)),
                done -> RegistryResponses.toDelete(key, done));
    }

    Parsed put(String key, Request request) {
        Match match = Match.of(request);
        Put empty = Refusal.validated(() -> new Put(key, Payload.EMPTY, match.condition()));
        SuiteCommand checked = withLease(request, empty);
        Duration within = Requests.timeout(request, settings);
        return new Parsed(
                within,
                value ->
                        writeIfMatches(
                                key,
                                match,
                                within,
                                condition -> {
                                    Put put = new Put(key, value, condition);
                                    return submitted(
                                            withLease(request, put), match.session(), within);
                                }),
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

    /**
     * A command can compare only one version. For several, this reads the key first, and retries if
     * the key changed before the write.
     */
    private CompletionStage<Outcome<SuiteReply>> writeIfMatches(
            String key,
            Match match,
            Duration within,
            Function<Condition, CompletionStage<Outcome<SuiteReply>>> write) {
        if (match.anyOf().isEmpty()) return write.apply(match.condition());
        long endNanos = System.nanoTime() + within.toNanos();
        return group.toLeader()
                .query(new Get(key), Consistency.LINEARIZABLE, within)
                .thenCompose(
                        read -> {
                            if (!(read instanceof Outcome.Done<SuiteReply> done)) {
                                return CompletableFuture.completedFuture(read);
                            }
                            Optional<Index> current =
                                    done.result() instanceof Value value
                                            ? Optional.of(value.version())
                                            : Optional.empty();
                            if (current.filter(match.anyOf().get()).isEmpty()) {
                                return CompletableFuture.completedFuture(
                                        new Outcome.Done<>(
                                                new ConditionFailed(current), done.at()));
                            }
                            return write.apply(new Condition.IfVersion(current.get()));
                        })
                .thenCompose(
                        outcome -> {
                            Duration left = Duration.ofNanos(endNanos - System.nanoTime());
                            boolean inTime = left.compareTo(Duration.ofMillis(1)) >= 0;
                            return inTime && matchesNow(outcome, match.anyOf().get())
                                    ? writeIfMatches(key, match, left, write)
                                    : CompletableFuture.completedFuture(outcome);
                        });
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

    private CompletionStage<Outcome<SuiteReply>> submitted(
            SuiteCommand command, Optional<InSession> session, Duration within) {
        GroupHandle<SuiteCommand, SuiteReply> leader = group.toLeader();
        return session.isPresent()
                ? leader.submit(command, session.get(), within)
                : leader.submit(command, within);
    }
}
