package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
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
     * @param submitting submits the request once, given its body. Throws a {@link Refusal} if the
     *     group is unavailable. Its stage may never complete if the node shuts down
     * @param answering turns the result into a response
     */
    record Understood(
            Duration within,
            Function<Payload, CompletionStage<Outcome<SuiteReply>>> submitting,
            Function<Outcome.Done<SuiteReply>, Response> answering) {
        CompletionStage<Outcome<SuiteReply>> submit(Payload body) {
            return submitting.apply(body);
        }

        Response answer(Outcome<SuiteReply> outcome) {
            return outcome instanceof Outcome.Done<SuiteReply> done
                    ? answering.apply(done)
                    : Problem.of(outcome).response();
        }
    }

    /** Throws a {@link Refusal} if the group is unavailable, so that no body is read in vain. */
    void checkGroup() {
        group.toLeader();
    }

    Understood get(String key, Request head) {
        Get get = Refusal.legal(() -> new Get(key));
        Duration within = Requests.timeout(head, settings);
        Consistency consistency = Requests.consistency(head);
        return new Understood(
                within,
                none ->
                        (consistency.isByReplica() ? group.handle() : group.toLeader())
                                .query(get, consistency, within),
                done -> Answers.toGet(head, done));
    }

    Understood delete(String key, Request head) {
        Match match = Match.of(head);
        Delete delete = Refusal.legal(() -> new Delete(key, match.condition()));
        Duration within = Requests.timeout(head, settings);
        return new Understood(
                within,
                none ->
                        whenItMatches(
                                key,
                                match,
                                within,
                                condition ->
                                        submitted(
                                                new Delete(delete.key(), condition),
                                                match.session(),
                                                within)),
                done -> Answers.toDelete(key, done));
    }

    Understood put(String key, Request head) {
        Match match = Match.of(head);
        Put empty = Refusal.legal(() -> new Put(key, Payload.EMPTY, match.condition()));
        SuiteCommand checked = underLease(head, empty);
        Duration within = Requests.timeout(head, settings);
        return new Understood(
                within,
                value ->
                        whenItMatches(
                                key,
                                match,
                                within,
                                condition -> {
                                    Put put = new Put(key, value, condition);
                                    return submitted(
                                            underLease(head, put), match.session(), within);
                                }),
                done -> Answers.toPut(key, checked, done));
    }

    /**
     * The precondition of a write.
     *
     * @param anyOf the acceptable versions, if {@code If-Match} lists several or is {@code *}
     */
    private record Match(
            Condition condition, Optional<Predicate<Index>> anyOf, Optional<InSession> session) {
        static Match of(Request head) {
            Optional<InSession> session = SessionHeaders.of(head);
            Optional<Predicate<Index>> anyOf = Requests.anyOf(head);
            if (anyOf.isPresent() && session.isPresent()) {
                throw Refusal.badRequest(
                        "a write in a session allows only one version in If-Match");
            }
            Condition condition = anyOf.isPresent() ? Condition.NONE : Requests.condition(head);
            return new Match(condition, anyOf, session);
        }
    }

    /**
     * A command can compare only one version. For several, this reads the key first, and retries if
     * the key changed before the write.
     */
    private CompletionStage<Outcome<SuiteReply>> whenItMatches(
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
                                    ? whenItMatches(key, match, left, write)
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
    private static SuiteCommand underLease(Request head, Put put) {
        Optional<String> lease = head.query("lease");
        Optional<String> token = head.query("token");
        if (lease.isEmpty() && token.isEmpty()) return put;
        if (lease.isEmpty() || token.isEmpty()) {
            throw Refusal.badRequest(
                    "lease and token must be given together: ?lease=jobs&token=3/17");
        }
        head.caller().require(Right.READ_LEASES, lease.get());
        EntryId held = LeaseBody.token(token.get());
        return Refusal.legal(() -> new PutEphemeral(put, lease.get(), held));
    }

    private CompletionStage<Outcome<SuiteReply>> submitted(
            SuiteCommand command, Optional<InSession> session, Duration within) {
        GroupHandle<SuiteCommand, SuiteReply> leader = group.toLeader();
        return session.isPresent()
                ? leader.submit(command, session.get(), within)
                : leader.submit(command, within);
    }
}
