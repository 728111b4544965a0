package io.ringfence.internal.replica.context;

import io.ringfence.EffectsStatus;
import io.ringfence.internal.replica.metrics.EffectsMetrics;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.effects.TimerWindow;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The timers and the outboxes that the local replica has applied, and the state of their handlers
 * on this node. Thread-safe.
 */
public final class GroupEffects {
    /** Precedes the name of a table of states, which has a status like that of an outbox. */
    public static final String TABLE = OutboxStatus.TABLE;

    private record Failure(int count, String error, Optional<String> stopped) {}

    private record Call(String outbox, String subject, long startNanos, boolean slow) {
        OutboxStatus.Call status() {
            long ageMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            return new OutboxStatus.Call(subject, ageMillis, slow);
        }
    }

    private final boolean hasTimers;
    private final LongSupplier wallMillis;
    private final Supplier<EffectsLimits> limits;
    private final Set<String> handled = ConcurrentHashMap.newKeySet();
    private final Set<String> readModels = ConcurrentHashMap.newKeySet();
    private final Map<String, Supplier<TableLag>> tables = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentHashMap<>();
    private final Map<Object, Call> calls = new ConcurrentHashMap<>();
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<ExecutorService>> abandoned = new ConcurrentHashMap<>();
    private final Signal changes = new Signal();
    private final Signal positions = new Signal();
    private final AtomicLong attempts = new AtomicLong();
    private final EffectsMetrics metrics;
    private volatile PendingEffects applied = PendingEffects.NONE;
    private volatile Collection<GroupEffects> partitions = List.of();
    private volatile AtomicBoolean explained = new AtomicBoolean();
    private volatile List<Subscription> declared = List.of();
    private volatile FeedBacklog.Source backlogs = FeedBacklog.Source.WITHOUT_FEED;
    private volatile long storedTimers;
    private volatile TimerWindow window = TimerWindow.NONE;
    private volatile boolean used;
    private volatile Index appliedIndex = Index.ZERO;

    public GroupEffects(
            MeterFactory meters,
            boolean hasTimers,
            LongSupplier wallMillis,
            Supplier<EffectsLimits> limits) {
        this.hasTimers = hasTimers;
        this.wallMillis = wallMillis;
        this.limits = limits;
        this.metrics = new EffectsMetrics(meters, this::status, this::status);
    }

    /** Without metrics, and without a limit. */
    public static GroupEffects none() {
        return new GroupEffects(
                new MeterFactory(), false, System::currentTimeMillis, () -> EffectsLimits.NONE);
    }

    public EffectsLimits limits() {
        return limits.get();
    }

    /**
     * Takes a live view of this node's replicas of the same group's partitions, and their common
     * value of {@link #explainsDecisions}.
     */
    public void beside(Collection<GroupEffects> all, AtomicBoolean explaining) {
        partitions = all;
        explained = explaining;
    }

    /**
     * Makes this node's leaders log all events, the types of commands and whole states, for a
     * history.
     */
    public void explainDecisions() {
        explained.set(true);
    }

    public boolean explainsDecisions() {
        return explained.get();
    }

    /** Makes this node's leaders add that subscription to the feed, before their next decision. */
    public synchronized void declare(Subscription subscription) {
        declared = Stream.concat(declared.stream(), Stream.of(subscription)).toList();
    }

    /** The same instance until a subscription is declared, or a handler is removed. */
    public List<Subscription> declared() {
        return declared;
    }

    public Optional<Subscription> declaration(String consumer) {
        return declared.stream().filter(each -> each.consumer().equals(consumer)).findFirst();
    }

    /** What the timers take in the one of those partitions that has the most. */
    public long timerBytesOfPartitions() {
        long most = 0;
        for (GroupEffects each : partitions) most = Math.max(most, each.applied.timerBytes());
        return most;
    }

    public EffectsMetrics metrics() {
        return metrics;
    }

    /**
     * Called by the replica's thread. What a restarted replica applies again is ignored, so that a
     * delivery never sees its outbox go back.
     */
    @SuppressWarnings("ReferenceEquality") // compares identity on purpose
    public void applied(Index at, PendingEffects now) {
        if (at.isBefore(appliedIndex)) return;
        appliedIndex = at;
        if (now == applied) return;
        if (!now.isEmpty()) used = true;
        metrics.registerWaiting(now.outboxes().keySet(), handled);
        Feed before = applied.feed();
        if (now.feed().streamNames() != before.streamNames()) {
            metrics.registerWaiting(now.feed().consumers().keySet(), handled);
        }
        boolean moves =
                now.outboxes() != applied.outboxes()
                        || now.feed().consumers() != before.consumers();
        applied = now;
        changes.signal();
        if (moves) positions.signal();
        if (now.feed() != before) backlogs.changed(at);
    }

    /** Only a partition of entities has a feed. */
    public void measureFeedBy(FeedBacklog.Source source) {
        backlogs = source;
        if (!applied.feed().isEmpty()) source.changed(appliedIndex);
    }

    /** What waits in the feed for that consumer. Does not block. */
    public FeedBacklog backlog(String consumer) {
        return backlogs.of(applied.feed(), consumer);
    }

