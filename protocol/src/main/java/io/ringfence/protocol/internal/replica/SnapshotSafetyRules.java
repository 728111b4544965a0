package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;

/** The {@link SafetyRules} for keeping snapshots, and for transferring them. */
public abstract class SnapshotSafetyRules {

    SnapshotSafetyRules() {}

    /**
     * The latest offer wins, even if its snapshot is older: the newer one may have lost its last
     * source. After a delayed offer, the leader repeats its current one.
     */
    boolean replacesTransfer(Snapshot offered, Snapshot inTransfer) {
        return true;
    }

    /** The snapshots to keep. The previous one is a fallback for the newest (docs/adr/0009). */
    List<SnapshotId> named(KeptSnapshots kept) {
        return kept.ids();
    }

    /** A snapshot that is being received or read stays, and with it the segments that it lists. */
    List<SnapshotId> spared(List<SnapshotId> inTransfer) {
        return inTransfer;
    }

    /** A receiver fetches nothing that its store has, also behind a missing chunk. */
    ChunkRanges reused(ChunkRanges found) {
        return found;
    }

    /** A snapshot is accepted only if its bytes match its digest. */
    boolean isSound(Local.SnapshotChecked m) {
        return m.flaw().isEmpty();
    }

    /** A snapshot is of no use unless the leader keeps the entries after it until it arrives. */
    public boolean awaitsTransfers(SnapshotSettings settings) {
        return settings.heldBytesMax() > 0;
    }

    /** Writes that replace segments as fast as a replica fetches them are slowed further. */
    public long ratioWithoutGain(long ratio) {
        return 2 * ratio;
    }
}
