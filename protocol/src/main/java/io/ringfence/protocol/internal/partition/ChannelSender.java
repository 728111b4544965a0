package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.partition.CourierPort.Result;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Sends the messages of one {@link Channel}, acknowledges them, and stops at a gap. */
final class ChannelSender {
    private static final int BATCH_MAX = 128;
    private static final Backoff BACKOFF = new Backoff(50, 1_600);

    /** Messages share an acknowledgement for this long, unless they fill a quarter of a batch. */
    private static final long UNACKNOWLEDGED_MILLIS = 200;

    private final CourierPort port;
    private final String outbox;
    private Channel channel;
    private int batchSize = BATCH_MAX;
    private int failures;
    private int unacknowledged;
    private boolean sending;
    private boolean acknowledging;
    private boolean stopped;
    private long sendAtMillis;
    private long acknowledgeAtMillis;

    /** The receiver's position is requested until a receipt has answered the last reason for it. */
    private long checksWanted;

    private long checksDone;
    private Term receiverEpoch = Term.ZERO;

    ChannelSender(Channel channel, CourierPort port) {
        this.channel = channel;
        this.outbox = channel.outbox();
        this.port = port;
    }

    /** Compares the positions of both sides, once for each epoch of the receiver. */
    void checkIn(Term epoch) {
        if (!epoch.equals(receiverEpoch)) checksWanted++;
        receiverEpoch = epoch;
    }

    /** Returns the time at which something is due. */
    long advance() {
        PendingEffects committed = port.committed();
        EventId acknowledged = committed.written(outbox);
        if (acknowledged.isAfter(channel.position())) {
            // A late acknowledgement, whose messages the receiver may have lost since.
            channel = channel.at(acknowledged);
            if (!receiverEpoch.equals(Term.ZERO)) checksWanted++;
        }
        return Math.min(send(committed), acknowledge(committed));
    }

    private long send(PendingEffects committed) {
        boolean checks = checksDone < checksWanted || (stopped && port.isAccepted(channel.to()));
        if (sending || (stopped && !checks)) return Courier.NEVER;
        if (port.nowMillis() < sendAtMillis) return sendAtMillis;
        List<Channel.Letter> batch =
                checks
                        ? List.of(channel.probe())
                        : channel.next(committed, port.version(), batchSize);
        if (batch.isEmpty()) return Courier.NEVER;
        long wanted = checksWanted;
        sending =
                port.send(
                        channel.to(),
                        batch,
                        results -> {
                            sending = false;
                            if (checks) onProbe(results.get(0), wanted);
                            else onResults(results);
                        });
        return sending ? Courier.NEVER : port.nowMillis() + BACKOFF.firstMillis();
    }

    private void onResults(List<Result> results) {
        Optional<EventId> receipt =
                results.stream()
                        .flatMap(result -> result.reply().stream())
                        .map(Envelope::lastOf)
                        .max(Comparator.naturalOrder());
        if (receipt.isEmpty() || receipt.get().equals(channel.position())) {
            failed(results.get(0));
        } else if (channel.continuesAt(receipt.get(), port.committed())) {
            continueAt(receipt.get(), results.size());
        } else {
            stop(receipt.get(), checksDone);
        }
    }

    private void onProbe(Result result, long check) {
        Optional<EventId> receipt = result.reply().map(Envelope::lastOf);
        if (receipt.isEmpty()) {
            failed(result);
        } else if (channel.continuesAt(receipt.get(), port.committed())) {
            checksDone = check;
            continueAt(receipt.get(), 0);
        } else if (stopped && port.isAccepted(channel.to())) {
            closeGap(receipt.get());
        } else {
            stop(receipt.get(), check);
        }
    }

    private void continueAt(EventId receipt, int delivered) {
        if (unacknowledged == 0) acknowledgeAtMillis = port.nowMillis() + UNACKNOWLEDGED_MILLIS;
        if (failures > 0 || stopped) port.resumed(channel.to(), failures, stopped);
        channel = channel.at(receipt);
        unacknowledged += delivered;
        batchSize = Math.min(4 * batchSize, BATCH_MAX);
        failures = 0;
        stopped = false;
    }

    private void failed(Result first) {
        pause();
        if (stopped || port.committed().outbox(outbox).isEmpty()) return;
        port.failed(
                channel.to(),
                failures,
                first.rejection()
                        .map(Rejection::reason)
                        .orElse("the outcome is unknown, so they are sent again"));
    }

    /** The messages behind one that is rejected would only fill the receiver's log. */
    private void pause() {
        batchSize = 1;
        sendAtMillis = port.nowMillis() + BACKOFF.millisAfter(++failures);
    }

    private void stop(EventId receipt, long check) {
        pause();
        sending = true;
        port.confirmEpoch(
                confirmed -> {
                    sending = false;
                    // The local replica may have applied more in the meantime.
                    if (!confirmed || channel.continuesAt(receipt, port.committed())) return;
                    if (!stopped) {
                        port.stopped(channel.to(), channel.gap(receipt, port.committed()));
                    }
                    stopped = true;
                    checksDone = check;
                });
    }

    /** Records the later position on both sides, so that the next leader and a backup agree. */
    private void closeGap(EventId receipt) {
        EventId acknowledged = port.committed().written(outbox);
        if (acknowledged.isAfter(receipt)) {
            List<Channel.Letter> skip = List.of(channel.skip(receipt, acknowledged));
            sending = port.send(channel.to(), skip, results -> probeAgain());
        } else {
            sending = true;
            Acknowledgement level = new Acknowledgement(outbox, receipt, true);
            port.acknowledge(level, Optional.empty(), result -> probeAgain());
        }
    }

    private void probeAgain() {
        sending = false;
        pause();
    }

    private long acknowledge(PendingEffects committed) {
        Optional<Acknowledgement> due = channel.acknowledgement(committed);
        if (acknowledging || due.isEmpty()) return Courier.NEVER;
        if (unacknowledged < BATCH_MAX / 4 && port.nowMillis() < acknowledgeAtMillis) {
            return acknowledgeAtMillis;
        }
        acknowledging = true;
        unacknowledged = 0;
        port.acknowledge(
                due.get(),
                Optional.empty(),
                result -> {
                    acknowledging = false;
                    acknowledgeAtMillis = port.nowMillis() + UNACKNOWLEDGED_MILLIS;
                });
        return Courier.NEVER;
    }
}
