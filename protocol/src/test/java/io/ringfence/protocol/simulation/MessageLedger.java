package io.ringfence.protocol.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.Freeze;
import io.ringfence.protocol.effects.Sent;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A plain model of the messages in the committed logs of all partitions, and their properties. */
final class MessageLedger {
    private static final String ONCE = "each message arrives once and in order";

    /** What follows from the log of one partition. */
    private static final class Book {
        private final List<Entry> log = new ArrayList<>();

        /** The last message to each partition. */
        private final Map<Integer, EventId> sent = new TreeMap<>();

        /** The last message from each partition, by the name of its inbox. */
        private final Map<String, EventId> received = new TreeMap<>();

        private final Set<String> parked = new TreeSet<>();

        private Optional<EntryId> frozenAt = Optional.empty();
    }

    private record Message(int from, int to, EventId previous, EventId id) {}

    private final List<Book> books = new ArrayList<>();

    /** By their ids, also those that a recovery has discarded. */
    private final Map<String, Message> everSent = new HashMap<>();

    private final SortedMap<String, Long> counts = new TreeMap<>();

    MessageLedger(int partitions) {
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
            decided.ifPresent(id -> count("parked messages decided"));
            return;
        }
        String id = decided.or(() -> parkedBy(c)).orElse(null);
        if (id == null) return;
        Message m = everSent.get(id);
        Ledger.check(m != null && m.to() == partition, ONCE, "it was not sent:", id, partition);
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

    private static Optional<String> parkedBy(Content.Decided c) {
        return c.effects().sent().stream()
                .filter(sent -> sent.failure().isPresent())
                .map(sent -> SimMessageMachine.idOf(sent.command()))
                .findFirst();
    }

    private void record(int partition, Entry entry) {
        Book book = books.get(partition);
        book.log.add(entry);
        if (!(entry.content() instanceof Content.Decided c)) return;
        c.effects()
                .acknowledged()
                .ifPresent(a -> book.received.merge(a.outbox(), a.upTo(), EventId::max));
        SimMessageMachine.decidedMessage(c).ifPresent(book.parked::remove);
        parkedBy(c).ifPresent(book.parked::add);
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
            if (sent.get(i).failure().isPresent()) continue;
            int to = Envelope.receiverOf(sent.get(i).outbox());
            Message m = new Message(partition, to, sent(partition, to), new EventId(entry.id(), i));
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

    /** Whether all that the partition has sent has arrived, and none of its messages is parked. */
    boolean isDrained(int partition) {
        Book book = books.get(partition);
        return book.parked.isEmpty()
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
