package io.ringfence.internal.request;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.internal.message.LeaderMessage;
import io.ringfence.internal.message.ReaderMessage;
import io.ringfence.internal.message.ReaderMessage.Take;
import io.ringfence.internal.message.ReplicaMessage;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Local.Tick;
import io.ringfence.protocol.replica.ReplicaReads;
import io.ringfence.protocol.replica.ReplicaReads.Verdict;
import io.ringfence.protocol.replica.ReplicaState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Serves reads from this node's replica: from its current state, or once that includes a given
 * entry. While there are reads, it polls the leader's commit index, to bound their staleness. It
 * also serves reads without a leader.
 */
public final class ReaderActor extends AbstractBehavior<ReaderMessage> {
    /** The leader's response to the confirmation request with that number and send time. */
    private record Confirmed(long number, Tick asked, Outcome<Payload> outcome)
            implements ReaderMessage {}

    private record Ran(LeaderMessage.QueryAnswered answer) implements ReaderMessage {}

    private record Wake() implements ReaderMessage {}

    /**
     * A pending read.
     *
     * @param questions the number of confirmation requests sent before it arrived
     * @param first whether it follows an idle period, and so waits for a confirmation
     * @param running whether it was passed to the replica
     */
    private record Reading(
            ClientRequest request, Tick taken, long questions, boolean first, boolean running) {
        private boolean isOver(Tick now) {
            return age(now) >= request.within().toMillis();
        }

        private long age(Tick now) {
            return now.nowMillis() - taken.nowMillis();
        }

        private Reading run() {
            return new Reading(request, taken, questions, first, true);
        }
    }

    /** The polling interval, and so the usual bound on staleness. */
    private static final Duration PERIOD = Duration.ofMillis(500);

    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** Polling continues this long after a read, so that the next read need not wait. */
    private static final Duration ATTENTION = Duration.ofSeconds(10);

    /** How long the first read after an idle period waits for a confirmation. */
    private static final Duration WORD = Duration.ofMillis(100);

    private final GroupContext shared;
    private final TimerScheduler<ReaderMessage> timers;
    private final ActorRef<ReplicaMessage> replica;
    private final ActorRef<RouterMessage> router;
    private final ActorRef<LeaderMessage.QueryAnswered> ears;
    private final Map<Long, Reading> readings = new LinkedHashMap<>();
    private final Freshness freshness;
    private long questions;
    private boolean asking;
    private Tick lastAsked;
    private Tick lastTaken;
    private Optional<Confirmed> confirmed = Optional.empty();
    private long last;

    public static Behavior<ReaderMessage> create(
            GroupContext shared, ActorRef<ReplicaMessage> replica, ActorRef<RouterMessage> router) {
        Behavior<ReaderMessage> begun =
                Behaviors.setup(
                        context ->
                                Behaviors.withTimers(
                                        timers ->
                                                new ReaderActor(
                                                        context, timers, shared, replica, router)));
        return Behaviors.supervise(begun).onFailure(SupervisorStrategy.restart());
    }

    private ReaderActor(
            ActorContext<ReaderMessage> context,
            TimerScheduler<ReaderMessage> timers,
            GroupContext shared,
            ActorRef<ReplicaMessage> replica,
            ActorRef<RouterMessage> router) {
        super(context);
        context.setLoggerName(ReaderActor.class);
        this.shared = shared;
        this.timers = timers;
        this.replica = replica;
        this.router = router;
        this.ears = context.messageAdapter(LeaderMessage.QueryAnswered.class, Ran::new);
        this.lastAsked = shared.timers().tick();
        this.lastTaken = lastAsked;
        this.freshness = new Freshness(lastAsked);
        // Random, so that late responses to an earlier instance match no request.
        this.last = lastAsked.chance() >>> 2;
    }

