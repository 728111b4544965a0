package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Snapshots that other replicas are reading from this one, and that are kept even when obsolete.
 *
 * @param pins by reader, at least one
 */
record SnapshotPins(SortedMap<ReplicaId, Pin> pins) {
    /** A pinned snapshot, and when one of its chunks was last requested. */
    record Pin(SnapshotId snapshot, long atMillis) {}

    SnapshotPins {
        pins = Collections.unmodifiableSortedMap(new TreeMap<>(pins));
    }

    /** Pins a snapshot for {@code reader}, and releases that reader's previous pin. */
    static SnapshotPins with(Optional<SnapshotPins> before, ReplicaId reader, Pin pin) {
        SortedMap<ReplicaId, Pin> more = new TreeMap<>();
        before.ifPresent(b -> more.putAll(b.pins));
        more.put(reader, pin);
        return new SnapshotPins(more);
    }

    /** Empty when none is left. */
    Optional<SnapshotPins> without(Predicate<Pin> over) {
        SortedMap<ReplicaId, Pin> fewer = new TreeMap<>(pins);
        fewer.values().removeIf(over);
        return fewer.isEmpty() ? Optional.empty() : Optional.of(new SnapshotPins(fewer));
    }

    /** Without duplicates. */
    List<SnapshotId> snapshots() {
        List<SnapshotId> all = new ArrayList<>();
        for (Pin pin : pins.values()) {
            if (!all.contains(pin.snapshot())) all.add(pin.snapshot());
        }
        return all;
    }
}
