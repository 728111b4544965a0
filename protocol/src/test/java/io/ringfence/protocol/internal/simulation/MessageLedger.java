package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A plain model of the messages in the committed logs of all partitions, and their properties. */
final class MessageLedger {
    static final String OTHER_KEYS = "a held message delays no other key";
    private static final String OTHER_SENDERS = "a parked message delays no other sender";
    private static final String KEY_ORDER = "the messages of a key are decided once and in order";
    private static final String PARKED_ORDER =
            "no message passes a parked one between the same keys";
    private static final String ONCE = "each message arrives once and in order";

    /** What follows from the log of one partition. */
    private static final class Book {
        private final List<Entry> log = new ArrayList<>();

        /** The last message to each partition. */
        private final Map<Integer, EventId> sent = new TreeMap<>();

        /** The last message from each partition, by the name of its inbox. */
        private final Map<String, EventId> received = new TreeMap<>();

        private final Set<String> parked = new TreeSet<>();

        /** The parked and the held messages, in the order in which they arrived. */
        private final Set<String> undecided = new LinkedHashSet<>();

        /** The entry that has held each message, in the order of the log. */
        private final Map<String, EntryId> held = new LinkedHashMap<>();

        private EntryId movedAt = EntryId.ZERO;
        private Optional<EntryId> frozenAt = Optional.empty();
    }

    private record Message(int from, int to, EventId previous, EventId id, Payload command) {}

    private final List<Book> books = new ArrayList<>();

    /** By their ids, also those that a recovery has discarded. */
    private final Map<String, Message> everSent = new HashMap<>();

    private final SortedMap<String, Long> counts = new TreeMap<>();

    private final SimRollout rollout;

    MessageLedger(int partitions, SimRollout rollout) {
        this.rollout = rollout;
        for (int p = 0; p < partitions; p++) books.add(new Book());
    }

    void commit(int partition, Entry entry) {
        if (entry.content() instanceof Content.Decided c) check(partition, entry, c);
        record(partition, entry);
    }

    void cutAfter(int partition, int index) {
        Book before = books.set(partition, new Book());
        before.log.subList(0, index).forEach(entry -> record(partition, entry));
    }

    private void check(int partition, Entry entry, Content.Decided c) {
        Optional<String> decided = SimMessageMachine.decidedMessage(c);
        String outbox = c.effects().acknowledged().map(Acknowledgement::outbox).orElse("");
        Book book = books.get(partition);
        boolean starts = outbox.isEmpty() && !(c.events().isEmpty() && c.effects().isEmpty());
        Ledger.check(
                !starts || book.frozenAt.isEmpty(),
                "a frozen partition starts nothing",
                "entry:",
                entry);
        if (outbox.equals(Envelope.PARKED)) {
            decided.ifPresent(
                    id -> Ledger.check(book.parked.contains(id), ONCE, "not parked:", id, entry));
            decided.ifPresent(id -> checkOrder(book, id));
            decided.ifPresent(id -> count("parked messages decided"));
            return;
        }
        String id = decided.or(() -> parkedBy(c)).or(() -> heldBy(c)).orElse(null);
        if (id == null) return;
        Message m = everSent.get(id);
        Ledger.check(m != null && m.to() == partition, ONCE, "it was not sent:", id, partition);
        if (outbox.equals(Envelope.HELD)) {
            Ledger.check(book.held.containsKey(id), ONCE, "not held:", id, entry);
            checkOrder(book, id);
            countRelease(book, book.held.get(id), entry.id(), decided.isPresent());
            return;
        }
        if (heldBy(c).isPresent()) {
            checkHolding(book, id);
        } else {
            checkOrder(book, id);
            if (!book.held.isEmpty()) count("messages that passed held ones");
            if (rollout.hasPairs() && earlierToItsKey(book, id).anyMatch(book.parked::contains)) {
                count("messages that passed a parked one of another sender");
            }
        }
        // An accepted gap may have moved the position beyond the previous message.
        EventId last = received(m.from(), partition);
        Ledger.check(
                m.id().isAfter(last) && !m.previous().isAfter(last),
                ONCE,
                "message and position:",
                m,
                last);
        count(m.from() == partition ? "messages to the own partition" : "messages");
    }

    /** The state machine has got the message. Without pairs, all senders count as one. */
    private void checkOrder(Book book, String id) {
        Optional<String> passed =
                earlierToItsKey(book, id)
                        .filter(each -> !rollout.hasPairs() || sender(each).equals(sender(id)))
                        .findFirst();
        boolean parked = passed.filter(book.parked::contains).isPresent();
        Ledger.check(
                passed.isEmpty(), parked ? PARKED_ORDER : KEY_ORDER, "it overtakes:", id, passed);
    }

