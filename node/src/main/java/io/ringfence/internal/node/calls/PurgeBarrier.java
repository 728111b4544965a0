package io.ringfence.internal.node.calls;

import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The end of each partition's log at one moment, and the waits for all that read those entries. */
final class PurgeBarrier {

    private static final Duration DELIVERY = Duration.ofSeconds(5);
    private static final String KEPT =
            "the kind %1$s keeps the events of deleted entities until they expire. Run ringfence"
                    + " erase %1$s KEY";

    private final PurgeWaits waits;
    private final List<EntryId> ends;
    private List<PartitionStatus> statuses;

    /** Waits until all replicas respond, and all partitions have a leader. */
    PurgeBarrier(PurgeWaits waits) {
        this.waits = waits;
        waits.until(this::refresh);

        this.ends = statuses.stream().map(PurgeBarrier::endOf).toList();
    }

    private static EntryId endOf(PartitionStatus status) {
        return status.replicas().stream()
                .map(ReplicaStatus::last)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    EntryId end(int partition) {
        return ends.get(partition);
    }

    List<EntryId> ends() {
        return ends;
    }

    /** Returns what the new statuses lack. */
    private List<String> refresh() {
        waits.nodes();
        statuses = waits.get(waits.partitions().statuses().all());
        List<String> missing = new ArrayList<>();
        for (PartitionStatus status : statuses) {
            if (status.leader().isEmpty()) missing.add("a leader of " + status.name());
            status.replicas().stream()
                    .filter(replica -> !replica.reachable())
                    .forEach(replica -> missing.add(name(replica) + " to respond"));
        }
        return missing;
    }

    private static String name(ReplicaStatus replica) {
        return replica.group() + " on " + replica.replica();
    }

    /**
     * Waits until all replicas have applied the entries, and no outbox has anything to wait for.
     */
    private void await(BiFunction<PartitionStatus, OutboxStatus, Stream<String>> awaited) {
        waits.until(
                () -> {
                    List<String> missing = refresh();
                    for (PartitionStatus status : statuses) {
                        status.replicas().stream()
                                .filter(
                                        replica ->
                                                replica.reachable()
                                                        && isBehind(
                                                                replica, end(status.partition())))
                                .forEach(replica -> missing.add(name(replica) + " to catch up"));
                        status.outboxes().stream()
                                .filter(outbox -> hasOld(status, outbox))
                                .flatMap(outbox -> awaited.apply(status, outbox))
                                .forEach(missing::add);
                    }
                    return missing;
                });
    }

    /** A later leader may have discarded the last entries. */
    private static boolean isBehind(ReplicaStatus replica, EntryId end) {
        EntryId last = replica.last();
        long needed =
                (last.compareTo(end) > 0 ? end.index().min(last.index()) : end.index()).value();
        return replica.appliedIndex() < needed;
    }

    private boolean hasOld(PartitionStatus status, OutboxStatus outbox) {
        return !outbox.isRetention()
                && outbox.oldest()
                        .filter(at -> !at.index().isAfter(end(status.partition()).index()))
                        .isPresent();
    }

    /** Gives the outboxes a moment to deliver, and returns what they keep, as sentences. */
    List<String> awaitOutboxes() {
        Deadline deadline = Deadline.after(DELIVERY);
        await(
                (status, outbox) ->
                        isTable(outbox)
                                        || deadline.isOver()
                                        || !outbox.handled()
                                        || outbox.stopped().isPresent()
                                ? Stream.empty()
                                : Stream.of(name(status, outbox) + " to deliver"));
        Set<String> kept = new LinkedHashSet<>();
        for (PartitionStatus status : statuses) {
            for (OutboxStatus outbox : status.outboxes()) {
                if (outbox.isRetention() && outbox.events() > 0) {
                    kept.add(KEPT.formatted(outbox.name().substring(Streams.KEPT.length())));
                } else if (isTable(outbox) && !outbox.handled() && hasOld(status, outbox)) {
                    kept.add(unhandledHistory(outbox.name(), status.name()));
                } else if (!isTable(outbox) && hasOld(status, outbox)) {
                    kept.add(
                            name(status, outbox)
                                    + " has undelivered events or messages from before the purge."
                                    + " See ringfence outbox list, and purge again once they are"
                                    + " gone");
                }
                if (outbox.deadLetters() > 0) {
                    kept.add(
                            String.format(
                                    Locale.ROOT,
                                    "%s has dead letters: %,d. Run ringfence outbox retry or drop,"
                                            + " and purge again",
                                    name(status, outbox),
                                    outbox.deadLetters()));
                }
            }
        }
        return List.copyOf(kept);
    }

    /** A sentence for each history that keeps those entries, and that no leader writes. */
    List<String> unhandledHistories() {
        List<String> kept = new ArrayList<>();
        for (PartitionStatus status : statuses) {
            status.outboxes().stream()
                    .filter(
                            outbox ->
                                    isTable(outbox) && !outbox.handled() && hasOld(status, outbox))
                    .forEach(outbox -> kept.add(unhandledHistory(outbox.name(), status.name())));
        }
        return kept;
    }

    static String unhandledHistory(String consumer, String partition) {
        return ("%1$s of %2$s keeps decisions for a history that the leader's node does not write."
                        + " Add the table to all nodes, or run ringfence outbox remove %1$s")
                .formatted(consumer, partition);
    }

    /** Waits until the tables that the leaders write have acknowledged the entries. */
    void awaitTables() {
        await(
                (status, outbox) ->
                        isTable(outbox) && outbox.handled()
                                ? Stream.of(lag(status, outbox))
                                : Stream.empty());
    }

    /**
     * Fails unless each partition's leader follows those tables, and no replica has another. Only a
     * leader notices that a table belongs to another group.
     */
    void requireTables(List<String> own) {
        for (PartitionStatus status : statuses) {
            List<String> led = tablesOf(status.outboxes());
            Optional<String> unfollowed = own.stream().filter(t -> !led.contains(t)).findFirst();
            if (unfollowed.isPresent()) {
                throw lacks(status.leader().orElseThrow().replica(), unfollowed.get());
            }
            Optional<String> unknown =
                    status.replicas().stream()
                            .flatMap(replica -> replica.effects().stream())
                            .flatMap(effects -> tablesOf(effects.outboxes()).stream())
                            .filter(table -> !own.contains(table))
                            .findFirst();
            if (unknown.isPresent()) throw lacks(waits.partitions().host().here(), unknown.get());
        }
    }

    private static List<String> tablesOf(List<OutboxStatus> outboxes) {
        return outboxes.stream()
                .filter(outbox -> isTable(outbox) && outbox.handled())
                .map(table -> table.name().substring(GroupEffects.TABLE.length()))
                .toList();
    }

    private static PurgeWaits.Failure lacks(String node, String table) {
        return new PurgeWaits.Failure(node + " lacks the table " + table + ": add it on all nodes");
    }

    private static String lag(PartitionStatus status, OutboxStatus table) {
        String problem = table.problem().map(why -> " (" + why + ")").orElse("");
        if (table.stopped().isPresent()) {
            throw new PurgeWaits.Failure(name(status, table) + " keeps its rows" + problem);
        }
        return name(status, table) + " to catch up" + problem;
    }

    private static boolean isTable(OutboxStatus outbox) {
        return outbox.name().startsWith(GroupEffects.TABLE);
    }

    private static String name(PartitionStatus status, OutboxStatus outbox) {
        return (isTable(outbox) ? "" : "the outbox ") + outbox.name() + " of " + status.name();
    }
}
