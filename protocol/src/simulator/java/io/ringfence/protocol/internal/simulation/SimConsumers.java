package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Detail;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Decider;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The consumers on the node of a leader, and their operator. They see what the local replica has
 * applied, so their requests may meet a rewind or a removal that is not committed yet.
 */
final class SimConsumers {
    /** Its build knows data format 5, and so has no feed. */
    static final int OLD_BUILD = 0;

    private static final Subscription HISTORY = Subscription.toHistory("table.a", "a");

    /** What each release of the application declares. Those from 1 on can be rolled back. */
    static final List<List<Subscription>> RELEASES =
            List.of(
                    List.of(),
                    List.of(
                            Subscription.toEvents("all", List.of("a"), false),
                            Subscription.keeping("a", 1_500),
                            HISTORY),
                    List.of(
                            Subscription.toEvents("all", List.of("a"), false),
                            Subscription.toEvents("late", List.of("a", "b"), true),
                            Subscription.keeping("a", 4_000),
                            Subscription.keeping("b", 1_000)),
                    List.of(
                            Subscription.toEvents("all", List.of("a", "b"), false),
                            Subscription.toEvents("sent", List.of("b"), false),
                            Subscription.toEvents("replay", List.of("a"), true),
                            Subscription.keeping("a", 500),
                            HISTORY));

    static final List<String> NAMES =
            List.of("sent", "calls", "all", "late", "replay", "table.a", "kept.a", "kept.b");

    private static final Set<String> CONCURRENT = Set.of("calls", "late");
    private static final int TAKEN_MAX = 3;
    private static final int BATCH_MAX = 6;

    private final FeedLedger ledger = new FeedLedger();
    private final SimFeedRecords records = new SimFeedRecords(ledger);
    private final SimEffects effects;
    private final Map<EntryId, Long> stamps = new HashMap<>();
    private boolean active;
    private boolean ended;
    private boolean ignoresFeed;

    SimConsumers(SimEffects effects) {
        this.effects = effects;
    }

    /** From now on the state machine consists of entities. Call it before the nodes start. */
    void activate() {
        active = true;
    }

    /** No consumer reads from now on, so the model may rest. */
    void end() {
        ended = true;
    }

    /** A mutant: a leader logs only what its own node declares. */
    void logOnlyWhatIsDeclared() {
        ignoresFeed = true;
    }

    FeedLedger ledger() {
        return ledger;
    }

    SimFeedRecords records() {
        return records;
    }

    <S> Decider<S> around(Decider<S> plain, SimNode n) {
        if (!active) return plain;
        return new SimEntities<>(plain, RELEASES.get(n.consumers), FeedDemand.NONE, ignoresFeed);
    }

    /** Called before {@link SimEffects} has the entry. */
    void commit(Entry entry) {
        if (!active || ended) return;
        stamps.put(entry.id(), entry.stampMillis());
        ledger.commit(entry, effects.after(entry.index().value() - 1));
    }

    void cutAfter(int index) {
        if (active && !ended) ledger.cutAfter(index);
    }

    void onSnapshot(SimNode n, EntryId at) {
        if (active && !ended && effects.isCommitted(at)) {
            records.onSnapshot(n, at, effects.after(at.index().value()));
        }
    }

    /** Whether the node has the handler of that consumer. Every leader's node expires events. */
    static boolean handles(SimNode n, String name) {
        return SimEntities.OUTBOXES.contains(name)
                || name.startsWith(Streams.KEPT)
                || RELEASES.get(n.consumers).stream().anyMatch(s -> s.consumer().equals(name));
    }

    /** A request, and the command of a handler. */
    record Request(Acknowledgement acknowledgement, Optional<Payload> command) {
        Request(Acknowledgement acknowledgement) {
            this(acknowledgement, Optional.empty());
        }
    }

    private Optional<View> view(SimNode n, String name) {
        Optional<EntryId> at = n.state.log().idAt(Index.of(n.applied)).filter(effects::isCommitted);
        if (at.isEmpty() || n.lost || !ledger.consumers(n.applied).contains(name)) {
            return Optional.empty();
        }
        PendingEffects seen = effects.after(n.applied);
        Optional<FeedConsumer> consumer = seen.feed().consumer(name);
        NavigableSet<EventId> waiting =
                consumer.map(c -> records.waiting(n, seen.feed(), c)).orElseGet(TreeSet::new);
        ledger.onRead(name, n.applied, waiting, seen.outbox(name));
        return Optional.of(new View(name, at.get(), consumer, waiting, seen.outbox(name)));
    }

