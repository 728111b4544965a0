package io.ringfence.internal.replica.core;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.Reservation;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.ReadTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the leader on this node has reserved in its epoch, such as timestamps, and the queries that
 * wait for more. A query arrives here only after a quorum confirmed the epoch, and a reservation
 * ends with its epoch. So a stale leader hands out nothing.
 */
final class LeaderReservations<S, C, R> {
    private final Duration ahead;
    private final ActorRef<RouterMessage> settled;
    private final List<ReplicaMessage.RunQuery> waiting = new ArrayList<>();
    private Optional<ReplicaMessage.ReportResults> leader = Optional.empty();
    private Optional<Reservation<S, C, R>> held = Optional.empty();

    /** Whether this epoch's reservation has yet to be obtained from the state machine. */
    private boolean due;

    /** Whether a command that reserves more is in flight. */
    private boolean reserving;

    /** {@code settled} receives the outcomes of the reserving commands. */
    LeaderReservations(Duration ahead, ActorRef<RouterMessage> settled) {
        this.ahead = ahead;
        this.settled = settled;
    }

    static <S, C, R> LeaderReservations<S, C, R> of(
            ActorContext<ReplicaMessage> context, GroupContext shared) {
        return new LeaderReservations<>(
                shared.settings().reserveAhead(),
                context.messageAdapter(RouterMessage.Settled.class, ReplicaMessage.Reserved::new)
                        .unsafeUpcast());
    }

    /** Starts an epoch. Queries that waited in an earlier one have already been completed. */
    void startEpoch(ReplicaMessage.ReportResults serving) {
        leader = Optional.of(serving);
        held = Optional.empty();
        due = true;
        reserving = false;
        waiting.clear();
    }

    /** The outcome of a query; empty if it has to wait for a larger reservation. */
    Optional<Outcome<Payload>> answer(ReplicaMessage.RunQuery query, Machine<S, C, R> machine) {
        ReadTime time = query.time();
        if (!query.confirmed()) return Optional.of(machine.queries().query(query.query(), time));
        Optional<Outcome<Payload>> answer =
                machine.queries()
                        .answer(
                                query.query(),
                                (state, wanted) -> reply(machine, state, time, wanted));
        if (answer.isEmpty()) waiting.add(query);
        return answer;
    }

    private Optional<R> reply(Machine<S, C, R> machine, S state, ReadTime time, C query) {
        return held(machine)
                .flatMap(left -> left.use(state, time.timeMillis(), time.steadyMillis(), query))
                .map(use -> used(use, machine.codec()))
                .orElseGet(() -> Optional.of(machine.queries().call(state, time, query)));
    }

    /** Obtained lazily by an epoch's first query, so that an exception rejects only that query. */
    private Optional<Reservation<S, C, R>> held(Machine<S, C, R> machine) {
        if (due) {
            held =
                    requireNonNull(
                            machine.stateMachine().reservation(ahead), "reservation returned null");
            due = false;
        }
        return held;
    }

    private Optional<R> used(Reservation.Use<S, C, R> use, Codec<C, R> codec) {
        held = Optional.of(use.left());
        use.reserve().ifPresent(command -> reserve(Payload.wrap(codec.encodeCommand(command))));
        return use.reply();
    }

    /** One command at a time. Its request id is the epoch, so that stale outcomes are ignored. */
    private void reserve(Payload command) {
        if (reserving) return;
        reserving = true;
        ReplicaMessage.ReportResults to = leader.orElseThrow();
        long epoch = to.epoch().value();
        to.to().tell(new LeaderMessage.Request(epoch, settled, new Operation.Command(command)));
    }

    /** Handles the outcome, and returns the waiting queries that have to run again. */
    List<ReplicaMessage.RunQuery> onReserved(RouterMessage.Settled m, Machine<S, C, R> machine) {
        if (leader.filter(l -> l.epoch().value() == m.id()).isEmpty()) return List.of();
        List<ReplicaMessage.RunQuery> released = release();
        Optional<Rejection> rejection = add(m.outcome(), machine);
        if (rejection.isEmpty()) {
            return released.stream().map(LeaderReservations::afterWaiting).toList();
        }
        Outcome<Payload> outcome = new Outcome.Rejected<>(rejection.get());
        released.forEach(query -> respond(query, outcome));
        return List.of();
    }

    /** Extends the reservation, or returns why not. Nothing has been handed out in either case. */
    private Optional<Rejection> add(Outcome<Payload> outcome, Machine<S, C, R> machine) {
        if (outcome instanceof Outcome.Rejected<Payload> o) return Optional.of(o.rejection());
        if (outcome instanceof Outcome.Unknown<Payload> o) {
            return Optional.of(new Rejection.NotServing(o.reason()));
        }
        try {
            byte[] reply = ((Outcome.Done<Payload>) outcome).result().toByteArray();
            R reserved = machine.codec().decodeReply(reply);
            held =
                    held(machine)
                            .map(left -> requireNonNull(left.plus(reserved), "plus returned null"));
            return Optional.empty();
        } catch (Throwable e) {
            return Optional.of(machine.rejection("adding to a reservation", e));
        }
    }

    static void respond(ReplicaMessage.RunQuery query, Outcome<Payload> outcome) {
        query.replyTo().tell(new LeaderMessage.QueryAnswered(query.request(), outcome));
    }

    /** A query that waited may use the new reservation, whatever the clock says. */
    private static ReplicaMessage.RunQuery afterWaiting(ReplicaMessage.RunQuery q) {
        return new ReplicaMessage.RunQuery(
                q.request(), q.at(), q.query(), ReadTime.ZERO, true, q.replyTo());
    }

    /** Removes and returns the waiting queries; also at a reset, which may lose the outcome. */
    List<ReplicaMessage.RunQuery> release() {
        List<ReplicaMessage.RunQuery> released = List.copyOf(waiting);
        waiting.clear();
        reserving = false;
        return released;
    }
}
