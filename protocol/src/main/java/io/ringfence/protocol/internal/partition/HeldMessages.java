package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.partition.CourierPort.Result;
import io.ringfence.protocol.internal.session.MessageOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Retries the held messages, with one batch in flight. A batch probes the next few keys with their
 * first message, and continues with the keys that succeeded in the batch before. It leaves out what
 * waits for a parked message. A retry that fails writes nothing. The leader keeps the order (ADR
 * 0069).
 */
final class HeldMessages {
    private static final Backoff WITHOUT_SUCCESS = new Backoff(250, 1_000);

    /** The size of a batch while all messages stay held, however many they are. */
    private static final int PROBES_MIN = 16;

    /** The limits for the probes of a batch, and again for its other messages. */
    private static final int COUNT_MAX = 128;

    private static final long BYTES_MAX = 256 << 10;

    /** How many keys a batch looks at while their messages wait for parked ones. */
    private static final int KEYS_MAX = 4_096;

    private final CourierPort port;

    /** The last message of each key that the latest batch has removed. */
    private final SortedMap<String, EventId> draining = new TreeMap<>();

    private String probed = "";
    private Optional<String> reported = Optional.empty();

    /** The earliest parked message for which the latest batch has left one out. */
    private Optional<EventId> skippedFor = Optional.empty();

    private long nextMillis;
    private int failures;
    private int inFlight;

    HeldMessages(CourierPort port) {
        this.port = port;
    }

    /** Returns the time at which something is due. */
    long advance() {
        if (inFlight > 0) return Courier.NEVER;
        MessageOrder order = MessageOrder.of(port.committed());
        if (order.held().size() == 0) {
            report(Optional.empty());
            return Courier.NEVER;
        }
        if (port.nowMillis() < nextMillis) return nextMillis;
        skippedFor = Optional.empty();
        List<OutboxEvent> batch = new ArrayList<>(continued(order));
        batch.addAll(probes(order));
        if (batch.isEmpty()) return idle(order.held());
        if (reported.isEmpty()) report(skippedFor.map(MessageOrder::behind));
        draining.clear();
        inFlight = batch.size();
        for (OutboxEvent each : batch) {
            boolean first = !order.followsHeld(each);
            port.acknowledge(
                    Acknowledgement.of(Acknowledgement.Kind.ONE, Envelope.HELD, each.id()),
                    Optional.of(each.event()),
                    result -> onResult(each, first, result));
        }
        return Courier.NEVER;
    }

    /** Returns the time at which something is due. */
    private long idle(OutboxQueue held) {
        // The local replica has yet to apply the latest batch.
        if (draining.values().stream().anyMatch(held::contains)) return Courier.NEVER;
        if (draining.isEmpty()) {
            report(skippedFor.map(MessageOrder::behind));
            nextMillis = port.nowMillis() + WITHOUT_SUCCESS.millisAfter(++failures);
            return nextMillis;
        }
        // These keys may have earlier messages that were left out.
        draining.clear();
        return advance();
    }

    /** A key that does not fit into this batch is left to a later probe. */
    private List<OutboxEvent> continued(MessageOrder order) {
        List<OutboxEvent> messages = new ArrayList<>();
        long bytes = 0;
        for (var key : draining.entrySet()) {
            int share = Math.max(1, COUNT_MAX / draining.size());
            for (OutboxEvent each : next(order, key.getKey(), key.getValue(), share)) {
                messages.add(each);
                bytes += each.sizeBytes();
                if (messages.size() == COUNT_MAX || bytes >= BYTES_MAX) return messages;
            }
        }
        return messages;
    }

    private List<OutboxEvent> probes(MessageOrder order) {
        NavigableSet<String> keys = order.held().heldKeys();
        int count = Math.min(COUNT_MAX, PROBES_MIN * (1 + draining.size()));
        List<OutboxEvent> messages = new ArrayList<>();
        long bytes = 0;
        for (int left = Math.min(keys.size(), KEYS_MAX); left > 0; left--) {
            probed = Optional.ofNullable(keys.higher(probed)).orElseGet(keys::first);
            if (draining.containsKey(probed)) continue;
            for (OutboxEvent first : next(order, probed, EventId.ZERO, 1)) {
                messages.add(first);
                bytes += first.sizeBytes();
            }
            if (messages.size() == count || bytes >= BYTES_MAX) break;
        }
        return messages;
    }

    /** The next messages of a key that are not known to wait for a parked one. */
    private List<OutboxEvent> next(MessageOrder order, String key, EventId last, int countMax) {
        List<OutboxEvent> messages = new ArrayList<>();
        boolean skipped = false;
        for (OutboxEvent each : order.held().heldAfter(key, last)) {
            Optional<EventId> parked = order.parkedBefore(each);
            if (parked.isPresent()) {
                skipped = true;
                if (skippedFor.isEmpty() || skippedFor.get().isAfter(parked.get())) {
                    skippedFor = parked;
                }
            } else if (skipped && each.pair() == Sent.NO_PAIR) {
                break;
            } else {
                messages.add(each);
            }
            if (messages.size() == countMax) break;
        }
        return messages;
    }

    /** Only the first message of a key is rejected for a reason of its own. */
    private void onResult(OutboxEvent message, boolean first, Result result) {
        if (result.reply().isPresent()) {
            String key = Envelope.heldFor(message.metadata()).orElseThrow();
            draining.merge(key, message.id(), EventId::max);
            failures = 0;
        } else if (first && result.rejection().isPresent()) {
            report(result.rejection().map(Rejection::reason));
        }
        if (--inFlight == 0 && draining.isEmpty()) {
            nextMillis = port.nowMillis() + WITHOUT_SUCCESS.millisAfter(++failures);
        }
    }

    private void report(Optional<String> why) {
        if (!why.equals(reported)) port.held(why);
        reported = why;
    }
}