    @Override
    public Receive<ReaderMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, this::onTake)
                .onMessage(Confirmed.class, this::onConfirmed)
                .onMessage(Ran.class, this::onRan)
                .onMessage(Wake.class, m -> onWake())
                .onSignal(PreRestart.class, m -> onEnd("this node's reader failed"))
                .onSignal(PostStop.class, m -> onEnd("this node stops"))
                .build();
    }

    private Behavior<ReaderMessage> onTake(Take m) {
        ClientRequest request = shared.metrics().router().measured(m.request());
        if (readings.size() >= shared.settings().requestsMax()) {
            long retryAfter = shared.settings().tick().toMillis();
            request.outcome().accept(new Outcome.Rejected<>(new Rejection.Overloaded(retryAfter)));
            return this;
        }
        lastTaken = shared.timers().tick();
        boolean first = !timers.isTimerActive(new Wake());
        if (first) timers.startTimerWithFixedDelay(new Wake(), shared.settings().tick());
        boolean recovering = request.within().compareTo(WORD.multipliedBy(3)) > 0;
        readings.put(
                ++last, new Reading(request, lastTaken, questions, first && recovering, false));
        look(last);
        // Only the leader knows whether the awaited entry exists at all.
        if (readings.containsKey(last) && !readings.get(last).running()) confirm();
        return this;
    }

    private void look(long id) {
        Reading reading = readings.get(id);
        // The client has to retry at another node.
        Optional<String> stopped = shared.published().stopped();
        if (stopped.isPresent()) {
            end(id, notServing(stopped.get()));
            return;
        }
        Optional<PublishedState.View> view = shared.published().replica();
        if (reading.running() || view.isEmpty() || awaitsWord(reading)) return;
        Verdict verdict =
                ReplicaReads.judge(view.get().state(), view.get().applied(), wanted(reading));
        if (verdict instanceof Verdict.Refuse v) {
            end(id, new Outcome.Rejected<>(v.rejection()));
        } else if (verdict instanceof Verdict.Run v) {
            readings.put(id, reading.run());
            Payload query = reading.request().payload();
            replica.tell(
                    new ReplicaMessage.RunQuery(id, v.at(), query, OptionalLong.empty(), ears));
        }
    }

    private boolean awaitsWord(Reading reading) {
        boolean heard = confirmed.filter(c -> c.number() > reading.questions()).isPresent();
        return reading.first() && !heard && reading.age(shared.timers().tick()) < WORD.toMillis();
    }

    private ReplicaReads.Wanted wanted(Reading reading) {
        Optional<Index> committed =
                confirmed
                        .filter(c -> c.number() > reading.questions())
                        .map(c -> ((Outcome.Done<Payload>) c.outcome()).at().index());
        return new ReplicaReads.Wanted(
                reading.request().consistency().epoch(),
                reading.request().consistency().index(),
                committed);
    }

    /** Requests the leader's commit index (Raft's ReadIndex), one request at a time. */
    private void confirm() {
        if (asking) return;
        asking = true;
        long number = ++questions;
        Tick now = shared.timers().tick();
        lastAsked = now;
        ActorRef<ReaderMessage> self = getContext().getSelf();
        ClientRequest request =
                new ClientRequest(
                        ClientRequest.Kind.CONFIRM,
                        Payload.EMPTY,
                        PATIENCE,
                        outcome -> self.tell(new Confirmed(number, now, outcome)));
        router.tell(new RouterMessage.Take(request));
    }

    private Behavior<ReaderMessage> onConfirmed(Confirmed m) {
        asking = false;
        if (!(m.outcome() instanceof Outcome.Done<Payload> done)) return this;
        confirmed = Optional.of(m);
        freshness.confirmed(m.asked(), done.at().index());
        checkAll();
        // Reads that arrived after this request was sent need a new one.
        if (readings.values().stream().anyMatch(r -> !r.running() && r.questions() >= m.number())) {
            confirm();
        }
        return this;
    }

    private void checkAll() {
        List.copyOf(readings.keySet()).forEach(this::look);
    }

    private Behavior<ReaderMessage> onRan(Ran m) {
        Reading reading = readings.get(m.answer().request());
        if (reading != null) end(m.answer().request(), aged(m.answer().outcome()));
        return this;
    }

    private Outcome<Payload> aged(Outcome<Payload> outcome) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return outcome;
        long stamp = shared.published().replica().map(v -> stamp(v.state(), done)).orElse(0L);
        long age = freshness.ageMillis(done.at().index(), stamp, shared.timers().tick());
        return new Outcome.Done<>(done.result(), done.at(), age);
    }

    /** The timestamp of the entry by the leader's clock; 0 when it is no longer in the log. */
    private static long stamp(ReplicaState state, Outcome.Done<Payload> done) {
        Log log = state.log();
        return log.holds(done.at()) ? log.stampAt(done.at().index()) : 0;
    }

    private Behavior<ReaderMessage> onWake() {
        Tick now = shared.timers().tick();
        List.copyOf(readings.entrySet()).stream()
                .filter(entry -> entry.getValue().isOver(now))
                .forEach(entry -> end(entry.getKey(), late(entry.getValue().request())));
        checkAll();
        boolean watched = now.nowMillis() - lastTaken.nowMillis() < ATTENTION.toMillis();
        if (readings.isEmpty() && !watched) timers.cancel(new Wake());
        else if (now.nowMillis() - lastAsked.nowMillis() >= PERIOD.toMillis()) confirm();
        return this;
    }

    private static Outcome<Payload> late(ClientRequest request) {
        String waited = "the replica of this node did not answer within ";
        if (!request.consistency().index().equals(Index.ZERO)) {
            waited = "entry " + request.consistency().index() + " did not reach this node within ";
        }
        return notServing(waited + request.within().toMillis() + " ms");
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    private void end(long id, Outcome<Payload> outcome) {
        readings.remove(id).request().outcome().accept(outcome);
    }

    private Behavior<ReaderMessage> onEnd(String reason) {
        List.copyOf(readings.keySet()).forEach(id -> end(id, notServing(reason)));
        return this;
    }
}
