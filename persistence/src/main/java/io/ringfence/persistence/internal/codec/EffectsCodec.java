package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;

import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.message.MachineMessage.Acknowledge;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Timers and outboxes as parts of an entry, as records of a snapshot, and in requests. */
public final class EffectsCodec {
    private EffectsCodec() {}

    /** Deterministic: equal effects give equal bytes. */
    public static byte[] encode(EntryEffects effects) {
        return record(effects).toByteArray();
    }

    static Proto.Effects record(EntryEffects effects) {
        Proto.Effects.Builder record =
                Proto.Effects.newBuilder()
                        .addAllCancelled(effects.cancelled())
                        .addAllOutboxes(effects.outboxes());
        if (effects.origin() != 0) record.setOrigin(effects.origin());
        effects.fired().ifPresent(record::setFired);
        effects.cancelledOwner().ifPresent(record::setCancelledOwner);
        effects.acknowledged().ifPresent(a -> record.setAcknowledged(record(a)));
        effects.scheduled().forEach(timer -> record.addScheduled(record(timer)));
        effects.sent().forEach(sent -> record.addSent(record(sent)));
        return record.build();
    }

    static EntryEffects effects(Proto.Effects p) {
        return new EntryEffects(
                p.hasFired() ? Optional.of(p.getFired()) : Optional.empty(),
                p.hasAcknowledged()
                        ? Optional.of(acknowledgement(p.getAcknowledged()))
                        : Optional.empty(),
                p.getCancelledList(),
                p.getScheduledList().stream().map(EffectsCodec::timer).toList(),
                p.getOutboxesList(),
                p.getOrigin(),
                p.getSentList().stream().map(EffectsCodec::sent).toList(),
                p.hasCancelledOwner() ? Optional.of(p.getCancelledOwner()) : Optional.empty());
    }

    private static Proto.Sent record(Sent sent) {
        Proto.Sent.Builder record =
                Proto.Sent.newBuilder()
                        .setOutbox(sent.outbox())
                        .setCommand(UnsafeByteOperations.unsafeWrap(sent.command().buffer()));
        sent.failure().ifPresent(cause -> record.setError(cause.error()));
        if (sent.pair() != Sent.NO_PAIR) record.setPair(sent.pair());
        return record.build();
    }

    private static Sent sent(Proto.Sent p) {
        require(p.hasOutbox() && p.hasCommand(), "message");
        return new Sent(
                p.getOutbox(),
                Payload.wrap(p.getCommand().toByteArray()),
                p.hasError() ? Optional.of(Sent.cause(p.getError())) : Optional.empty(),
                p.getPair());
    }

    private static Proto.ScheduledTimer record(ScheduledTimer timer) {
        return Proto.ScheduledTimer.newBuilder()
                .setKey(timer.key())
                .setAtMillis(timer.atMillis())
                .setFailures(timer.failures())
                .build();
    }

    private static ScheduledTimer timer(Proto.ScheduledTimer p) {
        require(p.hasKey(), "timer's key");
        return new ScheduledTimer(
                p.getKey(),
                number(p.hasAtMillis(), p.getAtMillis(), "timer's time"),
                number(p.hasFailures(), p.getFailures(), "timer's failures"));
    }

    /** A leader of an earlier build ignores a selection, and must then remove no event. */
    private static Proto.Acknowledgement record(Acknowledgement a) {
        boolean selects = a.kind() != Acknowledgement.Kind.UP_TO;
        EventId upTo = selects ? EventId.ZERO : a.upTo();
        Proto.Acknowledgement.Builder record =
                Proto.Acknowledgement.newBuilder()
                        .setOutbox(a.outbox())
                        .setEntry(proto(upTo.entry()))
                        .setPosition(upTo.position());
        if (a.written()) record.setWritten(true);
        a.detail().rewound().ifPresent(entry -> record.setRewound(proto(entry)));
        for (OutboxEvent each : a.detail().events()) {
            record.addEvents(record("", each).setOrigin(each.origin()));
        }
        record.addAllEntities(a.detail().entities());
        if (selects) {
            record.getSelectionBuilder()
                    .setKind(a.kind().name())
                    .setEntry(proto(a.upTo().entry()))
                    .setPosition(a.upTo().position())
                    .setCause(record(a.cause()));
        }
        return record.build();
    }

    private static Acknowledgement acknowledgement(Proto.Acknowledgement p) {
        Optional<EntryId> rewound =
                p.hasRewound()
                        ? Optional.of(entryId(true, p.getRewound(), "rewind"))
                        : Optional.empty();
        p.getEventsList().forEach(each -> require(each.hasOrigin(), "origin of a taken event"));
        List<OutboxEvent> events = p.getEventsList().stream().map(EffectsCodec::event).toList();
        return withoutDetail(p)
                .with(new Acknowledgement.Detail(rewound, events, p.getEntitiesList()));
    }

