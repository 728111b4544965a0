package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Delivers the messages of one partition, for one epoch of its leader (ADR 0069). Each receiver has
 * at most one batch in flight, and holds up no other. For one thread.
 */
public final class Courier {
    /** Nothing is due until a result arrives, or the outboxes change. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long EPOCHS_EVERY_MILLIS = 1_000;

    private final int partition;
    private final Term epoch;
    private final CourierPort port;
    private final ParkedMessages parked;
    private final HeldMessages held;
    private final SortedMap<Integer, ChannelSender> senders = new TreeMap<>();
    private long epochsAtMillis;

    public Courier(int partition, Term epoch, CourierPort port) {
        this.partition = partition;
        this.epoch = epoch;
        this.port = port;
        this.parked = new ParkedMessages(port);
        this.held = new HeldMessages(port);
    }

    /**
     * Sends what is due. Call it again when a result has arrived, when the committed outboxes have
     * changed, and after the returned number of milliseconds.
     */
    public long advance() {
        if (port.nowMillis() >= epochsAtMillis) noticeRecoveries();
        for (String outbox : port.committed().outboxes().keySet()) {
            if (Envelope.isToPartition(outbox)) sender(Envelope.receiverOf(outbox));
        }
        long dueMillis = Math.min(epochsAtMillis, Math.min(held.advance(), parked.advance()));
        for (ChannelSender each : senders.values()) dueMillis = Math.min(dueMillis, each.advance());
        return Math.max(0, dueMillis - port.nowMillis());
    }

    /**
     * Only a recovery loses committed entries, and it shows in all later epochs. So other pairs
     * need no check, and cost nothing while they have no messages.
     */
    private void noticeRecoveries() {
        List<Long> epochs = port.epochs();
        for (int to = 0; to < epochs.size(); to++) {
            Term theirs = Term.of(epochs.get(to));
            if (to == partition || theirs.equals(Term.ZERO)) continue;
            if (GroupRecovery.follows(epoch) || GroupRecovery.follows(theirs)) {
                sender(to).checkIn(theirs);
            }
        }
        epochsAtMillis = port.nowMillis() + EPOCHS_EVERY_MILLIS;
    }

    private ChannelSender sender(int to) {
        return senders.computeIfAbsent(
                to, any -> new ChannelSender(Channel.open(partition, to, port.committed()), port));
    }

    /** The outboxes that this courier may have reported on. */
    public List<String> outboxes() {
        Stream<String> toReceivers = senders.keySet().stream().map(Envelope::outboxTo);
        return Stream.concat(toReceivers, Stream.of(Envelope.HELD)).toList();
    }
}