    /** What each consumer holds in those partitions of a group, by its description. */
    public static Map<String, Long> backlogBytes(
            String group, Collection<GroupEffects> partitions) {
        Map<String, Long> bytes = new TreeMap<>();
        for (GroupEffects each : partitions) {
            for (String name : each.applied.feed().consumers().keySet()) {
                String what = name.startsWith(Streams.KEPT) ? "the retention " : "the backlog of ";
                bytes.merge(
                        what + name + " in the group " + group,
                        each.backlog(name).bytes(),
                        Long::sum);
            }
        }
        return bytes;
    }

    /** The timers that are part of the applied state. Called by the replica's thread. */
    public void stored(long count, TimerWindow first) {
        if (count == 0 && storedTimers == 0) return;
        used = true;
        storedTimers = count;
        window = first;
    }

    /**
     * @throws IllegalArgumentException when the outbox already has a handler on this node
     */
    public void addHandler(String outbox) {
        if (!handled.add(outbox)) {
            throw new IllegalArgumentException("the outbox " + outbox + " already has a handler");
        }
        metrics.registerHandled(outbox);
    }

    public boolean hasHandler(String outbox) {
        return handled.contains(outbox);
    }

    /** Notes that the outbox's handler writes to a database that has its position. */
    public void addReadModel(String outbox) {
        readModels.add(outbox);
    }

    public boolean isReadModel(String outbox) {
        return readModels.contains(outbox);
    }

    /** Like {@link #addHandler}, for a name that starts with {@link #TABLE}. */
    public void addTable(String name, Supplier<TableLag> lag) {
        tables.put(name, lag);
        addHandler(name);
    }

    /** The consumer stays in the feed, until an operator removes it. */
    public synchronized void removeHandler(String outbox) {
        declared = declared.stream().filter(each -> !each.consumer().equals(outbox)).toList();
        handled.remove(outbox);
        readModels.remove(outbox);
        tables.remove(outbox);
    }

    /** Whether the replica has had a timer or a waiting event since this process started. */
    public boolean wereUsed() {
        return used;
    }

    /** Whether the state machine overrides {@code onTimer}, or an outbox has a handler here. */
    public boolean areUsed() {
        return hasTimers || !handled.isEmpty();
    }

    public int handlers() {
        return handled.size();
    }

    /** The threads of the abandoned calls that still run, of all epochs and handlers. Mutable. */
    public Set<ExecutorService> abandoned(String outbox) {
        Set<ExecutorService> threads =
                abandoned.computeIfAbsent(outbox, any -> ConcurrentHashMap.newKeySet());
        if (!threads.isEmpty()) threads.removeIf(ExecutorService::isTerminated);
        return threads;
    }

    public boolean contains(String outbox, EventId event) {
        return applied.outbox(outbox).contains(event);
    }

    public PendingEffects pending() {
        return applied;
    }

    /** Waits for a condition on the applied events or on acceptances. Returns false on timeout. */
    public boolean await(BooleanSupplier condition, Duration atMost) throws InterruptedException {
        return changes.await(condition, atMost);
    }

    /**
     * Like {@link #await}, for a condition that the records behind a backlog do not change. So the
     * writes do not wake a delivery whose receiver is down.
     */
    public boolean awaitPosition(BooleanSupplier condition, Duration atMost)
            throws InterruptedException {
        return positions.await(condition, atMost);
    }

    /** Records the last error, and the number of consecutive failures. A stop stays. */
    public void failed(String outbox, int count, String error) {
        Optional<String> stopped =
                Optional.ofNullable(failures.get(outbox)).flatMap(Failure::stopped);
        failures.put(outbox, new Failure(count, error, stopped));
        metrics.deliveryFailed(outbox);
    }

    /** Like {@link #failed}, for a position that an operator has to accept. */
    public void stopped(String outbox, int count, String error, String kind) {
        used = true;
        failures.put(outbox, new Failure(count, error, Optional.of(kind)));
        metrics.deliveryFailed(outbox);
    }

    public synchronized void succeeded(String outbox) {
        unaccept(outbox);
        failures.remove(outbox);
    }

    /** Has no effect unless the outbox has stopped, so it cannot cover a later stop. */
    public synchronized void accept(String outbox) {
        Failure failure = failures.get(outbox);
        if (failure == null || failure.stopped().isEmpty()) return;
        accepted.add(outbox);
        changes.signal();
        positions.signal();
    }

    public void unaccept(String outbox) {
        accepted.remove(outbox);
    }

    public boolean isAccepted(String outbox) {
        return accepted.contains(outbox);
    }

    /** Orders the transactions of this node, also those of a handler that was registered again. */
    public long nextAttempt() {
        return attempts.incrementAndGet();
    }

    /** Records a call of the handler. Each caller makes one call at a time. */
    public void calling(
            Object caller, String outbox, String subject, long startNanos, boolean slow) {
        calls.put(caller, new Call(outbox, subject, startNanos, slow));
    }

    public void returned(Object caller) {
        calls.remove(caller);
    }