    private static Acknowledgement withoutDetail(Proto.Acknowledgement p) {
        require(p.hasOutbox() && p.hasPosition(), "acknowledgement");
        EntryId entry = entryId(p.hasEntry(), p.getEntry(), "acknowledged entry");
        EventId upTo = new EventId(entry, p.getPosition());
        if (!p.hasSelection()) return new Acknowledgement(p.getOutbox(), upTo, p.getWritten());
        Proto.Selection s = p.getSelection();
        require(s.hasKind() && s.hasPosition(), "selection");
        EventId event =
                new EventId(entryId(s.hasEntry(), s.getEntry(), "selected entry"), s.getPosition());
        return new Acknowledgement(
                p.getOutbox(),
                event,
                false,
                Acknowledgement.Kind.valueOf(s.getKind()),
                cause(s.getCause()));
    }

    private static Proto.DeadLetterCause record(DeadLetter.Cause cause) {
        return Proto.DeadLetterCause.newBuilder()
                .setAttempts(cause.attempts())
                .setError(cause.error())
                .build();
    }

    private static DeadLetter.Cause cause(Proto.DeadLetterCause p) {
        return new DeadLetter.Cause(p.getAttempts(), p.getError());
    }

    /** The payload of a request to the leader. */
    public static Payload encode(Acknowledgement acknowledgement, Optional<Payload> command) {
        Proto.Acknowledge.Builder record =
                Proto.Acknowledge.newBuilder().setAcknowledgement(record(acknowledgement));
        command.ifPresent(c -> record.setCommand(UnsafeByteOperations.unsafeWrap(c.buffer())));
        return Payload.wrap(record.build().toByteArray());
    }

    /** A request that removes no event, and accepts the position of the outbox's read model. */
    public static Payload encodeAcceptance(String outbox) {
        return Payload.wrap(
                Proto.Acknowledge.newBuilder()
                        .setAcknowledgement(record(new Acknowledgement(outbox, EventId.ZERO)))
                        .setAcceptsPosition(true)
                        .build()
                        .toByteArray());
    }

    public static boolean isAcceptance(Payload request) {
        return RecordDecoder.decode(
                "Acknowledge",
                Proto.Acknowledge.parser(),
                request.toByteArray(),
                0,
                Proto.Acknowledge::getAcceptsPosition);
    }

    /** Decodes such a payload into the protocol's request with that request id. */
    public static Acknowledge acknowledge(long request, Payload payload) {
        return RecordDecoder.decode(
                "Acknowledge",
                Proto.Acknowledge.parser(),
                payload.toByteArray(),
                0,
                p ->
                        new Acknowledge(
                                request,
                                acknowledgement(p.getAcknowledgement()),
                                p.hasCommand()
                                        ? Optional.of(Payload.wrap(p.getCommand().toByteArray()))
                                        : Optional.empty()));
    }

    /** The snapshot records, as consecutive parts. Each record is encoded on demand. */
    public static List<Iterator<byte[]>> encode(PendingEffects pending) {
        long events =
                pending.outboxes().values().stream()
                        .mapToLong(queue -> queue.size() + queue.deadLetters().size())
                        .sum();
        Proto.EffectsTable.Builder table =
                Proto.EffectsTable.newBuilder()
                        .setTimers(pending.timers().size())
                        .setEvents(events);
        pending.written()
                .forEach((name, upTo) -> table.addWritten(record(new Acknowledgement(name, upTo))));
        if (!pending.feed().isEmpty()) table.setFeed(FeedCodec.record(pending.feed()));
        List<Iterator<byte[]>> parts = new ArrayList<>();
        parts.add(List.of(table.build().toByteArray()).iterator());
        parts.add(pending.timers().stream().map(timer -> record(timer).toByteArray()).iterator());
        pending.outboxes()
                .forEach(
                        (name, queue) -> {
                            parts.add(
                                    queue.events().stream()
                                            .map(e -> record(name, e).build().toByteArray())
                                            .iterator());
                            parts.add(
                                    queue.deadLetters().stream()
                                            .map(letter -> encode(name, letter))
                                            .iterator());
                        });
        return parts;
    }

