package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import io.ringfence.SnapshotFailure;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.internal.replica.state.SnapshotVerifier.Coverage;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.Futures;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPace;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the snapshots of a replica's own state, one at a time. The rules learn of a snapshot, and
 * compact the log, only after it was read back from the store. Used on the actor's thread.
 */
final class SnapshotTaker {
    /**
     * A snapshot to write.
     *
     * @param generation identifies the state that the content is from, see {@link
     *     Applier#isCurrent}
     * @param chain the running digest over the applied entries
     */
    record Request(long generation, LogPosition at, Digest chain, SnapshotContent<?> content) {}

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);

    private final SnapshotChunks chunks;
    private final ActorRef<ReplicaMessage> replica;
    private final ReplicaMetrics metrics;
    private final AtomicBoolean warnedOfSlices = new AtomicBoolean();

    /** Completes when the latest snapshot has succeeded or failed. */
    private CompletableFuture<Void> ended = CompletableFuture.completedFuture(null);

    /** The next snapshot to write, while another one is being written. */
    private Optional<Request> next = Optional.empty();

    /** The meter of the latest snapshot. */
    private Optional<SnapshotMeter> latest = Optional.empty();

    private EntryId marker = EntryId.ZERO;
    private boolean held;

    /** The snapshots that were started, and whose result the actor has not handled yet. */
    private int unhandled;

    SnapshotTaker(SnapshotChunks chunks, ActorRef<ReplicaMessage> replica, ReplicaMetrics metrics) {
        this.chunks = chunks;
        this.replica = replica;
        this.metrics = metrics;
    }

    /** The request for that entry is due to a marker. */
    void mark(EntryId at) {
        marker = at;
    }

    /**
     * Replaces the request that waits, unless that is for the newest marker. Replicas that are
     * always busy might otherwise never take the same snapshot, which a rebuild needs.
     */
    void take(Request request) {
        if (next.filter(waiting -> waiting.at().id().equals(marker)).isPresent()) return;
        next = Optional.of(request);
        writeNext();
    }

    /** No snapshot starts until {@link #release}. */
    void hold() {
        held = true;
    }

    void release() {
        held = false;
        writeNext();
    }

    /** Cancels the snapshot that is being written, and the one that waits. */
    void cancel() {
        ended.cancel(false);
        next = Optional.empty();
        held = false;
        unhandled = 0;
    }

    /** The actor has received the result of a snapshot. */
    void onEnded() {
        unhandled--;
        writeNext();
    }

    /** The snapshot in progress, which follows {@code last}. */
    Optional<SnapshotPace.Work> work(Optional<Snapshot> last) {
        if (unhandled == 0) return Optional.empty();
        return latest.map(meter -> meter.work(last.map(Snapshot::stateBytes).orElse(0L)));
    }

    /** What the snapshot in progress has written so far; 0 without one. */
    long writtenBytes() {
        return unhandled == 0 ? 0 : latest.map(SnapshotMeter::writtenBytes).orElse(0L);
    }

    boolean isIdle() {
        return unhandled == 0 && next.isEmpty();
    }

    /** Starts the most recently requested snapshot, unless one is in progress or on hold. */
    private void writeNext() {
        if (held || next.isEmpty() || !ended.isDone()) return;
        Request request = next.get();
        next = Optional.empty();
        write(request);
    }

    private void write(Request request) {
        Attempt attempt = new Attempt(request);
        ended = attempt.ended;
        unhandled++;
        latest = Optional.of(attempt.meter);
        CompletableFuture<ChunkedSnapshot> writing =
                chunks.write(
                        request.at().id(),
                        () -> attempt.meter.writing(request.content().records(attempt.meter)));
        ended.whenComplete((result, cancelled) -> writing.cancel(false));
        writing.whenComplete(attempt::onWritten);
    }

    /** One snapshot, from its first record to its result. Continues on other threads. */
    private final class Attempt {
        private final Request request;
        private final int version;
        private final SnapshotMeter meter;
        private final long beganAt = metrics.now();

        /** Has no value, so that the taker does not keep an old state alive. */
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Attempt(Request request) {
            this.request = request;
            this.meter = new SnapshotMeter(request.at(), chunks.room(), ended::isDone);
            this.version = request.content().codec().version();
        }

        void onWritten(ChunkedSnapshot written, Throwable failure) {
            if (failure != null) {
                fail(SnapshotFailures::unwritten, Optional.empty(), failure);
                return;
            }
            chunks.verify(
                            written,
                            meter::onRead,
                            verifier -> request.content().verify(verifier, meter))
                    .whenComplete((coverage, unread) -> onVerified(written, coverage, unread));
        }

        private void onVerified(ChunkedSnapshot written, Coverage coverage, Throwable failure) {
            if (failure != null) {
                fail(SnapshotFailures::unverified, Optional.of(ChunkNames.id(written)), failure);
                return;
            }
            if (!ended.complete(null)) return;
            if (coverage == Coverage.SLICES) warnOfSlices(request.content().codec());
            Snapshot snapshot =
                    meter.described(describe(request.at(), request.chain(), version, written));
            metrics.snapshotWritten(
                    snapshot.segmented() ? meter.writtenBytes() : written.bytes(), beganAt);
            Local message = new Local.SnapshotWritten(snapshot);
            replica.tell(new ReplicaMessage.Taken(request.generation(), message));
        }

        private void fail(
                BiFunction<EntryId, Throwable, SnapshotFailure> describing,
                Optional<SnapshotId> stored,
                Throwable failure) {
            if (!ended.complete(null)) return;
            Throwable cause = Futures.cause(failure);
            SnapshotFailure described = describing.apply(request.at().id(), cause);
            replica.tell(
                    new ReplicaMessage.SnapshotWriteFailed(
                            request.generation(), described, stored, cause));
        }
    }

    private void warnOfSlices(SnapshotCodec<?> codec) {
        if (warnedOfSlices.getAndSet(true)) return;
        LOG.warn(
                "the heap has no room for a second copy of the state, so the snapshots of {} are"
                        + " decoded in slices, and are not compared with the state. Override"
                        + " SnapshotCodec.verify, or give the JVM more heap (-Xmx)",
                codec.getClass().getName());
    }

    private static Snapshot describe(
            LogPosition at, Digest chain, int version, ChunkedSnapshot written) {
        return new Snapshot(
                at,
                chain,
                new Digest(version, written.digest()),
                ChunkNames.content(written),
                written.chunks(),
                written.bytes());
    }
}
