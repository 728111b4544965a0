package io.ringfence.protocol.partition;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.Backoff;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.OutboxEvent;
import io.ringfence.protocol.effects.OutboxQueue;
import io.ringfence.protocol.partition.CourierPort.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Retries the received commands that await an upgrade, with one batch in flight. A batch probes the
 * next few keys with their first message, and continues with the keys that succeeded in the batch
 * before. A retry that fails writes nothing. The leader keeps the order of each key (ADR 0069).
 */
final class HeldMessages {
    private static final Backoff WITHOUT_SUCCESS = new Backoff(250, 1_000);

    /** The size of a batch while all messages stay held, however many they are. */
    private static final int PROBES_MIN = 16;

    /** The limits for the probes of a batch, and again for its other messages. */
    private static final int COUNT_MAX = 128;

    private static final long BYTES_MAX = 256 << 10;

    private final CourierPort port;

    /** The last message of each key that the latest batch has removed. */
    private final SortedMap<String, EventId> draining = new TreeMap<>();

    private String probed = "";
    private Optional<String> reported = Optional.empty();
    private long nextMillis;
    private int failures;
    private int inFlight;

    HeldMessages(CourierPort port) {
        this.port = port;
    }

    /** Returns the time at which something is due. */
    long advance() {
        if (inFlight > 0) return Courier.NEVER;
        OutboxQueue held = port.committed().outbox(Envelope.HELD);
        if (held.size() == 0) {
            report(Optional.empty());
            return Courier.NEVER;
        }
        if (port.nowMillis() < nextMillis) return nextMillis;
        List<OutboxEvent> batch = new ArrayList<>(continued(held));
        batch.addAll(probes(held));
        // The local replica has yet to apply the latest batch.
        if (batch.isEmpty()) return Courier.NEVER;
        draining.clear();
        inFlight = batch.size();
        for (OutboxEvent each : batch) {
            boolean first = !held.isBehindHeld(each.id());
            port.acknowledge(
                    Acknowledgement.of(Acknowledgement.Kind.ONE, Envelope.HELD, each.id()),
                    Optional.of(each.event()),
                    result -> onResult(each, first, result));
        }
        return Courier.NEVER;
    }

    /** A key that does not fit into this batch is left to a later probe. */
    private List<OutboxEvent> continued(OutboxQueue held) {
        List<OutboxEvent> messages = new ArrayList<>();
        long bytes = 0;
        for (var key : draining.entrySet()) {
            int share = Math.max(1, COUNT_MAX / draining.size());
            for (OutboxEvent each : held.heldAfter(key.getKey(), key.getValue(), share)) {
                messages.add(each);
                bytes += each.sizeBytes();
                if (messages.size() == COUNT_MAX || bytes >= BYTES_MAX) return messages;
            }
        }
        return messages;
    }

    private List<OutboxEvent> probes(OutboxQueue held) {
        NavigableSet<String> keys = held.heldKeys();
        int count = Math.min(keys.size(), Math.min(COUNT_MAX, PROBES_MIN * (1 + draining.size())));
        List<OutboxEvent> messages = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < count && bytes < BYTES_MAX; i++) {
            probed = Optional.ofNullable(keys.higher(probed)).orElseGet(keys::first);
            if (draining.containsKey(probed)) continue;
            OutboxEvent first = held.heldAfter(probed, EventId.ZERO, 1).get(0);
            messages.add(first);
            bytes += first.sizeBytes();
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