    private static Proto.OutboxEvent.Builder record(String outbox, OutboxEvent e) {
        Proto.OutboxEvent.Builder record =
                Proto.OutboxEvent.newBuilder()
                        .setOutbox(outbox)
                        .setEntry(proto(e.id().entry()))
                        .setPosition(e.id().position())
                        .setStampMillis(e.stampMillis())
                        .setEvent(UnsafeByteOperations.unsafeWrap(e.event().buffer()))
                        .addAllMetadata(e.metadata().pairs());
        if (e.origin() != 0) record.setOrigin(e.origin());
        record.setAgain(e.isRepeated());
        if (!e.firstId().equals(e.id())) {
            record.getFirstBuilder()
                    .setEntry(proto(e.firstId().entry()))
                    .setPosition(e.firstId().position())
                    .setStampMillis(e.firstStampMillis());
        }
        return record;
    }

    private static byte[] encode(String outbox, DeadLetter letter) {
        Proto.OutboxEvent.Builder record = record(outbox, letter.event());
        record.getDeathBuilder()
                .setEntry(proto(letter.entry()))
                .setStampMillis(letter.stampMillis())
                .setCause(record(letter.cause()));
        return record.build().toByteArray();
    }

    /** Consumes exactly the records that {@link #encode(PendingEffects)} produced. */
    public static PendingEffects decode(Iterator<byte[]> records) {
        Proto.EffectsTable table =
                RecordDecoder.decode(
                        "EffectsTable",
                        Proto.EffectsTable.parser(),
                        records.next(),
                        0,
                        p -> {
                            require(p.hasTimers() && p.hasEvents(), "number of timers and events");
                            return p;
                        });
        PendingEffects pending = PendingEffects.NONE.with(FeedCodec.feed(table.getFeed()));
        for (Proto.Acknowledgement each : table.getWrittenList()) {
            Acknowledgement written = acknowledgement(each);
            pending = pending.withWritten(written.outbox(), written.upTo());
        }
        for (long i = 0; i < table.getTimers(); i++) {
            pending =
                    pending.with(
                            RecordDecoder.decode(
                                    "ScheduledTimer",
                                    Proto.ScheduledTimer.parser(),
                                    records.next(),
                                    0,
                                    EffectsCodec::timer));
        }
        for (long i = 0; i < table.getEvents(); i++) {
            PendingEffects before = pending;
            pending =
                    RecordDecoder.decode(
                            "OutboxEvent",
                            Proto.OutboxEvent.parser(),
                            records.next(),
                            0,
                            p ->
                                    p.hasDeath()
                                            ? before.with(p.getOutbox(), deadLetter(p))
                                            : before.with(p.getOutbox(), event(p)));
        }
        return pending;
    }

    private static OutboxEvent event(Proto.OutboxEvent p) {
        return p.getAgain() ? firstEvent(p).again() : firstEvent(p);
    }

    private static OutboxEvent firstEvent(Proto.OutboxEvent p) {
        require(p.hasOutbox() && p.hasPosition() && p.hasEvent(), "event of an outbox");
        EventId id =
                new EventId(entryId(p.hasEntry(), p.getEntry(), "event's entry"), p.getPosition());
        long stampMillis = number(p.hasStampMillis(), p.getStampMillis(), "event's time");
        if (stampMillis < 0) throw new IllegalArgumentException("the event's time is negative");
        Payload event = Payload.wrap(p.getEvent().toByteArray());
        Metadata metadata = Metadata.ofPairs(p.getMetadataList());
        if (!p.hasFirst()) return new OutboxEvent(id, stampMillis, event, p.getOrigin(), metadata);
        Proto.FirstPlace first = p.getFirst();
        require(first.hasPosition(), "event's first position");
        return new OutboxEvent(
                id,
                stampMillis,
                event,
                p.getOrigin(),
                metadata,
                new EventId(
                        entryId(first.hasEntry(), first.getEntry(), "event's first entry"),
                        first.getPosition()),
                number(first.hasStampMillis(), first.getStampMillis(), "event's first time"));
    }

    private static DeadLetter deadLetter(Proto.OutboxEvent p) {
        Proto.Death death = p.getDeath();
        return new DeadLetter(
                event(p),
                entryId(death.hasEntry(), death.getEntry(), "dead letter's entry"),
                number(death.hasStampMillis(), death.getStampMillis(), "dead letter's time"),
                cause(death.getCause()));
    }

    /**
     * Like {@link #decode}, but holds one record at a time.
     *
     * @throws IllegalArgumentException unless the records are those of {@code written}
     */
    public static void verify(PendingEffects written, Iterator<byte[]> records) {
        for (Iterator<byte[]> part : encode(written)) {
            while (part.hasNext()) {
                if (!Arrays.equals(part.next(), records.next())) {
                    throw new IllegalArgumentException("the timers or the outboxes differ");
                }
            }
        }
    }
}
