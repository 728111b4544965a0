package io.ringfence.http.internal.status;

import io.ringfence.PartitionStatus;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How far a table of states lags, in one partition or in all.
 *
 * @param parts its status on the leader of each partition
 * @param partitions how many there are. The others have no leader that reports the table
 */
record TableStatus(String name, List<OutboxStatus> parts, int partitions) {
    private static final double MIB = 1 << 20;

    /** The tables that any leader has, by name. */
    static List<TableStatus> of(List<PartitionStatus> partitions) {
        Map<String, List<OutboxStatus>> byName = new TreeMap<>();
        for (PartitionStatus partition : partitions) {
            for (OutboxStatus each : partition.outboxes()) {
                each.table()
                        .ifPresent(
                                name ->
                                        byName.computeIfAbsent(name, any -> new ArrayList<>())
                                                .add(each));
            }
        }
        return byName.entrySet().stream()
                .map(each -> new TableStatus(each.getKey(), each.getValue(), partitions.size()))
                .toList();
    }

    JsonObject json() {
        return JsonObject.with("name", name)
                .and("lagEntries", lagEntries())
                .and("lagMillis", lagMillis())
                .and("lagBytes", lagBytes())
                .and("refilled", refilled())
                .and("refusedRows", refusedRows())
                .and("summary", summary());
    }

    /** Without the entry that a status counts only because the table is not up to date. */
    private long lagEntries() {
        return parts.stream()
                .filter(
                        each ->
                                !isVague(each)
                                        || (each.refilled().isPresent() && each.ageMillis() > 0))
                .mapToLong(OutboxStatus::events)
                .sum();
    }

    private static boolean isVague(OutboxStatus part) {
        return part.oldest().equals(Optional.of(EntryId.ZERO));
    }

    private long lagMillis() {
        return parts.stream().mapToLong(OutboxStatus::ageMillis).max().orElse(0);
    }

    /** What the decisions that wait for its history take on disk. */
    private long lagBytes() {
        return parts.stream().mapToLong(OutboxStatus::bytes).sum();
    }

    Optional<Long> refilled() {
        return parts.stream().flatMap(each -> each.refilled().stream()).reduce(Long::sum);
    }

    private long refusedRows() {
        return parts.stream().mapToLong(OutboxStatus::refusedRows).sum();
    }

    /** Such as {@code 12 entries behind, by 0.3 s}. */
    String summary() {
        long stopped = parts.stream().filter(each -> each.stopped().isPresent()).count();
        long refilling = parts.stream().filter(each -> each.refilled().isPresent()).count();
        long vague = parts.stream().filter(TableStatus::isVague).count();
        long unknown = partitions - parts.size() + vague - stopped - refilling;
        long failing = parts.stream().filter(each -> each.failures() > 0).count() - stopped;
        List<String> facts = new ArrayList<>();
        long unhandled = parts.stream().filter(each -> !each.handled()).count();
        if (unhandled > 0) facts.add("not written" + in(unhandled));
        if (stopped > 0) facts.add("stopped" + in(stopped));
        if (failing > 0) facts.add("failing" + in(failing));
        if (unknown > 0) facts.add("position unknown" + in(unknown));
        if (refilling > 0) {
            facts.add(
                    String.format(
                            Locale.ROOT,
                            "refilling%s, %,d rows and entities compared",
                            in(refilling),
                            refilled().orElseThrow()));
        }
        long refused = refusedRows();
        if (refused > 0) {
            facts.add(
                    String.format(
                            Locale.ROOT, "%,d %s refused", refused, refused == 1 ? "row" : "rows"));
        }
        long entries = lagEntries();
        if (entries > 0) {
            facts.add(
                    String.format(
                            Locale.ROOT,
                            "%,d %s behind, by %.1f s",
                            entries,
                            entries == 1 ? "entry" : "entries",
                            lagMillis() / 1e3));
        }
        if (lagBytes() >= MIB && !facts.isEmpty()) {
            facts.add(String.format(Locale.ROOT, "%.1f MiB wait on disk", lagBytes() / MIB));
        }
        return facts.isEmpty() ? "up to date" : String.join("; ", facts);
    }

    private String in(long count) {
        return partitions == 1 ? "" : " in " + count + " of " + partitions + " partitions";
    }
}
