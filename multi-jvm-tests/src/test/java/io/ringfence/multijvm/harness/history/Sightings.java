package io.ringfence.multijvm.harness.history;

import io.ringfence.multijvm.harness.history.Result.Deleted;
import io.ringfence.multijvm.harness.history.Result.Found;
import io.ringfence.multijvm.harness.history.Result.Refused;
import io.ringfence.multijvm.harness.history.Result.Stored;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** What all responses together reveal about a key's versions. */
final class Sightings {
    private static final TreeSet<Long> NONE = new TreeSet<>();

    /** The versions that were certainly created, each once. */
    private final TreeSet<Long> made = new TreeSet<>();

    private final Map<String, TreeSet<Long>> read = new HashMap<>();

    /** The versions whose put is unknown. */
    private final TreeSet<Long> valueless = new TreeSet<>();

    private Sightings() {}

    static Sightings in(List<Operation> operations) {
        Sightings all = new Sightings();
        operations.forEach(all::see);
        Set<Long> acknowledged = new HashSet<>();
        for (Operation o : operations) {
            if (o.result() instanceof Stored stored) acknowledged.add(stored.version());
        }
        all.made.addAll(acknowledged);
        all.valueless.removeIf(acknowledged::contains);
        for (TreeSet<Long> versions : all.read.values()) {
            versions.forEach(all.valueless::remove);
            versions.removeIf(acknowledged::contains);
        }
        return all;
    }

    /**
     * The versions that an open put of that value may have created. A put whose version was never
     * observed is indistinguishable from one without effect.
     */
    List<Long> versionsOf(String value) {
        List<Long> versions = new ArrayList<>(read.getOrDefault(value, NONE));
        versions.addAll(valueless);
        return versions;
    }

    /** {@code ABSENT} if {@link #versionsOf} is empty. */
    long highestOf(String value) {
        return Math.max(highest(read.getOrDefault(value, NONE)), highest(valueless));
    }

    private static long highest(SortedSet<Long> versions) {
        return versions.isEmpty() ? Guard.ABSENT : versions.last();
    }

    boolean isRead(String value) {
        return read.containsKey(value);
    }

    /** Versions only grow, so no version that was certainly created may be skipped. */
    boolean mayFollow(long latest, long version) {
        return version > latest && made.subSet(latest, false, version, false).isEmpty();
    }

    private void see(Operation operation) {
        Result result = operation.result();
        if (result instanceof Found found) {
            made.add(found.version());
            read.computeIfAbsent(found.value(), v -> new TreeSet<>()).add(found.version());
        }
        if (result instanceof Deleted deleted) seeMade(deleted.version());
        if (result instanceof Refused refused) seeMade(refused.current());
        if (result instanceof Stored || result instanceof Deleted) {
            seeMade(guard(operation.call()).version());
        }
        // For an open operation, it is also unknown whether its condition ever held.
        if (operation.isOpen()) valueless.add(guard(operation.call()).version());
    }

    private void seeMade(long version) {
        if (version <= Guard.ABSENT) return;
        made.add(version);
        valueless.add(version);
    }

    static Guard guard(Call call) {
        if (call instanceof Call.Put put) return put.guard();
        if (call instanceof Call.Delete delete) return delete.guard();
        return Guard.none();
    }
}
