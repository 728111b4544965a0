package io.ringfence.protocol.internal.message;

import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * A replica's digests and snapshot, piggybacked on its responses to the leader. The next report
 * makes up for a lost one.
 *
 * @param fingerprints the digests taken since the last report
 * @param snapshot the replica's newest snapshot
 * @param restoring true until the state machine is restored from its snapshot, which may turn out
 *     to be damaged
 * @param halted the human-readable reason why the state machine has halted, if it has
 * @param comparable whether a recovering replica takes snapshots, so that its state can be compared
 *     before it is readmitted; false for older releases
 * @param room how far the replica's log may grow
 */
public record Report(
        List<Fingerprint> fingerprints,
        Optional<Snapshot> snapshot,
        boolean restoring,
        Optional<String> halted,
        boolean comparable,
        LogRoom room) {
    public static final Report NONE = new Report(List.of(), Optional.empty());

    public Report {
        fingerprints = List.copyOf(fingerprints);
    }

    /**
     * The report with the shape that the log has at its snapshot. Heartbeats carry the snapshot, so
     * a replica leaves the shape out, and the leader puts it back.
     */
    public Report shapedBy(Log log) {
        if (snapshot.isEmpty()) return this;
        Optional<Snapshot> shaped = snapshot.map(s -> s.with(log.shape(s.index())));
        return new Report(fingerprints, shaped, restoring, halted, comparable, room);
    }

    /** For a replica whose state machine is restored. */
    public Report(List<Fingerprint> fingerprints, Optional<Snapshot> snapshot) {
        this(fingerprints, snapshot, false);
    }

    /** For a replica whose state machine is not halted. */
    public Report(List<Fingerprint> fingerprints, Optional<Snapshot> snapshot, boolean restoring) {
        this(fingerprints, snapshot, restoring, Optional.empty(), false, LogRoom.UNLIMITED);
    }
}
