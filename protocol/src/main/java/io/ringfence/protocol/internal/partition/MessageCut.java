package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.util.ArrayList;
import java.util.List;

/**
 * What one partition's snapshot says about its messages. The snapshots of all partitions are one
 * consistent set if acknowledged ≤ received ≤ sent for each pair.
 *
 * @param acknowledged by receiver, like {@code sent}
 * @param received by sender
 */
public record MessageCut(List<EventId> acknowledged, List<EventId> sent, List<EventId> received) {
    public static MessageCut of(PendingEffects effects, int partitions) {
        List<EventId> acknowledged = new ArrayList<>();
        List<EventId> sent = new ArrayList<>();
        List<EventId> received = new ArrayList<>();
        for (int other = 0; other < partitions; other++) {
            String outbox = Envelope.outboxTo(other);
            acknowledged.add(effects.written(outbox));
            sent.add(
                    effects.outbox(outbox)
                            .newest()
                            .map(OutboxEvent::id)
                            .orElse(effects.written(outbox)));
            received.add(effects.written(Envelope.inboxFrom(other)));
        }
        return new MessageCut(acknowledged, sent, received);
    }

    /** One sentence for each pair whose messages a restore would lose or repeat. */
    public static List<String> conflicts(List<MessageCut> all) {
        List<String> conflicts = new ArrayList<>();
        for (int from = 0; from < all.size(); from++) {
            for (int to = 0; to < all.size(); to++) {
                EventId received = all.get(to).received().get(from);
                String pair = "messages from partition " + from + " to partition " + to;
                if (all.get(from).acknowledged().get(to).isAfter(received)) {
                    conflicts.add(pair + " would be lost");
                } else if (received.isAfter(all.get(from).sent().get(to))) {
                    conflicts.add(pair + " would have arrived without being sent");
                }
            }
        }
        return conflicts;
    }
}
