package io.ringfence.internal.replica.request;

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
import io.ringfence.api.internal.client.Actors;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.client.WaitingBytes;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReaderMessage;
import io.ringfence.internal.replica.message.ReaderMessage.Take;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.Tick;
import io.ringfence.protocol.internal.replica.ReplicaReads;
import io.ringfence.protocol.internal.replica.ReplicaReads.Verdict;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves reads from this node's replica: from its current state, or once that includes a given
 * entry. While there are reads, it polls the leader's commit index, to bound their staleness, and
 * the replicated time. It also serves reads without a leader.
 */
public final class ReaderActor extends AbstractBehavior<ReaderMessage> {
    /** The leader's response to the confirmation request with that number and send time. */
    private record Confirmed(long number, Tick requestedAt, Outcome<Payload> outcome)
            implements ReaderMessage {}

    private record QueryResult(LeaderMessage.QueryAnswered answer) implements ReaderMessage {}

    private record Wake() implements ReaderMessage {}

    /**
     * A pending read.
     *
     * @param confirmsBefore the number of confirmation requests sent before it arrived
     * @param first whether it follows an idle period or the start, and so waits for a confirmation
     * @param running whether it was passed to the replica
     */
    private record Reading(
            ClientRequest request,
            Tick receivedAt,
            long confirmsBefore,
            boolean first,
            boolean running) {
        private boolean isExpired(Tick now) {
            return age(now) >= request.within().toMillis();
        }

        private long age(Tick now) {
            return now.nowMillis() - receivedAt.nowMillis();
        }

        private Reading run() {
            return new Reading(request, receivedAt, confirmsBefore, first, true);
        }
    }

    /** The polling interval, and so the usual bound on staleness. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(2);

    /** Polling continues this long after a read, so that the next read need not wait. */
    private static final Duration KEEP_POLLING = Duration.ofSeconds(10);

    /** How long the first read after an idle period waits for a confirmation. */
    private static final Duration FIRST_CONFIRM_WAIT = Duration.ofMillis(100);

    private final GroupContext shared;
    private final TimerScheduler<ReaderMessage> timers;
    private final ActorRef<ReplicaMessage> replica;
    private final ActorRef<RouterMessage> router;
    private final ActorRef<LeaderMessage.QueryAnswered> queryAdapter;
    private final Map<Long, Reading> readings = new LinkedHashMap<>();
    private final Freshness freshness;
    private long confirmsSent;
    private boolean confirmInFlight;
    private Tick lastConfirmSent;
    private Tick lastReadAt;
    private Optional<Confirmed> confirmed = Optional.empty();
    private Optional<ReadTime> leaderTime = Optional.empty();
    private long leaderTimeAtMillis;
    private long pollingSinceMillis;
    private long lastId;
    private long bytes;

    public static Behavior<ReaderMessage> create(
            GroupContext shared, ActorRef<ReplicaMessage> replica, ActorRef<RouterMessage> router) {
        Behavior<ReaderMessage> behavior =
                Actors.withTimers(
                        (context, timers) ->
                                new ReaderActor(context, timers, shared, replica, router));
        return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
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
        this.queryAdapter =
                context.messageAdapter(LeaderMessage.QueryAnswered.class, QueryResult::new);
        this.lastConfirmSent = shared.clock().tick();
        this.lastReadAt = lastConfirmSent;
        this.freshness = new Freshness(lastConfirmSent);
        // Random, so that late responses to an earlier instance match no request.
        this.lastId = lastConfirmSent.chance() >>> 2;
    }

