package io.ringfence.internal.replica.group;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.feed.FeedTimes;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * An operator's command for one consumer in the feed of one partition. It blocks, and reads the
 * disk.
 */
public record FeedCommands(RunningReplica<?, ?> replica, String name, Deadline end) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A rewind cannot fence such a position, because a copy must not write to that read model. */
    private static final List<String> OF_ANOTHER_GROUP = List.of("restored", "foreign");

    private static final String FOREIGN =
            "%1$s has stopped at a position from another group, or from before a restore. If its"
                    + " read model belongs to this group, run ringfence outbox accept %1$s";

    /**
     * @param found whether the partition had such a consumer
     * @param events how many wait after a rewind, or were given up
     * @param keptSinceMillis after a rewind, the time of the oldest kept event; null without one
     * @param stopped whether the consumer waits for an acceptance
     */
    public record Result(boolean found, long events, Long keptSinceMillis, boolean stopped) {

        static final Result NOT_FOUND = new Result(false, 0, null, false);

        static Result of(long events) {
            return new Result(true, events, null, false);
        }
    }

    /** Ends a command whose request has not succeeded. */
    private static final class NotDone extends Exception {
        private final transient Outcome<?> outcome;

        NotDone(Outcome<?> outcome) {
            super(null, null, false, false);
            this.outcome = outcome;
        }
    }

    private interface Command {
        Outcome<Result> run(FeedReader reader) throws NotDone, InterruptedException;
    }

    /** Without a time, to the oldest kept event. */
    public Outcome<Result> rewind(Optional<Long> timeMillis) {
        if (shared().effects().declaration(name).filter(s -> s.retentionMillis() == 0).isEmpty()) {
            String why =
                    "the node %s has no consumer %s: only an outbox with fromOldest or fromNow"
                            + " can be rewound";
            return invalid(why.formatted(shared().replica(), name));
        }
        if (hasStopped(OF_ANOTHER_GROUP)) {
            return invalid(FOREIGN.formatted(name) + ", and rewind again");
        }
        return run(reader -> rewind(subscribed(reader), timeMillis));
    }

    /** An idle partition has not logged a retention that a release has added. */
    private FeedReader subscribed(FeedReader reader) throws NotDone, InterruptedException {
        if (reader.feed().lacking(shared().effects().declared()).isEmpty()) return reader;
        return readerAt(send(new Acknowledgement(name, EventId.ZERO)));
    }

    private Outcome<Result> rewind(FeedReader reader, Optional<Long> timeMillis)
            throws NotDone, InterruptedException {
        Optional<FeedConsumer> consumer = reader.feed().consumer(name);
        List<FeedStream> streams = consumer.map(reader.feed()::streamsOf).orElse(List.of());
        EventId to =
                timeMillis
                        .map(time -> new FeedTimes(reader).positionAt(streams, EventId.ZERO, time))
                        .orElse(EventId.ZERO);
        Optional<Long> keptSinceMillis =
                streams.stream()
                        .flatMap(stream -> first(reader, stream, EventId.ZERO).stream())
                        .map(oldest -> oldest.event().stampMillis())
                        .min(Long::compare);
        EventId position = consumer.map(FeedConsumer::position).filter(to::isAfter).orElse(to);
        long events = countAfter(reader, streams, position);
        boolean stops = shared().effects().isReadModel(name);
        EntryId at = send(Acknowledgement.of(Kind.REWIND, name, to));
        Optional<String> unfenced = stops ? awaitStop() : Optional.empty();
        if (unfenced.isPresent()) return new Outcome.Unknown<>(unfenced.get().formatted(name));
        return new Outcome.Done<>(
                new Result(true, events, keptSinceMillis.orElse(null), stops), at);
    }

    /** Returns a format for the consumer's name, unless it has stopped for the rewind. */
    private Optional<String> awaitStop() throws InterruptedException {
        while (!end.isOver()) {
            if (hasStopped(List.of(DeliveryRun.REWOUND))) return Optional.empty();
            if (hasStopped(OF_ANOTHER_GROUP)) {
                return Optional.of(FOREIGN + ". It then stops again, for the rewind");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
        }
        return Optional.of(
                "%s is rewound, but has not stopped yet, so leave its read model as it is. See"
                        + " ringfence outbox list");
    }

    private boolean hasStopped(List<String> causes) {
        var now = replica.handle().outboxes(end.left()).toCompletableFuture().join();
        return now.orElseGet(failed -> List.of()).stream()
                .filter(outbox -> outbox.name().equals(name))
                .anyMatch(outbox -> outbox.stopped().filter(causes::contains).isPresent());
    }

    /** For {@code kept.KIND}, shortens the retention to that of the leader's release. */
    public Outcome<Result> remove() {
        return run(name.startsWith(Streams.KEPT) ? this::shorten : this::remove);
    }

    private Outcome<Result> remove(FeedReader reader) throws NotDone {
        OutboxQueue queue = reader.effects().outbox(name);
        if (reader.feed().consumer(name).isEmpty() && queue.isEmpty()) return notFound(reader);
        long events = queue.size() + queue.deadLetters().size() + backlog(reader);
        return done(events, Acknowledgement.of(Kind.REMOVE, name, EventId.ZERO));
    }

    private Outcome<Result> shorten(FeedReader reader) throws NotDone {
        FeedConsumer kept = reader.feed().consumers().get(name);
        if (kept == null) return notFound(reader);
        long wantedMillis =
                shared().effects().declaration(name).map(Subscription::retentionMillis).orElse(0L);
        if (wantedMillis >= kept.retentionMillis()) {
            return new Outcome.Done<>(Result.of(0), reader.at());
        }
        long events = backlog(reader);
        if (wantedMillis > 0) {
            List<FeedStream> streams = reader.feed().streamsOf(kept);
            long since = shared().published().timeMillis(shared().clock().moment()) - wantedMillis;
            EventId expired = new FeedTimes(reader).positionAt(streams, kept.position(), since);
            events -= countAfter(reader, streams, expired);
        }
        return done(events, Acknowledgement.of(Kind.REMOVE, name, EventId.ZERO));
    }

    /** Gives up all decisions that wait for a history. */
    public Outcome<Result> skipAll() {
        return run(
                reader -> {
                    if (reader.feed().consumer(name).isEmpty()) return notFound(reader);
                    return done(
                            backlog(reader), new Acknowledgement(name, EventId.endOf(reader.at())));
                });
    }

    /** Runs the command on a state that has all entries that the leader had before this call. */
    private Outcome<Result> run(Command command) {
        try {
            var status = replica.handle().outboxes(end.left()).toCompletableFuture().join();
            if (!(status instanceof Outcome.Done<?> read)) throw new NotDone(status);
            return command.run(readerAt(read.at()));
        } catch (NotDone e) {
            return Requester.notDone(e.outcome);
        } catch (StateUnavailable e) {
            return new Outcome.Rejected<>(new Rejection.NotServing(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome.Unknown<>("the node is stopping");
        }
    }

    private FeedReader readerAt(EntryId entry) throws InterruptedException {
        return FeedReader.await(shared(), entry.index(), end.left())
                .orElseThrow(() -> new StateUnavailable("the replica has not applied " + entry));
    }

    private long backlog(FeedReader reader) {
        return reader.feed()
                .consumer(name)
                .map(own -> countAfter(reader, reader.feed().streamsOf(own), own.position()))
                .orElse(0L);
    }

    private static long countAfter(FeedReader reader, List<FeedStream> streams, EventId position) {
        long count = 0;
        for (FeedStream each : streams) {
            long passed =
                    first(reader, each, position).map(FeedRecord::ordinal).orElse(each.records());
            count += each.records() - passed;
        }
        return count;
    }

    private static Optional<FeedRecord> first(FeedReader reader, FeedStream stream, EventId after) {
        Iterator<FeedRecord> records = reader.after(stream, after);
        return records.hasNext() ? Optional.of(records.next()) : Optional.empty();
    }

    private Outcome<Result> done(long events, Acknowledgement change) throws NotDone {
        return new Outcome.Done<>(Result.of(events), send(change));
    }

    private EntryId send(Acknowledgement change) throws NotDone {
        var request = new Operation.Acknowledge(EffectsCodec.encode(change, Optional.empty()));
        Outcome<EntryId> sent =
                replica.requester().requestEntry(request, end.left()).toCompletableFuture().join();
        if (sent instanceof Outcome.Done<EntryId> done) return done.result();
        throw new NotDone(sent);
    }

    private static Outcome<Result> notFound(FeedReader reader) {
        return new Outcome.Done<>(Result.NOT_FOUND, reader.at());
    }

    private static Outcome<Result> invalid(String why) {
        return new Outcome.Rejected<>(new Rejection.BadRequest(why));
    }

    private GroupContext shared() {
        return replica.shared();
    }
}
