package io.ringfence.internal.replica.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.ringfence.api.internal.client.CallMonitor;
import io.ringfence.api.internal.client.SlowCallLog;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The metrics of a replica. Its actor updates them, but any thread may call {@link #sent}. */
public final class ReplicaMetrics {
    private static final double[] ENTRIES = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024};
    private static final double[] BYTES = {
        256, 1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20
    };

    /** A decision delays all requests and heartbeats. Two checks find one of about 100 ms. */
    private static final long SLOW_DECISION_MILLIS = 50;

    private final Clock clock;
    private final Timer persist;
    private final DistributionSummary batchEntries;
    private final DistributionSummary batchBytes;
    private final Map<Boundary, Counter> fencedAt = new EnumMap<>(Boundary.class);
    private final Counter discardedEntries;
    private final Counter criticals;
    private final Timer snapshotWrite;
    private final Counter snapshotFailures;
    private final Timer decide;
    private final Counter written;
    private final Counter received;
    private final Counter sent;
    private final CallMonitor leaderCalls;
    private final CallMonitor replicaCalls;
    private long fenced;
    private long discarded;

    ReplicaMetrics(MeterFactory meters, String group) {
        this.leaderCalls = monitor(group, SLOW_DECISION_MILLIS);
        this.replicaCalls = monitor(group, SlowCallLog.SLOW_MILLIS);
        this.clock = meters.clock();
        this.persist =
                meters.latency("ringfence.persist.latency", "Time to write events to the journal.");
        this.batchEntries =
                meters.sizes(
                        "ringfence.batch.entries", null, "Entries written by one append.", ENTRIES);
        this.batchBytes =
                meters.sizes("ringfence.batch.size", "bytes", "The size of these entries.", BYTES);
        for (Boundary boundary : Boundary.values()) {
            fencedAt.put(
                    boundary,
                    meters.with("boundary", Labels.of(boundary))
                            .counter(
                                    "ringfence.fenced",
                                    "Messages of an older term that were rejected."));
        }
        this.discardedEntries =
                meters.counter(
                        "ringfence.discarded.entries",
                        "Entries that the leader's log replaced, and that were not known to "
                                + "be committed.");
        this.criticals =
                meters.counter("ringfence.critical.reports", "Damage that the replica reported.");
        this.snapshotWrite =
                meters.timer("ringfence.snapshot.write", "Snapshots that were written.");
        this.snapshotFailures =
                meters.counter(
                        "ringfence.snapshot.failures",
                        "Snapshots that could not be written or read back.");
        this.decide =
                meters.timer(
                        "ringfence.decide",
                        "Decisions of an event-sourced state machine, on the leader's thread.");
        this.written = chunks(meters, "written");
        this.received = chunks(meters, "received");
        this.sent = chunks(meters, "sent");
    }

    private static CallMonitor monitor(String group, long slowMillis) {
        var log = new SlowCallLog(group, slowMillis, System::nanoTime);
        return new CallMonitor(
                CallMonitor.TIMER,
                Math.min(slowMillis / 2, CallMonitor.INTERVAL_MILLIS_MAX),
                new SlowCallFilter(slowMillis, SlowCallFilter::sample, log));
    }

    private static Counter chunks(MeterFactory meters, String way) {
        return meters.with("way", way)
                .bytes(
                        "ringfence.chunk.bytes",
                        "Bytes of snapshots that were written, received and sent.");
    }

    /** The current time, for measuring a duration later. */
    public long now() {
        return clock.monotonicTime();
    }

    private long since(long startNanos) {
        return clock.monotonicTime() - startNanos;
    }

    public void persisted(List<Event> events, long startNanos) {
        if (events.isEmpty()) return;
        persist.record(since(startNanos), TimeUnit.NANOSECONDS);
        for (Event event : events) {
            if (event instanceof Event.EntriesAppended e) appended(e.entries());
        }
    }

    private void appended(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) bytes += entry.sizeBytes();
        batchEntries.record(entries.size());
        batchBytes.record((double) bytes);
    }

    public void answered(Response answer) {
        if (!(answer instanceof Response.Fenced m)) return;
        fenced++;
        fencedAt.get(m.boundary()).increment();
    }

    /** How many messages the replica has fenced since this actor system started. */
    public long fenced() {
        return fenced;
    }

    public void discarded(int entries) {
        discarded += entries;
        discardedEntries.increment(entries);
    }

    /** How many entries were discarded since this actor system started. */
    public long discarded() {
        return discarded;
    }

    public void critical() {
        criticals.increment();
    }

    public void snapshotWritten(long bytes, long startNanos) {
        snapshotWrite.record(since(startNanos), TimeUnit.NANOSECONDS);
        written.increment((double) bytes);
    }

    public void snapshotFailed() {
        snapshotFailures.increment();
    }

    /** Monitors the calls of the state machine on the replica's thread. */
    public CallMonitor calls() {
        return replicaCalls;
    }

    /** Call before a decision. Returns the start time for {@link #decided}. */
    public long deciding() {
        leaderCalls.enter("decide");
        return now();
    }

    /** Call after a decision. */
    public void decided(long startNanos) {
        leaderCalls.exit();
        decide.record(since(startNanos), TimeUnit.NANOSECONDS);
    }

    public void received(int bytes) {
        received.increment(bytes);
    }

    public void sent(SnapshotChunkMessage snapshotChunkMessage) {
        if (snapshotChunkMessage instanceof SnapshotChunkMessage.ChunkFetched m) {
            sent.increment(m.bytes().size());
        }
    }
}
