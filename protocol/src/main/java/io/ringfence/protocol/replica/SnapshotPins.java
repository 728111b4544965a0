package io.ringfence.protocol.replica;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SnapshotId;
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
 * @param loans by reader, at least one
 */
record SnapshotPins(SortedMap<ReplicaId, Loan> loans) {
    /** A pinned snapshot, and when one of its chunks was last requested. */
    record Loan(SnapshotId snapshot, long atMillis) {}

    SnapshotPins {
        loans = Collections.unmodifiableSortedMap(new TreeMap<>(loans));
    }

    /** Pins a snapshot for {@code reader}, and releases that reader's previous pin. */
    static SnapshotPins with(Optional<SnapshotPins> before, ReplicaId reader, Loan loan) {
        SortedMap<ReplicaId, Loan> more = new TreeMap<>();
        before.ifPresent(b -> more.putAll(b.loans));
        more.put(reader, loan);
        return new SnapshotPins(more);
    }

    /** Empty when none is left. */
    Optional<SnapshotPins> without(Predicate<Loan> over) {
        SortedMap<ReplicaId, Loan> fewer = new TreeMap<>(loans);
        fewer.values().removeIf(over);
        return fewer.isEmpty() ? Optional.empty() : Optional.of(new SnapshotPins(fewer));
    }

    /** Without duplicates. */
    List<SnapshotId> snapshots() {
        List<SnapshotId> all = new ArrayList<>();
        for (Loan loan : loans.values()) {
            if (!all.contains(loan.snapshot())) all.add(loan.snapshot());
        }
        return all;
    }
}
