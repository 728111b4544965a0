package io.ringfence.persistence.codec;

import static io.ringfence.persistence.codec.ValueCodec.entryId;
import static io.ringfence.persistence.codec.ValueCodec.number;
import static io.ringfence.persistence.codec.ValueCodec.proto;
import static io.ringfence.persistence.codec.ValueCodec.require;

import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.OutboxEvent;
import io.ringfence.protocol.effects.OutboxQueue;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.effects.ScheduledTimer;
import io.ringfence.protocol.message.MachineMessage.Acknowledge;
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
        effects.acknowledged().ifPresent(a -> record.setAcknowledged(record(a)));
        effects.scheduled().forEach(timer -> record.addScheduled(record(timer)));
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
                p.getOrigin());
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

    private static Proto.Acknowledgement record(Acknowledgement a) {
        Proto.Acknowledgement.Builder record =
                Proto.Acknowledgement.newBuilder()
                        .setOutbox(a.outbox())
                        .setEntry(proto(a.upTo().entry()))
                        .setPosition(a.upTo().position());
        if (a.written()) record.setWritten(true);
        return record.build();
    }

    private static Acknowledgement acknowledgement(Proto.Acknowledgement p) {
        require(p.hasOutbox() && p.hasPosition(), "acknowledgement");
        EntryId entry = entryId(p.hasEntry(), p.getEntry(), "acknowledged entry");
        return new Acknowledgement(
                p.getOutbox(), new EventId(entry, p.getPosition()), p.getWritten());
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
        long events = pending.outboxes().values().stream().mapToLong(OutboxQueue::size).sum();
        Proto.EffectsTable.Builder table =
                Proto.EffectsTable.newBuilder()
                        .setTimers(pending.timers().size())
                        .setEvents(events);
        pending.written()
                .forEach((name, upTo) -> table.addWritten(record(new Acknowledgement(name, upTo))));
        List<Iterator<byte[]>> parts = new ArrayList<>();
        parts.add(List.of(table.build().toByteArray()).iterator());
        parts.add(pending.timers().stream().map(timer -> record(timer).toByteArray()).iterator());
        pending.outboxes()
                .forEach(
                        (name, queue) ->
                                parts.add(
                                        queue.events().stream()
                                                .map(e -> record(name, e).toByteArray())
                                                .iterator()));
        return parts;
    }

    private static Proto.OutboxEvent record(String outbox, OutboxEvent e) {
        Proto.OutboxEvent.Builder record =
                Proto.OutboxEvent.newBuilder()
                        .setOutbox(outbox)
                        .setEntry(proto(e.id().entry()))
                        .setPosition(e.id().position())
                        .setStampMillis(e.stampMillis())
                        .setEvent(UnsafeByteOperations.unsafeWrap(e.event().buffer()));
        if (e.origin() != 0) record.setOrigin(e.origin());
        return record.build();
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
        PendingEffects pending = PendingEffects.NONE;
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
                            p -> before.with(p.getOutbox(), event(p)));
        }
        return pending;
    }

    private static OutboxEvent event(Proto.OutboxEvent p) {
        require(p.hasOutbox() && p.hasPosition() && p.hasEvent(), "event of an outbox");
        return new OutboxEvent(
                new EventId(entryId(p.hasEntry(), p.getEntry(), "event's entry"), p.getPosition()),
                number(p.hasStampMillis(), p.getStampMillis(), "event's time"),
                Payload.wrap(p.getEvent().toByteArray()),
                p.getOrigin());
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
