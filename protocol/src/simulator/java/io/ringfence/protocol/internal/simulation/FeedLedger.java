package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.simulation.SimEntities.Label;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What each consumer is owed, and the properties of the feed (ADR 0092). The model has no streams,
 * positions or floors. It takes from the log only the decisions, the subscriptions and the
 * acknowledgements.
 */
final class FeedLedger {
    static final String EVERY = "each consumer gets every event of its type";
    static final String ORDER = "a consumer gets each entity's events in order";
    static final String KEPT = "no needed record is dropped";
    static final String ONCE = "a handler's command is decided once";
    private static final String TYPE = "a consumer gets only events of its type";

    /**
     * An event that a consumer has to get.
     *
     * @param since the index of the entry that has made it due
     * @param first false after a rewind, and once it was a dead letter
     * @param dead whether later events may pass it
     */
    private record Debt(long since, boolean first, boolean dead) {}

    /** {@code commanded} has the events whose commands were decided. */
    private record Account(
            TreePSet<String> types, TreePMap<EventId, Debt> owed, TreePSet<EventId> commanded) {
        static final Account NEW =
                new Account(TreePSet.empty(), TreePMap.empty(), TreePSet.empty());

        Account owing(TreePMap<EventId, Debt> now) {
            return new Account(types, now, commanded);
        }
    }

    private record Delivery(String consumer, EventId event) {}

    /** The accounts after each committed entry, by consumer. */
    private final List<TreePMap<String, Account>> steps = new ArrayList<>();

    private final Map<EntryId, Label> labels = new HashMap<>();

    /** What the node had applied that made the latest delivery. */
    private final Map<Delivery, Long> delivered = new HashMap<>();

    private final SortedMap<String, Long> counts = new TreeMap<>();

    /** Whether the consumer's handler returns a command for that event. */
    static boolean hasCommand(String consumer, EventId event) {
        long dice = event.entry().index().value() + consumer.length();
        return !consumer.contains(".") && event.position() == 1 && dice % 5 == 0;
    }

    private TreePMap<String, Account> after(long applied) {
        return applied == 0 ? TreePMap.empty() : steps.get((int) applied - 1);
    }

    String entityOf(EventId event) {
        return labels.get(event.entry()).entity();
    }

    void cutAfter(int index) {
        steps.subList(index, steps.size()).clear();
    }

    void commit(Entry entry, PendingEffects before) {
        TreePMap<String, Account> all = after(steps.size());
        if (entry.content() instanceof Content.Decided c) {
            long index = entry.index().value();
            for (Subscription each : c.feed().subscribed()) all = subscribed(all, each, index);
            Acknowledgement a = c.effects().acknowledged().orElse(null);
            if (a != null && all.containsKey(a.outbox())) {
                all = acknowledged(all, a, entry, before.outbox(a.outbox()));
            }
            Label label = Label.of(c.events()).orElse(null);
            if (label != null) all = decided(all, entry.id(), label, c.events().size());
            if (activatesFeed(c, before)) count("feeds started with events in the heap");
        }
        steps.add(all);
    }

    private static boolean activatesFeed(Content.Decided c, PendingEffects before) {
        return !c.feed().isEmpty() && before.feed().isEmpty() && !before.outboxes().isEmpty();
    }

    private TreePMap<String, Account> subscribed(
            TreePMap<String, Account> all, Subscription wanted, long index) {
        Account known = all.getOrDefault(wanted.consumer(), Account.NEW);
        Account next =
                new Account(
                        known.types().plusAll(wanted.streams()), known.owed(), known.commanded());
        if (wanted.fromOldest() && !all.containsKey(wanted.consumer())) {
            next = withKept(all, next, EventId.ZERO, new Debt(index, true, false));
            count("kept events of late consumers", next.owed().size());
        }
        return all.plus(wanted.consumer(), next);
    }

    /** The account that also owes the events after that one which a retention has. */
    private static Account withKept(
            TreePMap<String, Account> all, Account account, EventId after, Debt debt) {
        TreePMap<EventId, Debt> owed = account.owed();
        for (String kind : List.of("a", "b")) {
            if (!account.types().contains(Streams.events(kind))) continue;
            Account kept = all.getOrDefault(Streams.KEPT + kind, Account.NEW);
            for (EventId each : kept.owed().tailMap(after, false).keySet()) {
                if (!owed.containsKey(each)) owed = owed.plus(each, debt);
            }
        }
        return account.owing(owed);
    }

    private TreePMap<String, Account> decided(
            TreePMap<String, Account> before, EntryId id, Label label, int events) {
        labels.put(id, label);
        TreePMap<String, Account> all = before;
        if (!label.outbox().isEmpty()) {
            all = subscribed(all, Subscription.toPublished(label.outbox()), 0);
        }
        for (var each : all.entrySet()) {
            TreePMap<EventId, Debt> owed = each.getValue().owed();
            for (int i = 0; i < events; i++) {
                EventId event = new EventId(id, i);
                if (!isOfType(event, each.getValue())) continue;
                owed = owed.plus(event, new Debt(id.index().value(), true, false));
            }
            all = all.plus(each.getKey(), each.getValue().owing(owed));
        }
        return all;
    }

