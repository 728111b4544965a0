package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Remembers a replica's state from the start of each snapshot, and turns it into a {@link
 * Checkpoint} when the snapshot is complete. A checkpoint therefore has none of the entries that
 * arrived while the snapshot was written. For one thread at a time.
 */
public final class Checkpoints {
    /** Snapshots that fail are never reported, and each remembered state takes memory. */
    private static final int STARTED_MAX = 4;

    private record Started(EntryId at, Checkpoint before) {}

    private final List<Started> started = new ArrayList<>();

    /** A snapshot starts. {@code state} follows the newest durable event, {@code number}. */
    public void onStarted(EntryId at, long number, ReplicaState state) {
        // Keep the oldest, which may still be in progress, and the newest, which is written next.
        if (started.size() == STARTED_MAX) started.remove(1);
        started.add(new Started(at, new Checkpoint(number, state)));
    }

    /** Whether the event completes a checkpoint. */
    public boolean isCompletedBy(Event event) {
        return event instanceof Event.SnapshotTaken taken
                && started.stream().anyMatch(each -> each.at().equals(taken.snapshot().at()));
    }

    /** Must be called for each event, once it is durable. */
    public Optional<Checkpoint> onWritten(Event event) {
        if (event instanceof Event.SnapshotTaken taken) return onTaken(taken);
        boolean independent =
                event instanceof Event.EntriesAppended
                        || event instanceof Event.TermAdvanced
                        || event instanceof Event.VoteGranted;
        if (!independent) clear();
        return Optional.empty();
    }

    private Optional<Checkpoint> onTaken(Event.SnapshotTaken taken) {
        boolean completes = isCompletedBy(taken);
        started.removeIf(each -> each.at().index().isBefore(taken.snapshot().index()));
        started.replaceAll(
                each ->
                        new Started(
                                each.at(),
                                new Checkpoint(
                                        each.before().number(),
                                        each.before().state().apply(taken))));
        if (!completes) return Optional.empty();
        Checkpoint checkpoint = started.get(0).before();
        started.removeIf(each -> each.at().equals(taken.snapshot().at()));
        return Optional.of(checkpoint);
    }

    /** Forgets all started snapshots, as when the replica restarts. */
    public void clear() {
        started.clear();
    }
}