    /** Makes {@link #await} check its condition again. */
    public void wake() {
        changes.signal();
    }

    public EffectsStatus status() {
        PendingEffects now = applied;
        // Only the leader's node reads stored timers, so the others may not know the first.
        TimerWindow first = window;
        long nextMillis = now.nextTimerMillis();
        if (!first.timers().isEmpty() && !now.isFrozen()) {
            nextMillis = Math.min(nextMillis, first.next().atMillis());
        }
        return new EffectsStatus(
                now.timers().size() + storedTimers,
                since(nextMillis),
                names().stream().map(this::status).toList(),
                List.of());
    }

    /** An outbox of messages can stop at a gap while it is empty. */
    private SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(handled);
        PendingEffects now = applied;
        names.addAll(now.outboxes().keySet());
        now.feed()
                .consumers()
                .forEach(
                        (name, consumer) -> {
                            if (!consumer.isPublishedOnly() || !now.feed().isDrained(consumer)) {
                                names.add(name);
                            }
                        });
        failures.forEach((name, failure) -> failure.stopped().ifPresent(any -> names.add(name)));
        return names;
    }

    /** The sums of the outboxes to all partitions, and the age of their oldest message. */
    private OutboxStatus allReceivers() {
        List<OutboxStatus> all =
                names().stream().filter(Envelope::isToPartition).map(this::status).toList();
        return new OutboxStatus(
                Envelope.ALL_RECEIVERS,
                all.stream().mapToLong(OutboxStatus::events).sum(),
                all.stream().mapToLong(OutboxStatus::bytes).sum(),
                Optional.empty(),
                all.stream().mapToLong(OutboxStatus::ageMillis).max().orElse(0),
                true,
                0,
                Optional.empty(),
                Optional.empty(),
                all.stream().flatMap(each -> each.stopped().stream()).findFirst(),
                Optional.empty(),
                0,
                Optional.empty(),
                0);
    }

    OutboxStatus status(String outbox) {
        if (outbox.equals(Envelope.ALL_RECEIVERS)) return allReceivers();
        Supplier<TableLag> table = tables.get(outbox);
        if (table != null) return status(outbox, table.get());
        PendingEffects now = applied;
        OutboxQueue queue = now.outbox(outbox);
        FeedBacklog backlog = backlogs.of(now.feed(), outbox);
        Optional<EventId> oldest =
                Stream.concat(
                                queue.oldest().map(OutboxEvent::id).stream(),
                                backlog.oldest().stream())
                        .min(Comparator.naturalOrder());
        long queuedMillis = queue.oldest().map(OutboxEvent::stampMillis).orElse(Long.MAX_VALUE);
        boolean served =
                handled.contains(outbox)
                        || outbox.startsWith(Streams.KEPT)
                        || (Envelope.holdsCommands(outbox) && !outbox.startsWith(TABLE));
        Optional<Failure> failure = Optional.ofNullable(failures.get(outbox));
        Optional<String> error =
                now.feed()
                        .consumer(outbox)
                        .flatMap(
                                consumer ->
                                        FeedAdvice.of(
                                                outbox,
                                                consumer,
                                                backlog,
                                                served,
                                                declaration(outbox)))
                        .or(() -> failure.map(Failure::error));
        boolean holds = outbox.equals(Envelope.HELD) && queue.size() > 0;
        return new OutboxStatus(
                outbox,
                queue.size() + backlog.records(),
                queue.sizeBytes() + backlog.bytes(),
                oldest.map(EventId::entry),
                since(Math.min(queuedMillis, backlog.sinceMillis())),
                served,
                failure.map(Failure::count).orElse(0),
                holds ? Optional.of(UpgradeText.held(queue, error)) : error,
                oldest.map(EventId::position),
                failure.flatMap(Failure::stopped),
                oldestCall(outbox),
                queue.deadLetters().size(),
                Optional.empty(),
                0);
    }

    private OutboxStatus status(String table, TableLag known) {
        Optional<Failure> failure = Optional.ofNullable(failures.get(table));
        Optional<String> stopped = failure.flatMap(Failure::stopped);
        FeedBacklog backlog = backlog(table);
        TableLag lag =
                stopped.isPresent()
                        ? TableLag.unknown(known.sinceMillis()).within(backlog, false)
                        : known;
        return new OutboxStatus(
                table,
                lag.entries(),
                backlog.bytes(),
                lag.oldest(),
                since(lag.sinceMillis()),
                true,
                failure.map(Failure::count).orElse(0),
                failure.map(Failure::error).or(lag::refusal),
                Optional.empty(),
                stopped,
                oldestCall(table),
                0,
                lag.refilled(),
                lag.refusedRows());
    }

    private Optional<OutboxStatus.Call> oldestCall(String outbox) {
        return calls.values().stream()
                .filter(call -> call.outbox().equals(outbox))
                .map(Call::status)
                .max(Comparator.comparingLong(OutboxStatus.Call::ageMillis));
    }

    private long since(long millis) {
        return Math.max(0, wallMillis.getAsLong() - millis);
    }
}