    private void checkHolding(Book book, String id) {
        if (SimRollout.isNew(command(id))) return;
        List<String> earlier = earlierToItsKey(book, id).toList();
        Ledger.check(!earlier.isEmpty(), OTHER_KEYS, "it is held:", id);
        if (book.parked.containsAll(earlier)) count("messages held behind a parked one");
        if (!rollout.hasPairs() || SimMessageMachine.hidesSender(command(id))) return;
        Predicate<String> holdsItUp =
                each ->
                        sender(each).equals(sender(id))
                                || SimMessageMachine.hidesSender(command(each))
                                || (book.held.containsKey(each) && SimRollout.isNew(command(each)));
        Ledger.check(
                earlier.stream().anyMatch(holdsItUp), OTHER_SENDERS, "it is held:", id, earlier);
    }

    private Stream<String> earlierToItsKey(Book book, String id) {
        if (!rollout.isActive()) return Stream.empty();
        String key = SimRollout.keyOf(command(id));
        return book.undecided.stream()
                .takeWhile(each -> !each.equals(id))
                .filter(each -> SimRollout.keyOf(command(each)).equals(key));
    }

    private Payload command(String id) {
        return everSent.get(id).command();
    }

    private String sender(String id) {
        return SimMessageMachine.senderOf(command(id));
    }

    private void countRelease(Book book, EntryId heldAt, EntryId now, boolean decided) {
        count(decided ? "held messages decided" : "held messages parked");
        if (!heldAt.epoch().equals(now.epoch())) count("messages held during a failover");
        if (heldAt.compareTo(book.movedAt) < 0) count("messages held during a move");
    }

    private static Optional<String> parkedBy(Content.Decided c) {
        return storedIn(Envelope.PARKED, c);
    }

    private static Optional<String> heldBy(Content.Decided c) {
        return storedIn(Envelope.HELD, c);
    }

    private static Optional<String> storedIn(String outbox, Content.Decided c) {
        return c.effects().sent().stream()
                .filter(sent -> sent.outbox().equals(outbox))
                .map(sent -> SimMessageMachine.idOf(sent.command()))
                .findFirst();
    }

    private void record(int partition, Entry entry) {
        Book book = books.get(partition);
        book.log.add(entry);
        if (entry.content() instanceof Content.MembersChanged m && m.members().areChanging()) {
            book.movedAt = entry.id();
        }
        if (!(entry.content() instanceof Content.Decided c)) return;
        c.effects()
                .acknowledged()
                .ifPresent(a -> book.received.merge(a.outbox(), a.upTo(), EventId::max));
        SimMessageMachine.decidedMessage(c).ifPresent(book.parked::remove);
        parkedBy(c).ifPresent(book.parked::add);
        SimMessageMachine.decidedMessage(c).ifPresent(book.undecided::remove);
        parkedBy(c).or(() -> heldBy(c)).ifPresent(book.undecided::add);
        SimMessageMachine.decidedMessage(c).or(() -> parkedBy(c)).ifPresent(book.held::remove);
        heldBy(c).ifPresent(id -> book.held.put(id, entry.id()));
        c.effects()
                .acknowledged()
                .filter(a -> a.outbox().equals(Freeze.START.outbox()))
                .ifPresent(
                        a ->
                                book.frozenAt =
                                        a.written()
                                                ? Optional.of(entry.id())
                                                : book.frozenAt.filter(
                                                        at -> at.compareTo(a.upTo().entry()) > 0));
        List<Sent> sent = c.effects().sent();
        for (int i = 0; i < sent.size(); i++) {
            if (!Envelope.isToPartition(sent.get(i).outbox())) continue;
            int to = Envelope.receiverOf(sent.get(i).outbox());
            EventId id = new EventId(entry.id(), i);
            Message m = new Message(partition, to, sent(partition, to), id, sent.get(i).command());
            everSent.put(SimMessageMachine.idOf(sent.get(i).command()), m);
            book.sent.put(to, m.id());
        }
    }

    /** The last message that one partition has committed for another. */
    EventId sent(int from, int to) {
        return books.get(from).sent.getOrDefault(to, EventId.ZERO);
    }

    EntryId last(int partition) {
        List<Entry> log = books.get(partition).log;
        return log.get(log.size() - 1).id();
    }

    EventId received(int from, int to) {
        return books.get(to).received.getOrDefault(Envelope.inboxFrom(from), EventId.ZERO);
    }

    /** Whether all that the partition has sent has arrived, and nothing is held or parked. */
    boolean isDrained(int partition) {
        Book book = books.get(partition);
        return book.parked.isEmpty()
                && book.held.isEmpty()
                && book.sent.keySet().stream()
                        .noneMatch(to -> sent(partition, to).isAfter(received(partition, to)));
    }

    private void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    SortedMap<String, Long> counts() {
        return counts;
    }
}
