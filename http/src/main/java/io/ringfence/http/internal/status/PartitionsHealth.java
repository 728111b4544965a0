package io.ringfence.http.internal.status;

import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.Envelope;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What is wrong in the partitions of a group: one sentence for each problem, wherever it is. */
final class PartitionsHealth {

    private static final int NAMES_MAX = 8;
    private static final double MIB = 1 << 20;

    private record Problem(String what, String remedy) {}

    private final Map<Problem, Set<String>> places = new LinkedHashMap<>();

    /** The details of the first partition with held messages. The others mostly have its reason. */
    private String firstHeld = "";

    PartitionsHealth(List<PartitionStatus> partitions, List<ReplicaStatus> table) {
        List<TableStatus> tables = TableStatus.of(partitions);
        for (PartitionStatus each : partitions) {
            if (each.leader().isEmpty()) {
                add("No leader responds", each.name(), "see ringfence partitions");
            } else {
                tables.forEach(own -> checkTable(own.name(), each));
            }
            each.replicas().forEach(replica -> check(replica, each.name()));
            each.outboxes().forEach(outbox -> check(outbox, each.name()));
        }
        checkForgotten(partitions);
        table.forEach(replica -> check(replica, "the placement table"));
    }

    /** During a rolling release, some nodes lack the handler of a new consumer. */
    private void checkForgotten(List<PartitionStatus> partitions) {
        Set<String> handled = new HashSet<>();
        partitions.stream()
                .flatMap(each -> each.replicas().stream())
                .flatMap(each -> each.effects().stream())
                .flatMap(each -> each.outboxes().stream())
                .filter(OutboxStatus::handled)
                .forEach(each -> handled.add(each.name()));
        for (PartitionStatus partition : partitions) {
            for (OutboxStatus each : partition.outboxes()) {
                if (handled.contains(each.name()) || !DeliveryHealth.isForgotten(each)) continue;
                add(
                        "No node handles " + each.name() + ", whose events stay on disk",
                        String.format(
                                Locale.ROOT, "%s (%.1f MiB)", partition.name(), each.bytes() / MIB),
                        "deploy its handler, or run ringfence outbox remove " + each.name());
            }
        }
    }

    private void check(ReplicaStatus replica, String place) {
        String node = replica.replica();
        Fault.of(replica).forEach(fault -> add(fault.what(node), place, fault.remedy(node)));
    }

    private void checkTable(String name, PartitionStatus partition) {
        String subject = "The table " + name;
        OutboxStatus own =
                partition.outboxes().stream()
                        .filter(each -> each.table().filter(name::equals).isPresent())
                        .findAny()
                        .orElse(null);
        if (own == null) {
            add(subject + " is not written", partition.name(), "add it on every node");
        } else if (own.stopped().isPresent()) {
            add(
                    subject + " has stopped",
                    partition.name(),
                    "ringfence outbox list shows what to do");
        } else if (DeliveryHealth.fails(own)) {
            add(
                    subject + " cannot be written",
                    partition.name(),
                    "correct the cause that ringfence outbox list shows");
        } else if (own.refusedRows() > 0) {
            add(
                    subject + " has refused rows",
                    partition.name() + " (" + own.refusedRows() + ")",
                    "correct the entities or the database, as ringfence outbox list shows");
        }
    }

    private void check(OutboxStatus outbox, String place) {
        if (outbox.table().isPresent()) return;
        String name = outbox.name();
        boolean messages = Envelope.isToPartition(name);
        if (name.equals(Envelope.HELD)) {
            if (firstHeld.isEmpty()) {
                firstHeld = ". In " + place + ", " + outbox.problem().orElse("");
            }
            add(
                    "Messages are held",
                    place + " (" + outbox.events() + ")",
                    "see ringfence outbox list" + firstHeld);
        } else if (outbox.stopped().isPresent() && messages) {
            add("Sent messages have a gap", place, "accept it with ringfence outbox accept --all");
        } else if (outbox.stopped().equals(Optional.of(DeliveryRun.REWOUND))) {
            add(
                    "The consumer " + name + " was rewound",
                    place,
                    "empty its read model, and run ringfence outbox accept " + name);
        } else if (outbox.stopped().isPresent()) {
            add(
                    "The outbox " + name + " has stopped",
                    place,
                    "see ringfence outbox list, and resume it with ringfence outbox accept "
                            + name);
        } else if (DeliveryHealth.cause(outbox).isPresent()) {
            add(
                    messages ? "Sent messages are not delivered" : "The outbox " + name + " fails",
                    place,
                    "correct the cause that ringfence outbox list shows");
        }
        if (outbox.deadLetters() > 0) {
            add(
                    "The outbox " + name + " has dead letters",
                    place + " (" + outbox.deadLetters() + ")",
                    "see ringfence inspect dead-letters %s, and run ringfence outbox retry %s --all"
                            .formatted(name, name));
        }
    }

    private void add(String what, String place, String remedy) {
        places.computeIfAbsent(new Problem(what, remedy), any -> new LinkedHashSet<>()).add(place);
    }

    List<String> problems() {
        return places.keySet().stream()
                .map(each -> each.what() + " in " + names(places.get(each)) + ": " + each.remedy())
                .toList();
    }

    private static String names(Set<String> all) {
        String first = String.join(", ", all.stream().limit(NAMES_MAX).toList());
        return all.size() > NAMES_MAX
                ? first + " and " + (all.size() - NAMES_MAX) + " more"
                : first;
    }
}
