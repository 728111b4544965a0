package io.ringfence.internal.replica;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.Reservation;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.message.LeaderMessage;
import io.ringfence.internal.message.ReplicaMessage;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the leader on this node has reserved in its epoch, such as timestamps, and the queries that
 * wait for more. A query arrives here only after a quorum confirmed the epoch, and a reservation
 * ends with its epoch. So an old leader gives nothing away.
 */
final class LeaderReservations<S, C, R> {
    private final Duration ahead;
    private final ActorRef<RouterMessage> settled;
    private final List<ReplicaMessage.RunQuery> waiting = new ArrayList<>();
    private Optional<ReplicaMessage.ReportResults> leader = Optional.empty();
    private Optional<Reservation<S, C, R>> held = Optional.empty();

    /** The state machine has yet to give the reservation of this epoch. */
    private boolean due;

    /** A command that reserves more has no outcome yet. */
    private boolean asked;

    /**
     * @param settled gets what became of the commands that reserve
     */
    LeaderReservations(Duration ahead, ActorRef<RouterMessage> settled) {
        this.ahead = ahead;
        this.settled = settled;
    }

    /** Those of the replica with that actor. */
    static <S, C, R> LeaderReservations<S, C, R> of(
            ActorContext<ReplicaMessage> context, GroupContext shared) {
        return new LeaderReservations<>(
                shared.settings().reserveAhead(),
                context.messageAdapter(RouterMessage.Settled.class, ReplicaMessage.Reserved::new)
                        .unsafeUpcast());
    }

    /** An epoch begins. Queries that waited in an earlier one have their outcome. */
    void begin(ReplicaMessage.ReportResults serving) {
        leader = Optional.of(serving);
        held = Optional.empty();
        due = true;
        asked = false;
        waiting.clear();
    }

    /** The answer to a query; empty while it waits for more to use up. */
    Optional<Outcome<Payload>> answer(ReplicaMessage.RunQuery query, Machine<S, C, R> machine) {
        if (query.clockMillis().isEmpty()) return Optional.of(machine.query(query.query()));
        long clockMillis = query.clockMillis().getAsLong();
        Optional<Outcome<Payload>> answer =
                machine.answer(
                        query.query(),
                        (state, wanted) ->
                                held(machine)
                                        .flatMap(left -> left.use(state, clockMillis, wanted))
                                        .map(use -> used(use, machine.codec()))
                                        .orElseGet(() -> Optional.of(machine.ask(state, wanted))));
        if (answer.isEmpty()) waiting.add(query);
        return answer;
    }

    /** Asked for by the first query of an epoch, so that an exception rejects only that query. */
    private Optional<Reservation<S, C, R>> held(Machine<S, C, R> machine) {
        if (due) {
            held = requireNonNull(machine.rules().reservation(ahead), "reservation returned null");
            due = false;
        }
        return held;
    }

    private Optional<R> used(Reservation.Use<S, C, R> use, Codec<C, R> codec) {
        held = Optional.of(use.left());
        use.reserve().ifPresent(command -> reserve(Payload.wrap(codec.encodeCommand(command))));
        return use.reply();
    }

    /** One at a time, by the number of its epoch: what an older one asked for is not ours. */
    private void reserve(Payload command) {
        if (asked) return;
        asked = true;
        ReplicaMessage.ReportResults to = leader.orElseThrow();
        long epoch = to.epoch().value();
        to.to().tell(new LeaderMessage.Submit(epoch, command, Optional.empty(), settled));
    }

    /** Takes the outcome. Returns the queries that waited for it, which have to run again. */
    List<ReplicaMessage.RunQuery> onReserved(RouterMessage.Settled m, Machine<S, C, R> machine) {
        if (leader.filter(l -> l.epoch().value() == m.id()).isEmpty()) return List.of();
        List<ReplicaMessage.RunQuery> released = release();
        Optional<Rejection> rejection = add(m.outcome(), machine);
        if (rejection.isEmpty()) {
            return released.stream().map(LeaderReservations::thatWaited).toList();
        }
        Outcome<Payload> outcome = new Outcome.Rejected<>(rejection.get());
        released.forEach(query -> tell(query, outcome));
        return List.of();
    }

    /** Why nothing was added, if so. Nobody was given any of it in either case. */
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

    static void tell(ReplicaMessage.RunQuery query, Outcome<Payload> outcome) {
        query.replyTo().tell(new LeaderMessage.QueryAnswered(query.request(), outcome));
    }

    /** What was just reserved is good for this query, at any time. */
    private static ReplicaMessage.RunQuery thatWaited(ReplicaMessage.RunQuery q) {
        return new ReplicaMessage.RunQuery(
                q.request(), q.at(), q.query(), OptionalLong.of(0), q.replyTo());
    }

    /** Those who wait, who wait no more: when the replica begins again, an outcome may be lost. */
    List<ReplicaMessage.RunQuery> release() {
        List<ReplicaMessage.RunQuery> released = List.copyOf(waiting);
        waiting.clear();
        asked = false;
        return released;
    }
}
