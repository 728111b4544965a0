package io.ringfence.persistence;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import com.typesafe.config.Config;
import io.ringfence.persistence.journal.Deletions;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.replica.Checkpoint;
import io.ringfence.protocol.replica.Checkpoints;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaState;
import java.util.function.LongSupplier;

/**
 * Decides when the state of a replica's actor is stored, and what is deleted from the journal then
 * (ADRs 0012 and 0054). One for each actor, which calls its methods.
 *
 * <p>The usual way is a {@link Checkpoint}, which another actor stores. The replica answers nobody
 * while Akka stores a snapshot of it, so Akka's own retention by count is off.
 */
public final class Retention {
    private static final String DELETIONS = "deletions";

    /**
     * A snapshot needs so many times its log in free heap. The serializer and the driver each make
     * a copy in one piece, and the heap has filled further since it was measured.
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

    /** The number of the newest event; 0 while it is not known. */
    private long newest;

    /** Akka stores the state after the events that are being written. */
    private boolean storing;

    private Retention(
            Deletions.Target target, int everyEvents, long bytesMax, LongSupplier freeHeapBytes) {
        this.target = target;
        this.everyEvents = everyEvents;
        this.bytesMax = bytesMax;
        this.freeHeapBytes = freeHeapBytes;
    }

    /**
     * @param config of the actor system, for the section {@code ringfence.retention}
     */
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
     * A new retention that leaves out a snapshot for which the heap has no room. The rows stay
     * until the next one.
     */
    public Retention within(LongSupplier freeHeapBytes) {
        return new Retention(target, everyEvents, bytesMax, freeHeapBytes);
    }

    /** Call it for each folded event, also during recovery. */
    public void onFolded(ReplicaState before) {
        onFolded(everWritten(before.log()));
    }

    /**
     * @param written bytes before the event, from the log's first entry on. Less when the log
     *     started again
     */
    void onFolded(long written) {
        boolean first = events++ == 0;
        sizeNow = written;
        sizeAtSnapshot = first ? written : Math.min(sizeAtSnapshot, written);
    }

    private static long everWritten(Log log) {
        return log.totalBytes(log.lastId().index());
    }

    /**
     * For {@code EventSourcedBehavior.shouldSnapshot}. True after an event that shortens the log,
     * if no more of the log is left than was written since the last snapshot, so that a long tail
     * is not stored over and over. Also true when there are many rows without entries.
     *
     * @param before the event, which Akka is about to write: of several that it writes at once,
     *     before that one
     */
    public boolean isDue(ReplicaState before, Event event, long number) {
        storing = isDueAfter(before, event, number);
        // Akka does not ask about the events that it writes together with this one.
        newest = storing ? 0 : number;
        return storing;
    }

    private boolean isDueAfter(ReplicaState before, Event event, long number) {
        // Earlier releases cannot read a checkpoint. An operator's snapshot replaces it.
        boolean requested =
                event instanceof Event.SnapshotTaken e
                        && before.log().isSnapshotMarker(e.snapshot().at());
        if (!requested && checkpoints.isCompletedBy(event)) return false;
        boolean replaces =
                event instanceof Event.SnapshotInstalled
                        || event instanceof Event.RebuildStarted
                        || event instanceof Event.Rebuilt;
        boolean cuts = event instanceof Event.SnapshotTaken;
        Log log = replaces || cuts ? before.apply(event).log() : before.log();
        boolean shortened = replaces || requested || (cuts && isShort(log));
        return isDue(shortened, log.size(), log.sizeBytes(), number);
    }

    private boolean isShort(Log log) {
        return log.sizeBytes() <= (events == 0 ? 0 : everWritten(log) - sizeAtSnapshot);
    }

    private boolean fits(long bytes) {
        return bytes < bytesMax && bytes <= freeHeapBytes.getAsLong() / HEAP_FACTOR;
    }

    /**
     * Each entry held takes a row at most: the rows beyond these are of terms that came and went,
     * or of entries that were let go of.
     */
    boolean isDue(boolean shortened, long entries, long bytes, long number) {
        if (!fits(bytes)) return false;
        return shortened || (number % everyEvents == 0 && events + 1 >= everyEvents + entries);
    }

    /**
     * After Akka stored a snapshot: deletes everything that it replaces, while the actor continues.
     */
    public void onStored(ActorContext<?> context, long number) {
        deletions(context).tell(new Deletions.Stored(number, eventBytes()));
        events = 0;
    }

    /** After the actor has read its journal. */
    public void onRecovered() {
        newest = 0;
        checkpoints.clear();
    }

    /**
     * A snapshot of the state machine starts at that entry.
     *
     * @param state after all events so far, which are durable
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
        deletions(context).tell(new Deletions.Store(checkpoint, eventBytes()));
        events = newest - checkpoint.number() + 1;
        sizeAtSnapshot = everWritten(log);
    }

    /** The average size of the events since the state was last stored. */
    private long eventBytes() {
        return (sizeNow - sizeAtSnapshot) / Math.max(1, events);
    }

    /** A child of that name is gone when the actor was restarted. */
    private ActorRef<Deletions.Command> deletions(ActorContext<?> context) {
        return context.getChild(DELETIONS)
                .<ActorRef<Deletions.Command>>map(ActorRef::unsafeUpcast)
                .orElseGet(() -> context.spawn(Deletions.of(target), DELETIONS));
    }
}
