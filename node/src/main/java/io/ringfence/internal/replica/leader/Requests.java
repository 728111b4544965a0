package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.ServingText;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.metrics.LeaderMetrics;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Membership;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The pending requests of a leader. Each gets exactly one outcome. */
final class Requests {
    /**
     * The requesting router, its id for the request, and what ends the span of a traced command.
     */
    record Caller(long id, ActorRef<RouterMessage> replyTo, Consumer<Outcome<?>> span) {
        Caller(long id, ActorRef<RouterMessage> replyTo) {
            this(id, replyTo, outcome -> {});
        }
    }

    private record Proposed(Caller caller, long startNanos) {}

    private record Accepted(EntryId entry, Caller caller, long startNanos) {}

    private record Reading(Payload query, Caller caller, long startNanos) {}

    private final LeaderMetrics metrics;
    private final ResponseBatches responses;
    private final Map<Long, Proposed> commands = new HashMap<>();
    private final Map<Index, Accepted> accepted = new LinkedHashMap<>();
    private final Map<Long, Reading> queries = new HashMap<>();
    private final List<Caller> promotions = new ArrayList<>();
    private final Map<Long, Caller> memberRequests = new HashMap<>();
    private long lastNumber;

    static Requests of(GroupContext shared, ResponseBatches responses) {
        return new Requests(shared.clock().tick().chance(), shared.metrics().leader(), responses);
    }

    /** {@code first} is random, so that late responses to an earlier instance match no request. */
    Requests(long first, LeaderMetrics metrics, ResponseBatches responses) {
        this.metrics = metrics;
        this.responses = responses;
        this.lastNumber = first >>> 2;
    }

    /** Registers a command, and returns the number that identifies it to the rules. */
    long command(Caller caller) {
        commands.put(++lastNumber, new Proposed(caller, metrics.now()));
        return lastNumber;
    }

    long query(Payload query, Caller caller) {
        queries.put(++lastNumber, new Reading(query, caller, metrics.now()));
        return lastNumber;
    }

    long memberRequests(Caller caller) {
        memberRequests.put(++lastNumber, caller);
        return lastNumber;
    }

    /** Registers the request, and returns the message for the rules. */
    Message register(Operation operation, Caller caller, GroupContext shared) {
        if (operation instanceof Operation.Query m) {
            long query = query(m.payload(), caller);
            return m.consistency().isByLease()
                    ? shared.clock().leaseRead(query)
                    : new Local.Read(query);
        }
        if (operation instanceof Operation.Command m && !m.metadata().isEmpty()) {
            Consumer<Outcome<?>> span = shared.traces().commit(m.metadata());
            return Proposals.of(
                    m, command(new Caller(caller.id(), caller.replyTo(), span)), shared);
        }
        long number = operation.isAboutMembers() ? memberRequests(caller) : command(caller);
        return Proposals.of(operation, number, shared);
    }

    /** Completes a membership read. Returns false if the request is of another kind. */
    boolean completeMembersRead(long request, LeaderState state) {
        if (!memberRequests.containsKey(request)) return false;
        Optional<Membership> now = state.replication().map(Replication::membership);
        now.ifPresentOrElse(
                m -> settleMembers(request, MembersFormat.done(m.members(), m.changedBy())),
                () -> reject(request, new Rejection.NotServing(ServingText.of(state.serving()))));
        return true;
    }

    void settleMembers(long request, Outcome<Payload> outcome) {
        Caller caller = memberRequests.remove(request);
        if (caller != null) responses.add(caller, outcome);
    }

    /** Registers an operator's request for a new epoch. */
    void promotion(Caller caller) {
        promotions.add(caller);
    }

    /** Completes the requests for a new epoch, once its no-op entry is committed. */
    void served(EntryId fence) {
        promotions.forEach(
                caller -> responses.add(caller, new Outcome.Done<>(Payload.EMPTY, fence)));
        promotions.clear();
    }