    @Override
    public Receive<ReaderMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(Take.class, this::onTake)
                .onMessage(Confirmed.class, this::onConfirmed)
                .onMessage(QueryResult.class, this::onQueryResult)
                .onMessage(Wake.class, m -> onWake())
                .onSignal(PreRestart.class, m -> rejectAll("this node's reader failed"))
                .onSignal(PostStop.class, m -> rejectAll("this node stops"))
                .build();
    }

    private Behavior<ReaderMessage> onTake(Take m) {
        ClientRequest request = shared.metrics().router().measured(m.request());
        if (readings.size() >= shared.settings().requestsMax()
                || bytes >= shared.budget().bytes(Buffer.READS)) {
            long retryAfter = shared.settings().tick().toMillis();
            request.outcome()
                    .accept(WaitingBytes.overloaded("reads", readings.size(), bytes, retryAfter));
            return this;
        }
        bytes += WaitingBytes.of(request.operation().payload());
        lastReadAt = shared.clock().tick();
        boolean first = !timers.isTimerActive(new Wake());
        if (first) {
            pollingSinceMillis = lastReadAt.nowMillis();
            timers.startTimerWithFixedDelay(new Wake(), shared.settings().tick());
        }
        boolean waits = first || confirmed.isEmpty();
        boolean hasTimeToWait = request.within().compareTo(FIRST_CONFIRM_WAIT.multipliedBy(3)) > 0;
        readings.put(
                ++lastId,
                new Reading(request, lastReadAt, confirmsSent, waits && hasTimeToWait, false));
        tryRun(lastId);
        // Only the leader knows whether the awaited entry exists at all.
        if (readings.containsKey(lastId) && !readings.get(lastId).running()) confirm();
        return this;
    }

    private void tryRun(long id) {
        Reading reading = readings.get(id);
        // The client has to retry at another node.
        Optional<String> stopped = shared.published().stopped();
        if (stopped.isPresent()) {
            complete(id, notServing(stopped.get()));
            return;
        }
        Optional<PublishedState.View> view = shared.published().replica();
        if (reading.running() || view.isEmpty() || awaitsConfirmation(reading)) return;
        if (!shared.identity().isVisible()) return;
        Verdict verdict =
                ReplicaReads.judge(view.get().state(), view.get().applied(), wanted(reading));
        if (verdict instanceof Verdict.Refuse v) {
            complete(id, new Outcome.Rejected<>(v.rejection()));
        } else if (verdict instanceof Verdict.Run v) {
            readings.put(id, reading.run());
            Payload query = reading.request().operation().payload();
            replica.tell(
                    new ReplicaMessage.RunQuery(
                            id, v.at(), query, time(view.get().state()), false, queryAdapter));
        }
    }

    /** This node's wall clock may be wrong, so it counts only until a leader has sent its time. */
    private ReadTime time(ReplicaState state) {
        Moment now = shared.clock().moment();
        return leaderTime
                .map(time -> time.plus(now.nowMillis() - leaderTimeAtMillis))
                .orElseGet(
                        () ->
                                new ReadTime(
                                        now.wallMillis(),
                                        now.wallMillis() - state.log().stepsMillis()));
    }

    private boolean awaitsConfirmation(Reading reading) {
        boolean isConfirmed =
                confirmed.filter(c -> c.number() > reading.confirmsBefore()).isPresent();
        return reading.first()
                && !isConfirmed
                && shared.clock().nowMillis() - pollingSinceMillis < FIRST_CONFIRM_WAIT.toMillis();
    }

    private ReplicaReads.Wanted wanted(Reading reading) {
        Optional<Index> committed =
                confirmed
                        .filter(c -> c.number() > reading.confirmsBefore())
                        .map(c -> ((Outcome.Done<Payload>) c.outcome()).at().index());
        return new ReplicaReads.Wanted(
                reading.request().operation().consistency().epoch(),
                reading.request().operation().consistency().index(),
                committed);
    }

    /** Requests the leader's commit index (Raft's ReadIndex), one request at a time. */
    private void confirm() {
        if (confirmInFlight) return;
        confirmInFlight = true;
        long number = ++confirmsSent;
        Tick now = shared.clock().tick();
        lastConfirmSent = now;
        ActorRef<ReaderMessage> self = getContext().getSelf();
        ClientRequest request =
                new ClientRequest(
                        new Operation.Confirm(),
                        CONFIRM_TIMEOUT,
                        outcome -> self.tell(new Confirmed(number, now, outcome)));
        router.tell(new RouterMessage.Take(request));
    }

    private Behavior<ReaderMessage> onConfirmed(Confirmed m) {
        confirmInFlight = false;
        if (!(m.outcome() instanceof Outcome.Done<Payload> done)) return this;
        confirmed = Optional.of(m);
        leaderTime = ReadTime.decode(done.result());
        leaderTimeAtMillis = shared.clock().nowMillis();
        freshness.confirmed(m.requestedAt(), done.at().index());
        checkAll();
        // Reads that arrived after this request was sent need a new one.
        if (readings.values().stream()
                .anyMatch(r -> !r.running() && r.confirmsBefore() >= m.number())) {
            confirm();
        }
        return this;
    }

    private void checkAll() {
        List.copyOf(readings.keySet()).forEach(this::tryRun);
    }

    private Behavior<ReaderMessage> onQueryResult(QueryResult m) {
        Reading reading = readings.get(m.answer().request());
        if (reading != null) complete(m.answer().request(), withAge(m.answer().outcome()));
        return this;
    }

    private Outcome<Payload> withAge(Outcome<Payload> outcome) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return outcome;
        long stamp = shared.published().replica().map(v -> stamp(v.state(), done)).orElse(0L);
        long age = freshness.ageMillis(done.at().index(), stamp, shared.clock().tick());
        return new Outcome.Done<>(done.result(), done.at(), age);
    }

    /** The timestamp of the entry by the leader's clock; 0 when it is no longer in the log. */
    private static long stamp(ReplicaState state, Outcome.Done<Payload> done) {
        Log log = state.log();
        return log.holds(done.at()) ? log.stampAt(done.at().index()) : 0;
    }

    private Behavior<ReaderMessage> onWake() {
        Tick now = shared.clock().tick();
        List.copyOf(readings.entrySet()).stream()
                .filter(entry -> entry.getValue().isExpired(now))
                .forEach(entry -> complete(entry.getKey(), timedOut(entry.getValue().request())));
        checkAll();
        boolean recentlyRead = now.nowMillis() - lastReadAt.nowMillis() < KEEP_POLLING.toMillis();
        if (readings.isEmpty() && !recentlyRead) timers.cancel(new Wake());
        else if (now.nowMillis() - lastConfirmSent.nowMillis() >= POLL_INTERVAL.toMillis()) {
            confirm();
        }
        return this;
    }

    private static Outcome<Payload> timedOut(ClientRequest request) {
        String waited = "the replica of this node did not answer within ";
        Index wanted = request.operation().consistency().index();
        if (!wanted.equals(Index.ZERO)) {
            waited = "entry " + wanted + " did not reach this node within ";
        }
        return notServing(waited + request.within().toMillis() + " ms");
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    private void complete(long id, Outcome<Payload> outcome) {
        ClientRequest request = readings.remove(id).request();
        bytes -= WaitingBytes.of(request.operation().payload());
        request.outcome().accept(outcome);
    }

    private Behavior<ReaderMessage> rejectAll(String reason) {
        List.copyOf(readings.keySet()).forEach(id -> complete(id, notServing(reason)));
        return this;
    }
}
