package io.ringfence.http.internal.status;

import io.ringfence.ClockStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The troubles of a group's nodes, with or without partitions. Each one is a sentence.
 *
 * @param full the heaps and disks that are full
 * @param strangers the nodes of other groups of this name that are in the cluster
 * @param warnings what stops nothing, such as a wrong clock or a heap that is filling up
 */
record Troubles(List<String> full, List<String> strangers, List<String> warnings) {
    static Troubles of(List<ReplicaStatus> replicas, List<Stranger> strangers) {
        List<String> warnings = new ArrayList<>(shortages(replicas, false));
        clock(replicas).map(ClockStatus::warnings).ifPresent(warnings::addAll);
        warnings.addAll(DeliveryHealth.deadLetters(replicas));
        warnings.addAll(sentences(strangers, false));
        return new Troubles(shortages(replicas, true), sentences(strangers, true), warnings);
    }

    /** The last sentence of a summary. */
    Optional<String> warning() {
        return warnings.isEmpty()
                ? Optional.empty()
                : Optional.of("Warning: " + String.join("; ", warnings));
    }

    private static List<String> sentences(List<Stranger> strangers, boolean present) {
        return strangers.stream()
                .filter(each -> each.present() == present)
                .map(Stranger::sentence)
                .toList();
    }

    /** A sentence for each heap and disk that is full, or else for each that is filling up. */
    private static List<String> shortages(List<ReplicaStatus> replicas, boolean full) {
        List<String> all = new ArrayList<>();
        for (ReplicaStatus each : replicas) {
            each.heap()
                    .filter(heap -> heap.isFull() == full)
                    .flatMap(heap -> heap.warning(each.replica()))
                    .ifPresent(all::add);
            each.process()
                    .filter(process -> each.reachable() && process.isDiskFull() == full)
                    .flatMap(process -> process.diskWarning(each.replica()))
                    .ifPresent(all::add);
        }
        return all;
    }

    /** The clocks as the newest reachable leader sees them. */
    static Optional<ClockStatus> clock(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.reachable() && each.clock().isPresent())
                .max(Comparator.comparingLong(ReplicaStatus::term))
                .flatMap(ReplicaStatus::clock);
    }
}
