package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The sender's side of the messages from one partition to another, for one epoch of the sender (ADR
 * 0069). It reads only the committed outboxes.
 *
 * @param position the last message that the receiver is known to have taken
 */
public record Channel(int from, int to, EventId position) {
    private static final long BATCH_BYTES_MAX = 256 << 10;

    /** No entry sends this many messages. */
    private static final EventId NO_MESSAGE = new EventId(EntryId.of(1, 1), 999_999_999);

    /** One message, as a command for the receiver. */
    public record Letter(Payload command, Metadata metadata) {}

    public static Channel open(int from, int to, PendingEffects committed) {
        return new Channel(from, to, committed.written(Envelope.outboxTo(to)));
    }

    public String outbox() {
        return Envelope.outboxTo(to);
    }

    /** The next messages, each of which names the one before it. */
    public List<Letter> next(PendingEffects committed, int version, int countMax) {
        List<Letter> batch = new ArrayList<>();
        EventId previous = position;
        long bytes = 0;
        for (OutboxEvent each : committed.outbox(outbox()).eventsAfter(position)) {
            Envelope envelope = new Envelope(from, previous, each.id(), version, each.pair());
            batch.add(new Letter(each.event(), envelope.around(each.metadata())));
            previous = each.id();
            bytes += each.sizeBytes();
            if (batch.size() == countMax || bytes >= BATCH_BYTES_MAX) break;
        }
        return batch;
    }

    /** A message that follows no other, so that the receiver only reports its position. */
    public Letter probe() {
        return new Letter(
                Payload.EMPTY, new Envelope(from, NO_MESSAGE, NO_MESSAGE, 0).around(Metadata.NONE));
    }

    /** A message that takes the place of those which the receiver has lost after its receipt. */
    Letter skip(EventId receipt, EventId upTo) {
        Envelope envelope = new Envelope(from, receipt, upTo, Envelope.NO_COMMAND);
        return new Letter(Payload.EMPTY, envelope.around(Metadata.NONE));
    }

    /**
     * Whether the receipt fits the messages that this partition has sent. Otherwise one of the two
     * partitions has lost committed entries. What a receiver has lost before the acknowledgement is
     * sent again.
     */
    public boolean continuesAt(EventId receipt, PendingEffects committed) {
        return receipt.equals(position)
                || committed.outbox(outbox()).contains(receipt)
                || committed.written(outbox()).equals(receipt);
    }

    /** Describes a receipt at which the channel does not continue. */
    String gap(EventId receipt, PendingEffects committed) {
        EventId acknowledged = committed.written(outbox());
        return (acknowledged.isAfter(receipt)
                        ? "partition "
                                + to
                                + " has lost the messages after "
                                + receipt
                                + " and up to "
                                + acknowledged
                        : "partition "
                                + to
                                + " has taken messages up to "
                                + receipt
                                + ", which this partition no longer knows of")
                + ". To continue with both partitions as they are";
    }

    public Channel at(EventId receipt) {
        return new Channel(from, to, receipt);
    }

    /** Removes the messages that the receiver has taken; empty if the outbox has none of them. */
    public Optional<Acknowledgement> acknowledgement(PendingEffects committed) {
        return committed
                .outbox(outbox())
                .oldest()
                .filter(oldest -> !oldest.id().isAfter(position))
                .map(oldest -> new Acknowledgement(outbox(), position, true));
    }
}
