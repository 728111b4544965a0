package io.ringfence.protocol.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MachineMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Delivers the messages of one partition for one epoch, with the real {@link Channel}. */
final class SimCourier {
    private static final int BATCH = 4;

    final EntryId fence;
    private final SimReplica replica;
    private final SortedMap<Integer, Channel> channels = new TreeMap<>();
    private final Set<String> busy = new HashSet<>();

    SimCourier(SimReplica replica, EntryId fence) {
        this.replica = replica;
        this.fence = fence;
    }

    private PendingEffects committed() {
        return replica.book.at(replica.applied).effects();
    }

    private boolean isActive() {
        return replica.isRunning() && replica.leadership.fence().equals(Optional.of(fence));
    }

    void advance() {
        for (String outbox : committed().outboxes().keySet()) {
            if (!isActive()) return;
            Channel channel =
                    channels.computeIfAbsent(
                            Envelope.receiverOf(outbox),
                            to -> Channel.open(replica.partition, to, committed()));
            send(channel);
            acknowledge(channel);
        }
    }

    private void send(Channel channel) {
        List<Channel.Letter> batch = channel.next(committed(), 1, BATCH);
        if (batch.isEmpty() || !busy.add(channel.outbox())) return;
        List<Optional<EventId>> receipts = new ArrayList<>();
        for (Channel.Letter letter : batch) {
            replica.host.call(
                    channel.to(),
                    request ->
                            new Local.Propose(
                                    request, letter.command(), Optional.empty(), letter.metadata()),
                    result -> {
                        receipts.add(result.map(done -> Envelope.lastOf(done.reply())));
                        if (receipts.size() < batch.size() || !isActive()) return;
                        busy.remove(channel.outbox());
                        receipts.stream()
                                .flatMap(Optional::stream)
                                .max(Comparator.naturalOrder())
                                .ifPresent(receipt -> onReceipt(channel, receipt));
                    });
        }
    }

    /** A leader that was replaced may see a gap, and is then unable to confirm its epoch. */
    private void onReceipt(Channel channel, EventId receipt) {
        if (channel.continuesAt(receipt, committed())) {
            channels.put(channel.to(), channel.at(receipt));
            return;
        }
        replica.leadership.request(
                Local.Read::new,
                confirmed ->
                        SimWorld.require(
                                !isActive(), SimBook.ONCE, channel, "has the receipt", receipt));
    }

    private void acknowledge(Channel channel) {
        Optional<Acknowledgement> due = channel.acknowledgement(committed());
        String subject = "acknowledging " + channel.outbox();
        if (due.isEmpty() || !busy.add(subject)) return;
        Consumer<Optional<SimLeadership.Result>> done =
                replica.host.once(SimHost.TIMEOUT_MILLIS, result -> busy.remove(subject));
        replica.leadership.request(
                request -> new MachineMessage.Acknowledge(request, due.get(), Optional.empty()),
                result -> done.accept(Optional.of(result)));
    }
}
