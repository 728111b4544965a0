package io.ringfence.testkit;

import io.ringfence.api.Context;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Partitioned;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.values.MutationGuard;
import io.ringfence.entity.Entity;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.TimerWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs an event-sourced state machine in a unit test, without a cluster or a database:
 *
 * <pre>{@code
 * var seats = MachineRun.of(new Seats());
 * seats.submit(new Hold("A1", "ann", Duration.ofSeconds(5)));
 * assertEquals(List.of(new Expired("A1")), seats.advance(Duration.ofSeconds(5)));
 * }</pre>
 *
 * <p>Commands, events and replies pass through their codecs, and timers fire in the same order as
 * in a group. The clock only moves in {@link #advance} and {@link #stepClock}. An exception from
 * the state machine, including {@code onTimer}, propagates to the caller and changes nothing. So
 * does an {@link IllegalStateException} if the state machine changes its state in place, and an
 * {@link IllegalArgumentException} for what a node rejects as too large. The size limits are those
 * of {@code application.conf}. Not thread-safe.
 */
public final class MachineRun<S, C, E, R> {
    /** The default start time of a run. */
    public static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final EventSourcedMachine<S, C, E, R> machine;
    private final MutationGuard guard;
    private final List<E> events = new ArrayList<>();
    private final Map<String, List<E>> published = new HashMap<>();

    /** All logged events, for the consumers of entities. */
    private final List<OutboxEvent> feed = new ArrayList<>();

    /** How many of them each consumer has passed. */
    private final Map<String, Integer> positions = new HashMap<>();

    /** The sent messages whose decisions have thrown. */
    private final Set<EventId> parked = new HashSet<>();

    private S state;
    private PendingEffects effects = PendingEffects.NONE;
    private long nowMillis;
    private long stepsMillis;
    private long index;
    private int version;

    MachineRun(EventSourcedMachine<S, C, E, R> machine, Instant start) {
        EventSourced<S, C, E, R> definition = machine.definition();
        this.machine = machine;
        this.guard = machine.guard(false);
        this.state = definition.empty();
        this.nowMillis = start.toEpochMilli();
        this.version = definition.version();
    }

    public static <S, C, E, R> MachineRun<S, C, E, R> of(EventSourced<S, C, E, R> machine) {
        return of(machine, START);
    }

    public static <S, C, E, R> MachineRun<S, C, E, R> of(
            EventSourced<S, C, E, R> machine, Instant start) {
        return new MachineRun<>(new EventSourcedMachine<>(machine), start);
    }

    /** Runs a state machine in that many partitions, which send commands to each other. */
    public static <S, C, E, R> PartitionedRun<S, C, E, R> partitioned(
            Partitioned<S, C, E, R> machine, int partitions) {
        return new PartitionedRun<>(machine, partitions);
    }

    /**
     * Runs the kinds of entity of one group.
     *
     * @throws IllegalArgumentException if two kinds have the same name, or take the same command
     */
    public static EntityRun entities(Entity<?, ?, ?, ?>... kinds) {
        EntityMachine machine = EntityMachine.of(List.of(kinds));
        var run = partitioned(machine, EntityRun.PARTITIONS);
        FeedDemand demand =
                new FeedDemand(
                        true,
                        List.of(),
                        List.of(),
                        List.of(),
                        machine.kindTypes().keySet(),
                        Set.of());
        run.partitions().forEach(each -> each.state = each.state.logging(false, demand));
        return new EntityRun(machine, run);
    }

    /** Sets {@link Context#version}, as during an upgrade. The default is the latest version. */
    public MachineRun<S, C, E, R> atVersion(int active) {
        if (active < 1 || active > machine.version()) {
            throw new IllegalArgumentException(
                    "the version must be from 1 to " + machine.version() + ", but is " + active);
        }
        version = active;
        return this;
    }

    /** Fires the timers that are due, decides on the command, and returns its reply. */
    public R submit(C command) {
        return submit(command, Map.of());
    }

    /** Like {@link #submit(Object)}, with metadata for the {@link Context} and the outboxes. */
    public R submit(C command, Map<String, String> metadata) {
        Payload reply = decide(command, Metadata.of(metadata), UnaryOperator.identity());
        return machine.codec().decodeReply(reply.toByteArray());
    }

    private Payload decide(C command, Metadata metadata, UnaryOperator<EntryEffects> more) {
        fireUntil(nowMillis);
        EncodedDecision<S> decided =
                limited(machine.decide(state, next(metadata), readBack(command), guard));
        append(decided, more.apply(decided.effects()), metadata);
        return decided.reply();
    }

    private C readBack(C command) {
        byte[] bytes = machine.codec().encodeCommand(command);
        NodeLimits.requireCommand(bytes);
        return machine.codec().decodeCommand(bytes);
    }

    private EncodedDecision<S> limited(EncodedDecision<S> decided) {
        return NodeLimits.require(machine.hooks(), state, decided);
    }

    public R query(C query) {
        EntryId last = index == 0 ? EntryId.ZERO : EntryId.of(1, index);
        R answer = machine.definition().query(state, context(last, Metadata.NONE), readBack(query));
        if (answer != null) {
            NodeLimits.requireAnswer(machine.codec(), machine.codec().encodeReply(answer));
        }
        return answer;
    }

    /** Advances the clock, fires each timer at its own time, and returns the timers' events. */
    public List<E> advance(Duration time) {
        int before = events.size();
        long end = after(time);
        fireUntil(end);
        nowMillis = end;
        return List.copyOf(events.subList(before, events.size()));
    }

    /**
     * Sets the clock forward without time elapsing, as NTP may do. {@link Context#time} jumps, and
     * {@link Context#steadyMillis} stays. Fires the timers that are now due, all at the new time,
     * and returns their events.
     */
    public List<E> stepClock(Duration step) {
        nowMillis = after(step);
        stepsMillis += step.toMillis();
        return advance(Duration.ZERO);
    }

    private long after(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the clock never goes back: " + time);
        }
        return Math.addExact(nowMillis, time.toMillis());
    }

    private void fireUntil(long endMillis) {
        for (Optional<ScheduledTimer> next = nextTimer();
                next.isPresent() && next.get().atMillis() <= endMillis;
                next = nextTimer()) {
            ScheduledTimer timer = next.get();
            nowMillis = Math.max(nowMillis, timer.atMillis());
            EncodedDecision<S> decided =
                    limited(machine.onTimer(state, next(Metadata.NONE), timer.key(), guard));
            append(decided, decided.effects().firing(timer.key(), nowMillis), Metadata.NONE);
        }
    }

    private Optional<ScheduledTimer> nextTimer() {
        return waitingTimers().findFirst();
    }

    /** Entities store their timers in the state. */
    private Stream<ScheduledTimer> waitingTimers() {
        if (!(state instanceof EntityMap entities)) return effects.timers().stream();
        TimerWindow window = entities.timers().window();
        return window.horizon().equals(TimerWindow.END)
                ? window.timers().stream()
                : entities.timersFrom(window.next());
    }

    /** Decides on a timer as at that time, and changes nothing. */
    EncodedDecision<S> tryTimer(String key, Instant at) {
        long millis = Math.max(nowMillis, at.toEpochMilli());
        Context context =
                new Context(
                        EntryId.of(1, index + 1), millis, version, millis - stepsMillis, Map.of());
        return limited(machine.onTimer(state, context, key, guard));
    }

    private Context next(Metadata metadata) {
        return context(EntryId.of(1, index + 1), metadata);
    }

    private Context context(EntryId at, Metadata metadata) {
        return new Context(at, nowMillis, version, steadyMillis(), metadata.values());
    }

    private void append(EncodedDecision<S> decided, EntryEffects result, Metadata metadata) {
        List<E> fresh = machine.decode(decided.events());
        index++;
        state = decided.after();
        effects =
                effects.after(EntryId.of(1, index), nowMillis, decided.events(), result, metadata);
        events.addAll(fresh);
        for (int i = 0; i < fresh.size(); i++) {
            if (!(fresh.get(i) instanceof EntityEvent own) || !own.hasEvent()) continue;
            EventId id = new EventId(EntryId.of(1, index), i);
            feed.add(
                    new OutboxEvent(
                            id,
                            nowMillis,
                            machine.published(decided.events().get(i)),
                            0,
                            metadata));
        }
        for (String outbox : result.outboxes()) {
            published.computeIfAbsent(outbox, name -> new ArrayList<>()).addAll(fresh);
        }
    }

    /**
     * Hands the events that wait in an outbox to its handler, and decides on the commands that the
     * handler returns. If either throws, that event and the later ones stay in the outbox, whatever
     * the handler's policy is.
     *
     * @throws Exception what the handler throws
     */
    public void deliver(Outbox<E, C> outbox) throws Exception {
        for (OutboxEvent each : effects.outbox(outbox.name()).events()) deliver(outbox, each);
    }

    /** Like {@link #deliver}, for a consumer of all events of entities. */
    void consume(Outbox<E, C> outbox) throws Exception {
        int end = feed.size();
        for (int next = positions.getOrDefault(outbox.name(), 0); next < end; next++) {
            deliver(outbox, feed.get(next));
            positions.put(outbox.name(), next + 1);
        }
    }

    private void deliver(Outbox<E, C> outbox, OutboxEvent each) throws Exception {
        E event = machine.events().decode(each.event().toByteArray());
        Published<E> next =
                new Published<>(
                        each.id().entry(),
                        each.id().position(),
                        Instant.ofEpochMilli(each.stampMillis()),
                        event,
                        "",
                        each.metadata().values());
        Acknowledgement done = new Acknowledgement(outbox.name(), each.id());
        Optional<C> command = Optional.empty();
        if (outbox instanceof Outbox.Each<E, C> target) command = target.handler().handle(next);
        else ((Outbox.Batches<E, C>) outbox).handler().handle("test", List.of(next));
        if (command.isPresent()) {
            decideOrSend(command.get(), each, done);
        } else {
            acknowledge(done);
        }
    }

    /** A handler's command with the key of another partition becomes a message. */
    private void decideOrSend(C command, OutboxEvent event, Acknowledgement done) {
        Metadata metadata = event.metadata();
        Payload bytes = Payload.wrap(machine.codec().encodeCommand(command));
        Optional<Integer> other = machine.otherPartition(bytes);
        if (other.isEmpty()) {
            decide(command, metadata, result -> result.acknowledging(done));
            return;
        }
        Sent message =
                Sent.to(other.get(), bytes).withPair(machine.pairOfHandler(event.event(), bytes));
        EntryEffects sent = EntryEffects.NONE.sending(List.of(message)).acknowledging(done);
        effects = effects.after(EntryId.of(1, ++index), nowMillis, List.of(), sent, metadata);
    }

    private void acknowledge(Acknowledgement done) {
        effects =
                effects.after(
                        done.upTo().entry(),
                        nowMillis,
                        List.of(),
                        EntryEffects.NONE.acknowledging(done));
    }

    /** The commands that wait for that partition, in order. */
    List<C> messagesTo(int partition) {
        List<C> all = new ArrayList<>();
        effects.outbox(Envelope.outboxTo(partition))
                .events()
                .forEach(each -> all.add(command(each)));
        return all;
    }

    /** The oldest of {@link #messagesTo} that is not parked, and waits for no parked one. */
    Optional<OutboxEvent> nextTo(int partition) {
        List<OutboxEvent> waiting = new ArrayList<>();
        for (OutboxEvent each : effects.outbox(Envelope.outboxTo(partition)).events()) {
            if (!parked.contains(each.id())
                    && waiting.stream().noneMatch(w -> keepOrder(w, each))) {
                return Optional.of(each);
            }
            waiting.add(each);
        }
        return Optional.empty();
    }

    private boolean keepOrder(OutboxEvent one, OutboxEvent other) {
        if (one.pair() != Sent.NO_PAIR && other.pair() != Sent.NO_PAIR) {
            return one.pair() == other.pair();
        }
        return machine.key(command(one)).equals(machine.key(command(other)));
    }

    void retryParked() {
        parked.clear();
    }

    /** The partitions for which commands wait, in order. */
    List<Integer> receivers() {
        return effects.outboxes().entrySet().stream()
                .filter(each -> Envelope.isToPartition(each.getKey()) && !each.getValue().isEmpty())
                .map(each -> Envelope.receiverOf(each.getKey()))
                .sorted()
                .toList();
    }

    C command(OutboxEvent message) {
        return machine.codec().decodeCommand(message.event().toByteArray());
    }

    /** Lets that partition decide on the next command for it, which is parked if that throws. */
    void deliverTo(int partition, MachineRun<S, C, E, R> receiver) {
        String outbox = Envelope.outboxTo(partition);
        OutboxEvent next = nextTo(partition).orElseThrow();
        parked.add(next.id());
        receiver.decide(command(next), next.metadata(), UnaryOperator.identity());
        parked.remove(next.id());
        acknowledge(Acknowledgement.of(Acknowledgement.Kind.ONE, outbox, next.id()));
    }

    /** Restores the state from a snapshot of it, as after a restart. */
    public MachineRun<S, C, E, R> restart() {
        state = machine.snapshots().decode(machine.snapshots().encode(state, version));
        return this;
    }

    public S state() {
        return state;
    }

    public Instant now() {
        return Instant.ofEpochMilli(nowMillis);
    }

    /** The value of {@link Context#steadyMillis}: {@link #now} minus all steps. */
    public long steadyMillis() {
        return nowMillis - stepsMillis;
    }

    /** All events so far, in order. */
    public List<E> events() {
        return List.copyOf(events);
    }

    /** The time of each timer by its key, in the order in which they fire. */
    public Map<String, Instant> timers() {
        Map<String, Instant> timers = new LinkedHashMap<>();
        waitingTimers()
                .forEach(timer -> timers.put(timer.key(), Instant.ofEpochMilli(timer.atMillis())));
        return Collections.unmodifiableMap(timers);
    }

    /** All events that were published to that outbox so far, delivered or not. */
    public List<E> published(String outbox) {
        return List.copyOf(published.getOrDefault(outbox, List.of()));
    }
}
