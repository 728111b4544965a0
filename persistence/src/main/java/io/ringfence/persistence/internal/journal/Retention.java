package io.ringfence.persistence.internal.journal;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import com.typesafe.config.Config;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Checkpoint;
import io.ringfence.protocol.internal.replica.Checkpoints;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.function.LongSupplier;

/**
 * Decides when the state of a replica's actor is stored, and which journal rows are then deleted
 * (ADR 0009). Each actor has its own instance, and is its only caller.
 *
 * <p>The state is usually stored as a {@link Checkpoint}, by another actor. The replica is
 * unresponsive while Akka stores a snapshot of it, so Akka's count-based retention is off.
 */
public final class Retention {
    private static final String DELETIONS = "deletions";

    /**
     * The free heap that a snapshot needs, as a multiple of the log size. The serializer and the
     * driver each make a contiguous copy, and the heap may have filled since it was measured.
     */
    private static final long HEAP_FACTOR = 4;

    private final Deletions.Target target;
    private final int everyEvents;
    private final long bytesMax;
    private final LongSupplier freeHeapBytes;
    private long events;
    private long sizeAtSnapshot;
    private long sizeNow;
    private final Checkpoints checkpoints = new Checkpoints();

    /** The sequence number of the newest event; 0 while unknown. */
    private long newest;

    /** Whether Akka will store a snapshot after the events that are being written. */
    private boolean storing;

    /** Whether a purge waits for the deletion behind the next state that Akka stores. */
    private boolean purging;

    private Retention(
            Deletions.Target target, int everyEvents, long bytesMax, LongSupplier freeHeapBytes) {
        this.target = target;
        this.everyEvents = everyEvents;
        this.bytesMax = bytesMax;
        this.freeHeapBytes = freeHeapBytes;
    }

    /** Reads {@code ringfence.retention} from the actor system's configuration. */
    public static Retention of(
            Config config, String persistenceId, String journalPluginId, String snapshotPluginId) {
        Config retention = config.getConfig("ringfence.retention");
        int everyEvents = retention.getInt("akka-snapshot-events");
        return new Retention(
                new Deletions.Target(persistenceId, journalPluginId, snapshotPluginId, everyEvents),
                everyEvents,
                retention.getBytes("akka-snapshot-size"),
                () -> Long.MAX_VALUE);
    }

    /**
     * Returns a new retention that skips a snapshot if the free heap is too small. The rows then
     * stay until the next snapshot.
     */
    public Retention within(LongSupplier freeHeapBytes) {
        return new Retention(target, everyEvents, bytesMax, freeHeapBytes);
    }

    /** Call it for each event that is applied, also during recovery. */
    public void onFolded(ReplicaState before) {
        onFolded(totalBytesWritten(before.log()));
    }

    /** Takes the total bytes ever appended before the event, which drops if the log is reset. */
    public void onFolded(long written) {
        boolean first = events++ == 0;
        sizeNow = written;
        sizeAtSnapshot = first ? written : Math.min(sizeAtSnapshot, written);
    }

    private static long totalBytesWritten(Log log) {
        return log.totalBytes(log.lastId().index());
    }

    /**
     * For {@code EventSourcedBehavior.shouldSnapshot}. True after an event that shortens the log,
     * if the remaining log is no larger than what was written since the last snapshot, so that a
     * long tail is not stored repeatedly. Also true if many rows hold no retained entry.
     *
     * @param before the state just before {@code event}, even if Akka persists several events at
     *     once
     */
    public boolean isDue(ReplicaState before, Event event, long number) {
        storing = isDueAfter(before, event, number);
        purging |= event instanceof Event.SnapshotTaken && mayPurge(before, event);
        // Akka skips this check for the remaining events of the same write.
        newest = storing ? 0 : number;
        return storing;
    }

    private boolean isDueAfter(ReplicaState before, Event event, long number) {
        // Earlier releases cannot read a checkpoint. An operator's snapshot replaces it.
        boolean requested =
                event instanceof Event.SnapshotTaken e
                        && (before.log().isSnapshotMarker(e.snapshot().at())
                                || mayPurge(before, event));
        if (!requested && checkpoints.isCompletedBy(event)) return false;
        boolean replaces =
                event instanceof Event.SnapshotInstalled
                        || event instanceof Event.RebuildStarted
                        || event instanceof Event.Rebuilt;
        boolean compacts = event instanceof Event.SnapshotTaken;
        Log log = replaces || compacts ? before.apply(event).log() : before.log();
        boolean shortened = replaces || requested || (compacts && isShort(log));
        return isDue(shortened, log.size(), log.sizeBytes(), number);
    }

    /**
     * Whether the event gives the replica its first snapshot at or after a purge (ADR 0083). A
     * snapshot from another replica does not say.
     */
    public static boolean mayPurge(ReplicaState before, Event event) {
        if (event instanceof Event.SnapshotInstalled) return true;
        if (!(event instanceof Event.SnapshotTaken e)) return false;
        Index previous = before.snapshot().map(Snapshot::index).orElse(Index.ZERO);
        return before.log().newestPurge(e.snapshot().index()).isAfter(previous);
    }

    private boolean isShort(Log log) {
        return log.sizeBytes() <= (events == 0 ? 0 : totalBytesWritten(log) - sizeAtSnapshot);
    }

    private boolean fits(long bytes) {
        return bytes < bytesMax && bytes <= freeHeapBytes.getAsLong() / HEAP_FACTOR;
    }

    /**
     * Each retained entry needs at most one row. The other rows record past terms or discarded
     * entries.
     */
    public boolean isDue(boolean shortened, long entries, long bytes, long number) {
        if (!fits(bytes)) return false;
        return shortened || (number % everyEvents == 0 && events + 1 >= everyEvents + entries);
    }

    /** Call it after Akka stored a snapshot. Deletes the obsolete rows in the background. */
    public void onStored(ActorContext<?> context, long number) {
        deletions(context)
                .tell(new Deletions.Stored(number, number - events, eventBytes(), purging));
        events = 0;
        purging = false;
    }

    /** Call it after the actor has replayed its journal. */
    public void onRecovered() {
        newest = 0;
        checkpoints.clear();
    }

    /**
     * Call it when a snapshot of the state machine starts at that entry.
     *
     * @param state the state after all events so far, which must be durable
     */
    public void onSnapshotStarted(EntryId at, ReplicaState state) {
        if (newest > 0) checkpoints.onStarted(at, newest, state);
    }

    /** Call it for each event, once that is durable. */
    public void onWritten(ActorContext<?> context, Event event) {
        Checkpoint checkpoint = checkpoints.onWritten(event).orElse(null);
        if (checkpoint == null || storing) return;
        Log log = checkpoint.state().log();
        if (!isShort(log) || !fits(log.sizeBytes())) return;
        deletions(context).tell(new Deletions.Store(checkpoint, newest - events, eventBytes()));
        events = newest - checkpoint.number() + 1;
        sizeAtSnapshot = totalBytesWritten(log);
    }

    /** The average size of the events since the state was last stored. */
    private long eventBytes() {
        return (sizeNow - sizeAtSnapshot) / Math.max(1, events);
    }

    /** Spawns the child on demand, because a restart of the actor stops it. */
    private ActorRef<Deletions.Command> deletions(ActorContext<?> context) {
        return context.getChild(DELETIONS)
                .<ActorRef<Deletions.Command>>map(ActorRef::unsafeUpcast)
                .orElseGet(() -> context.spawn(Deletions.of(target), DELETIONS));
    }
}