    /** Ignores requests for a new epoch or about the membership: a drain does not wait for them. */
    boolean isEmpty() {
        return commands.isEmpty() && accepted.isEmpty() && queries.isEmpty();
    }

    /** The query for the local replica, once the epoch is confirmed; empty if it was abandoned. */
    Optional<ReplicaMessage.RunQuery> queryToRun(
            LeaderAction.AllowRead a, ActorRef<LeaderMessage.QueryAnswered> replyTo) {

        return Optional.ofNullable(queries.get(a.request()))
                .map(
                        q ->
                                new ReplicaMessage.RunQuery(
                                        a.request(), a.at(), q.query(), a.time(), true, replyTo));
    }

    /** Completes a request for the commit index. Returns false if it is of another kind. */
    boolean confirmed(long request, EntryId committed, ReadTime time) {
        Proposed taken = commands.remove(request);
        if (taken == null) return false;
        responses.add(taken.caller(), new Outcome.Done<>(time.encode(), committed));
        return true;
    }

    /** Binds the command to its entry. It completes when the local replica applies that entry. */
    void accept(long request, EntryId entry) {
        Proposed taken = commands.remove(request);
        accepted.put(entry.index(), new Accepted(entry, taken.caller(), taken.startNanos()));
    }

    /** Ignores an abandoned request, which already has its outcome. */
    void reject(long request, Rejection rejection) {
        Proposed taken = commands.remove(request);
        Reading reading = queries.remove(request);
        Outcome<Payload> outcome = new Outcome.Rejected<>(rejection);
        settleMembers(request, outcome);
        if (taken != null) responses.add(taken.caller(), outcome);
        if (reading != null) responses.add(reading.caller(), outcome);
    }

    /**
     * The result of an entry. Ignored when no request here waits for it, because a restarted local
     * replica reports all of them again.
     */
    void applied(LeaderMessage.Result result) {
        Index index = result.entry().index();
        Accepted waiting = accepted.get(index);
        if (waiting == null || !waiting.entry().equals(result.entry())) return;
        accepted.remove(index);
        metrics.committed(waiting.startNanos());
        if (result.fencesToken()) metrics.fencedToken();
        responses.addReply(waiting.caller(), result.outcome(), true);
    }

    /** Ignores an abandoned query, which already has its outcome. */
    void queryCompleted(long request, Outcome<Payload> outcome) {
        Reading reading = queries.remove(request);
        if (reading == null) return;
        metrics.read(reading.startNanos());
        responses.addReply(reading.caller(), outcome, false);
    }

    /** Rejects entries that were never sent, and queries. Sent entries have an unknown outcome. */
    void abandon(Index unsentFrom, String reason) {
        Rejection rejection = new Rejection.NotServing(reason);
        for (Accepted a : accepted.values()) {
            boolean sent = a.entry().index().isBefore(unsentFrom);
            responses.add(
                    a.caller(),
                    sent ? new Outcome.Unknown<>(reason) : new Outcome.Rejected<>(rejection));
        }
        accepted.clear();
        queries.values().forEach(q -> responses.add(q.caller(), new Outcome.Rejected<>(rejection)));
        queries.clear();
    }

    /** Completes all requests, as unknown unless they were certainly not applied. */
    void abandonAll(String reason) {
        Rejection rejection = new Rejection.NotServing(reason);
        // No new epoch was served here, so the router retries at the next leader.
        promotions.forEach(caller -> responses.add(caller, new Outcome.Rejected<>(rejection)));
        promotions.clear();
        memberRequests
                .values()
                .forEach(caller -> responses.add(caller, new Outcome.Unknown<>(reason)));
        memberRequests.clear();
        commands.values().forEach(p -> responses.add(p.caller(), new Outcome.Unknown<>(reason)));
        commands.clear();
        accepted.values().forEach(a -> responses.add(a.caller(), new Outcome.Unknown<>(reason)));
        accepted.clear();
        queries.values().forEach(q -> responses.add(q.caller(), new Outcome.Rejected<>(rejection)));
        queries.clear();
    }
}