    /** What one node sees of a consumer. In data format 5 an outbox is only in the heap. */
    private record View(
            String name,
            EntryId at,
            Optional<FeedConsumer> consumer,
            NavigableSet<EventId> waiting,
            OutboxQueue heap) {
        /** Like {@code HeapWindow}: an event from before a rewind waits for the earlier ones. */
        boolean awaitsRepeats(OutboxEvent event) {
            return !waiting.isEmpty()
                    && event.id().isAfter(consumer.orElseThrow().position())
                    && !event.id().isAfter(consumer.orElseThrow().repeatsUpTo());
        }

        Acknowledgement request(Kind kind, EventId upTo, List<EventId> carried) {
            List<OutboxEvent> events =
                    carried.stream()
                            .map(id -> new OutboxEvent(id, 0, Payload.EMPTY, 1, Metadata.NONE))
                            .toList();
            return Acknowledgement.of(kind, name, upTo)
                    .with(consumer.map(c -> Detail.of(c, events)).orElse(Detail.NONE));
        }
    }

    /** Delivers some events of that consumer, or expires them. */
    Optional<Request> deliver(SimNode n, String name, SplittableRandom dice) {
        return view(n, name)
                .flatMap(
                        view -> {
                            if (name.startsWith(Streams.KEPT)) return expire(view);
                            return CONCURRENT.contains(name)
                                    ? concurrently(view, dice)
                                    : inOrder(view, dice);
                        });
    }

    private Optional<Request> expire(View view) {
        long limit = stamps.get(view.at()) - view.consumer().orElseThrow().retentionMillis();
        return view.waiting().descendingSet().stream()
                .filter(id -> stamps.get(id.entry()) <= limit)
                .findFirst()
                .map(
                        id ->
                                new Request(
                                        new Acknowledgement(
                                                view.name(), EventId.endOf(id.entry()))));
    }

    /** A batch ends at the first event for which the handler returns a command. */
    private Optional<Request> inOrder(View view, SplittableRandom dice) {
        TreeSet<EventId> all = new TreeSet<>(view.waiting());
        view.heap().events().forEach(event -> all.add(event.id()));
        int left = 1 + dice.nextInt(BATCH_MAX);
        for (EventId event : all) {
            ledger.onDelivered(view.name(), event, view.at().index().value(), true);
            Optional<Payload> command = command(view, event, dice);
            if (command.isPresent() || --left == 0 || event.equals(all.last())) {
                List<EventId> carried = command.isPresent() ? List.of(event) : List.of();
                return Optional.of(new Request(view.request(Kind.UP_TO, event, carried), command));
            }
        }
        return Optional.empty();
    }

    private Optional<Request> concurrently(View view, SplittableRandom dice) {
        OutboxQueue heap = view.heap();
        Set<String> busy = new HashSet<>();
        List<OutboxEvent> ready = new ArrayList<>();
        for (OutboxEvent each : heap.events()) {
            if (!view.awaitsRepeats(each) && busy.add(ledger.entityOf(each.firstId()))) {
                ready.add(each);
            }
        }
        if (!view.waiting().isEmpty() && ready.size() <= dice.nextInt(TAKEN_MAX)) {
            List<EventId> taken =
                    view.waiting().stream().limit(1 + dice.nextInt(TAKEN_MAX)).toList();
            return Optional.of(
                    new Request(view.request(Kind.TAKE, taken.get(taken.size() - 1), taken)));
        }
        if (!heap.deadLetters().isEmpty() && (heap.size() == 0 || dice.nextInt(4) == 0)) {
            EventId now = EventId.endOf(view.at());
            return Optional.of(new Request(Acknowledgement.of(Kind.RETRY_ALL, view.name(), now)));
        }
        if (ready.isEmpty()) return Optional.empty();
        return Optional.of(call(view, ready.get(dice.nextInt(ready.size())), dice));
    }

    private Request call(View view, OutboxEvent event, SplittableRandom dice) {
        if (dice.nextInt(10) == 0) {
            return new Request(view.request(Kind.DEAD, event.id(), List.of()));
        }
        boolean inOrder = event.id().equals(event.firstId());
        ledger.onDelivered(view.name(), event.firstId(), view.at().index().value(), inOrder);
        return new Request(
                view.request(Kind.ONE, event.id(), List.of()),
                command(view, event.firstId(), dice));
    }

    /** The state machine rejects some commands, so each attempt has another text. */
    private static Optional<Payload> command(View view, EventId event, SplittableRandom dice) {
        return Optional.of(Payload.utf8("h" + dice.nextInt(1_000_000)))
                .filter(any -> FeedLedger.hasCommand(view.name(), event));
    }

    /** The operator rewinds, skips or removes. The leader rejects what is invalid. */
    Optional<Request> operate(SimNode n, String name, SplittableRandom dice) {
        View view = view(n, name).orElse(null);
        if (view == null) return Optional.empty();
        long index = Math.max(n.state.log().base().index().value(), n.applied - dice.nextInt(30));
        EventId recent = EventId.endOf(n.state.log().idAt(Index.of(index)).orElseThrow());
        return Optional.of(
                new Request(
                        switch (dice.nextInt(8)) {
                            case 0, 1 -> Acknowledgement.of(Kind.REMOVE, name, EventId.ZERO);
                            case 2 -> new Acknowledgement(name, recent);
                            case 3, 4 -> Acknowledgement.of(Kind.REWIND, name, recent);
                            default -> Acknowledgement.of(Kind.REWIND, name, EventId.ZERO);
                        }));
    }
}