    private boolean isOfType(EventId event, Account account) {
        Label label = labels.get(event.entry());
        return account.types().contains(Streams.events(label.kind()))
                || account.types().contains(Streams.published(label.outbox()))
                || (account.types().contains(Streams.history(label.kind()))
                        && event.position() == 0);
    }

    private TreePMap<String, Account> acknowledged(
            TreePMap<String, Account> all, Acknowledgement a, Entry entry, OutboxQueue heap) {
        Account account = all.get(a.outbox());
        EventId event = heap.get(a.upTo()).map(OutboxEvent::firstId).orElse(a.upTo());
        boolean commands = !((Content.Decided) entry.content()).events().isEmpty();
        if (commands) {
            Ledger.check(!account.commanded().contains(event), ONCE, "again at", entry, a);
            account = new Account(account.types(), account.owed(), account.commanded().plus(event));
            count("commands of consumers");
        }
        if (!a.upTo().equals(EventId.ZERO) || a.kind() != Kind.UP_TO) {
            count("feed requests " + a.kind());
        }
        switch (a.kind()) {
            case REMOVE -> {
                return all.minus(a.outbox());
            }
            case REWIND ->
                    account =
                            withKept(
                                    all,
                                    account,
                                    a.upTo(),
                                    new Debt(entry.index().value(), false, false));
            case UP_TO -> {
                for (EventId each : account.owed().headMap(a.upTo(), true).keySet()) {
                    account = settled(account, a, each);
                }
            }
            case ONE -> {
                if (heap.contains(a.upTo())) account = settled(account, a, event);
            }
            case DEAD -> {
                Debt debt = account.owed().get(event);
                if (debt != null && heap.contains(a.upTo())) {
                    Debt dead = new Debt(debt.since(), false, true);
                    account = account.owing(account.owed().plus(event, dead));
                }
            }
            default -> {}
        }
        return all.plus(a.outbox(), account);
    }

    /** A skip and an expiry name the end of an entry, and a delivery names an event. */
    private Account settled(Account account, Acknowledgement a, EventId event) {
        Debt debt = account.owed().get(event);
        if (debt == null) return account;
        if (a.upTo().equals(EventId.endOf(a.upTo().entry()))) {
            count(
                    a.outbox().startsWith(Streams.KEPT)
                            ? "kept events expired"
                            : "feed events skipped");
        } else {
            Ledger.check(isDelivered(a.outbox(), event, debt), EVERY, "passed by", a, event);
            boolean lacksCommand =
                    debt.first()
                            && hasCommand(a.outbox(), event)
                            && !account.commanded().contains(event);
            Ledger.check(!lacksCommand, ONCE, "never for", a, event);
            count(debt.first() ? "feed events delivered" : "feed events delivered again");
        }
        return account.owing(account.owed().minus(event));
    }

    private boolean isDelivered(String consumer, EventId event, Debt debt) {
        return delivered.getOrDefault(new Delivery(consumer, event), -1L) >= debt.since();
    }

    /**
     * A handler gets the event, on a node that has applied that many entries.
     *
     * @param inOrder false for a retried dead letter
     */
    void onDelivered(String consumer, EventId event, long applied, boolean inOrder) {
        Account account = after(applied).get(consumer);
        Ledger.check(isOfType(event, account), TYPE, consumer, event);
        delivered.merge(new Delivery(consumer, event), applied, Math::max);
        if (!inOrder) return;
        for (var each : account.owed().headMap(event, false).entrySet()) {
            EventId earlier = each.getKey();
            if (each.getValue().dead() || !entityOf(earlier).equals(entityOf(event))) continue;
            Ledger.check(
                    isDelivered(consumer, earlier, each.getValue()),
                    ORDER,
                    consumer,
                    event,
                    earlier);
        }
    }

    /** The consumer can get those records, beside what its outbox has in the heap. */
    void onRead(String consumer, long applied, Set<EventId> records, OutboxQueue heap) {
        Set<EventId> inHeap = new HashSet<>();
        heap.events().forEach(event -> inHeap.add(event.firstId()));
        heap.deadLetters().forEach(letter -> inHeap.add(letter.event().firstId()));
        for (EventId each : after(applied).get(consumer).owed().keySet()) {
            Ledger.check(
                    records.contains(each) || inHeap.contains(each), KEPT, consumer, each, applied);
        }
    }

    Set<String> consumers(long applied) {
        return after(applied).keySet();
    }

    /** The consumers that are still owed what was due after that entry. A retention is none. */
    List<String> creditors(long index) {
        TreePMap<String, Account> all = after(steps.size());
        return all.keySet().stream()
                .filter(name -> !name.startsWith(Streams.KEPT))
                .filter(
                        name ->
                                all.get(name).owed().values().stream()
                                        .anyMatch(d -> d.since() <= index))
                .toList();
    }

    void count(String event) {
        count(event, 1);
    }

    private void count(String event, long times) {
        counts.merge(event, times, Long::sum);
    }

    SortedMap<String, Long> counts() {
        return counts;
    }
}
