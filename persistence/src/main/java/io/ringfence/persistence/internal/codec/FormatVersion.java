package io.ringfence.persistence.internal.codec;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Optional;

/**
 * The version in a record's manifest: 2 if the record contains members, 3 for a state machine
 * version, 4 for a data format, 6 for a sum of clock steps, 7 for a format with shapes, and
 * otherwise 1. A build rejects unknown versions. Otherwise an older build would skip those fields,
 * and then count the bootstrap voters, apply commands with the wrong state machine version, misread
 * the data, or end leases early. Entries need no version, because unknown content is rejected.
 */
public final class FormatVersion {
    private static final int FIRST = 1;
    private static final int OF_MEMBERS = 2;
    private static final int OF_MACHINE_VERSIONS = 3;
    private static final int OF_DATA_FORMAT = 4;

    /** The lowest version of a checkpoint. No event or message has it. */
    static final int OF_CHECKPOINTS = 5;

    private static final int OF_STEPS = 6;
    private static final int OF_SHAPES = 7;

    private static final int FIRST_FORMAT_WITH_SHAPES = 4;

    private FormatVersion() {}

    /** Converts a version 1 manifest to that version, such as {@code M3:Granted}. */
    public static String manifest(String first, int version) {
        return version == FIRST ? first : first.charAt(0) + "" + version + first.substring(2);
    }

    static int of(Event event) {
        if (event instanceof Event.SnapshotTaken e) return of(e.snapshot());
        return event instanceof Event.SnapshotInstalled e ? of(e.snapshot()) : FIRST;
    }

    public static int of(Message message) {
        if (message instanceof Response.Appended m) return of(m.report().snapshot());
        if (message instanceof Response.ProbeAnswer m) return ofMembers(m.members().isPresent());
        if (message instanceof Response.Granted m) {
            return Math.max(ofMembers(m.members().isPresent()), of(m.snapshot()));
        }
        if (message instanceof Message.InstallSnapshot m) return of(m.snapshot());
        return message instanceof Response.FetchMismatch m ? of(m.base()) : FIRST;
    }

    static int of(ReplicaState state) {
        KeptSnapshots kept = state.snapshots();
        int highest = Math.max(ofMembers(!state.since().equals(EntryId.ZERO)), of(kept.newest()));
        highest = Math.max(highest, of(state.log().origin()));
        return Math.max(highest, Math.max(of(kept.before()), of(kept.refused())));
    }

    private static int of(Optional<Snapshot> snapshot) {
        return snapshot.map(FormatVersion::of).orElse(FIRST);
    }

    private static int of(Snapshot snapshot) {
        return of(snapshot.position());
    }

    private static int of(LogPosition position) {
        if (position.format() >= FIRST_FORMAT_WITH_SHAPES) return OF_SHAPES;
        if (position.stepsMillis() > 0) return OF_STEPS;
        if (position.format() > 0) return OF_DATA_FORMAT;
        return position.version() > 0
                ? OF_MACHINE_VERSIONS
                : ofMembers(position.members().isPresent());
    }

    private static int ofMembers(boolean named) {
        return named ? OF_MEMBERS : FIRST;
    }
}
