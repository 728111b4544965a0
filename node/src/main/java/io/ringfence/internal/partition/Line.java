package io.ringfence.internal.partition;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.partition.Channel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the messages of one {@link Channel}, and acknowledges them. For the courier's thread. */
final class Line {
    private static final Logger LOG = LoggerFactory.getLogger(Line.class);
    private static final int BATCH_MAX = 128;
    private static final Duration PAUSE_FIRST = Duration.ofMillis(50);
    private static final int DOUBLINGS_MAX = 5;

    /** Messages share an acknowledgement for this long, unless they fill a quarter of a batch. */
    private static final Duration UNACKNOWLEDGED = Duration.ofMillis(200);

    /** A failover or a full receiver is over before this many attempts have failed. */
    private static final int LOGGED_FAILURE = 6;

    private final CourierRun run;
    private final Requester<?, ?> receiver;
    private Channel channel;
    private int batchSize = BATCH_MAX;
    private int failures;
    private int unacknowledged;
    private boolean sending;
    private boolean acknowledging;
    private boolean stopped;
    private Deadline sendAt = Deadline.after(Duration.ZERO);
    private Deadline acknowledgeAt = Deadline.after(Duration.ZERO);

    Line(CourierRun run, Channel channel, Requester<?, ?> receiver) {
        this.run = run;
        this.channel = channel;
        this.receiver = receiver;
    }

    /** Returns the time until something is due, unless that is a result or a new message. */
    Optional<Duration> advance(PendingEffects committed) {
        return Stream.of(send(committed), acknowledge(committed))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    private Optional<Duration> send(PendingEffects committed) {
        if (sending) return Optional.empty();
        if (!sendAt.isOver()) return Optional.of(sendAt.left());
        List<Channel.Letter> batch = channel.next(committed, run.version(), batchSize);
        if (batch.isEmpty()) return Optional.empty();
        if (!run.gate.enter()) return Optional.of(PAUSE_FIRST);
        sending = true;
        CompletionStage<List<Outcome<Payload>>> outcomes =
                PartitionRouter.all(
                        batch.size(),
                        i ->
                                receiver.submitRaw(
                                        batch.get(i).command(),
                                        batch.get(i).metadata(),
                                        CourierRun.TIMEOUT));
        run.then(outcomes.whenComplete((all, failure) -> run.gate.leave()), this::onOutcomes);
        return Optional.empty();
    }

    private void onOutcomes(List<Outcome<Payload>> outcomes) {
        sending = false;
        Optional<EventId> receipt =
                outcomes.stream()
                        .filter(Outcome.Done.class::isInstance)
                        .map(done -> Envelope.lastOf(done.orElseThrow()))
                        .max(Comparator.naturalOrder());
        if (receipt.isEmpty() || receipt.get().equals(channel.position())) {
            failed(outcomes.get(0));
        } else if (channel.continuesAt(receipt.get(), run.effects.pending()) || isAccepted()) {
            delivered(receipt.get(), outcomes.size());
        } else {
            stop(receipt.get());
        }
    }

    private boolean isAccepted() {
        return stopped && run.effects.isAccepted(channel.outbox());
    }

    private void delivered(EventId receipt, int count) {
        if (unacknowledged == 0) acknowledgeAt = Deadline.after(UNACKNOWLEDGED);
        if (failures >= LOGGED_FAILURE || stopped) LOG.info("{} are delivered again", subject());
        if (failures > 0) run.effects.succeeded(channel.outbox());
        channel = channel.at(receipt);
        unacknowledged += count;
        batchSize = Math.min(4 * batchSize, BATCH_MAX);
        failures = 0;
        stopped = false;
    }

    /** The messages behind one that is rejected would only fill the receiver's log. */
    private void failed(Outcome<Payload> first) {
        String why =
                first instanceof Outcome.Rejected<Payload> rejected
                        ? rejected.rejection().reason()
                        : "the outcome is unknown, so they are sent again";
        pause();
        run.effects.failed(channel.outbox(), failures, why);
        if (failures == LOGGED_FAILURE) LOG.warn("{} are held up: {}", subject(), why);
    }

    private void pause() {
        batchSize = 1;
        sendAt =
                Deadline.after(PAUSE_FIRST.multipliedBy(1L << Math.min(failures++, DOUBLINGS_MAX)));
    }

    /** A replaced leader would report its successor's progress, so a read checks the epoch. */
    private void stop(EventId receipt) {
        pause();
        sending = true;
        run.then(
                run.replica.handle().members(CourierRun.TIMEOUT),
                read -> {
                    sending = false;
                    if (!(read instanceof Outcome.Done<Members>) || !run.replica.leads()) return;
                    String why =
                            ("the receiver has taken messages up to %s, and the sender expects %s,"
                                 + " so one of them has lost entries. To continue with both as they"
                                 + " are, run: ringfence outbox accept %s")
                                    .formatted(receipt, channel.position(), channel.outbox());
                    if (!stopped) LOG.error("{} have stopped: {}", subject(), why);
                    stopped = true;
                    run.effects.stopped(channel.outbox(), failures, why, "lost");
                });
    }

    private Optional<Duration> acknowledge(PendingEffects committed) {
        Optional<Acknowledgement> due = channel.acknowledgement(committed);
        if (acknowledging || due.isEmpty()) return Optional.empty();
        if (unacknowledged < BATCH_MAX / 4 && !acknowledgeAt.isOver()) {
            return Optional.of(acknowledgeAt.left());
        }
        acknowledging = true;
        unacknowledged = 0;
        run.acknowledge(
                due.get(),
                Optional.empty(),
                outcome -> {
                    acknowledging = false;
                    acknowledgeAt = Deadline.after(UNACKNOWLEDGED);
                });
        return Optional.empty();
    }

    private String subject() {
        return "the messages from "
                + run.replica.shared().group()
                + " to partition "
                + channel.to();
    }
}
