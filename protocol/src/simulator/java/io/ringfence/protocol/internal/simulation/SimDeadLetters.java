package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An outbox whose consumer acknowledges and gives up events in any order, and whose operator
 * retries and drops dead letters.
 */
final class SimDeadLetters {
    static final String OUTBOX = "any";
    static final String KEPT =
            "an event waits or is a dead letter until it is delivered or dropped";
    private static final String ONCE = "an event is in its outbox once";

    /** The events that were delivered or dropped, by the ids that they were published with. */
    private final Set<EventId> settled = new HashSet<>();

    private Kind delivery = Kind.ONE;
    private long died;
    private long retried;

    /** From now on the consumer acknowledges as one that keeps the order of the log. */
    void acknowledgeAllBefore() {
        delivery = Kind.UP_TO;
    }

    void commit(Entry entry, OutboxQueue before, OutboxQueue after) {
        List<EventId> kept = published(after);
        Ledger.check(new HashSet<>(kept).size() == kept.size(), ONCE, "at", entry, after);
        for (EventId each : published(before)) {
            Ledger.check(kept.contains(each) || settled.contains(each), KEPT, "at", entry, each);
        }
        Content.Decided decided = (Content.Decided) entry.content();
        Optional<Acknowledgement> own =
                decided.effects().acknowledged().filter(a -> a.outbox().equals(OUTBOX));
        if (own.isEmpty()) return;
        Ledger.check(
                decided.events().isEmpty() || before.contains(own.get().upTo()),
                SimEffects.ONCE,
                "at",
                entry);
        if (after.deadLetters().size() > before.deadLetters().size()) died++;
        if (own.get().kind() != Kind.ONE && after.size() > before.size()) retried++;
    }

    private static List<EventId> published(OutboxQueue outbox) {
        return Stream.concat(
                        outbox.events().stream(),
                        outbox.deadLetters().stream().map(DeadLetter::event))
                .map(OutboxEvent::firstId)
                .toList();
    }

    /** What the consumer or the operator sends, who see that outbox after that entry. */
    Optional<Message> act(OutboxQueue outbox, EntryId at, long chance, Ledger ledger) {
        List<OutboxEvent> events = List.copyOf(outbox.events());
        List<DeadLetter> letters = List.copyOf(outbox.deadLetters());
        if (!letters.isEmpty() && (events.isEmpty() || Math.floorMod(chance, 3) == 0)) {
            return send(operate(letters, at, chance >> 2), Optional.empty(), ledger);
        }
        if (events.isEmpty()) return Optional.empty();
        OutboxEvent event = events.get(Math.floorMod(chance >> 4, events.size()));
        if (Math.floorMod(chance >> 2, 3) == 0) {
            return send(
                    Acknowledgement.dead(OUTBOX, event.id(), new DeadLetter.Cause(1, "it fails")),
                    Optional.empty(),
                    ledger);
        }
        settled.add(event.firstId());
        Optional<Payload> command =
                Optional.of(Payload.utf8("d" + chance))
                        .filter(any -> Math.floorMod(chance, 5) == 0);
        return send(Acknowledgement.of(delivery, OUTBOX, event.id()), command, ledger);
    }

    private Acknowledgement operate(List<DeadLetter> letters, EntryId at, long chance) {
        Kind kind =
                List.of(Kind.RETRY, Kind.RETRY_ALL, Kind.DROP, Kind.DROP_ALL)
                        .get(Math.floorMod(chance, 4));
        EventId one = letters.get(Math.floorMod(chance >> 2, letters.size())).event().id();
        if (kind == Kind.DROP) settled.add(one);
        if (kind == Kind.DROP_ALL) letters.forEach(letter -> settled.add(letter.event().id()));
        return Acknowledgement.of(
                kind, OUTBOX, kind == Kind.RETRY || kind == Kind.DROP ? one : EventId.endOf(at));
    }

    private static Optional<Message> send(
            Acknowledgement what, Optional<Payload> command, Ledger ledger) {
        return Optional.of(new MachineMessage.Acknowledge(ledger.onInvoked(), what, command));
    }

    /** The numbers of entries that made dead letters, and that retried some. */
    long[] counts() {
        return new long[] {died, retried};
    }
}
