package io.ringfence.internal.node.calls;

import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Repair;
import io.ringfence.internal.node.calls.ErasureCheck.Kept;
import io.ringfence.internal.node.calls.PurgeRound.Purged;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.internal.replica.table.TableErasure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Envelope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Deletes named entities and their records, purges, deletes their histories, and looks for what is
 * left of them.
 */
final class Erasure {
    private static final Duration SAMPLE_TIMEOUT = Duration.ofMinutes(10);
    private static final int DELETIONS_IN_FLIGHT = 128;
    static final int NAMED_MAX = 10;

    /** So many characters fit into a request between nodes, even if JSON escapes all of them. */
    private static final int CHECKED_CHARS_MAX = 4_096;

    /** A handler that hangs must not outlast the deadline. */
    private static final Executor NEW_THREAD =
            work -> DaemonThreads.named("ringfence-erasure-table", work).start();

    private static final String COPIES =
            "earlier backups and exports, log files, what your handlers wrote, and what other"
                    + " entities were sent. After a restore, erase again";
    private static final String FILES =
            "the files of your PostgreSQL keep the deleted rows of %s, until a superuser runs the"
                    + " script under \"Erasure\" in the manual";

    private final PurgeWaits waits;
    private final Purge.Host host;
    private final Set<String> ids;
    private final Set<String> remaining = new LinkedHashSet<>();
    private final Set<String> outOfReach = new LinkedHashSet<>(List.of(COPIES));
    private final Set<Kept> kept = new LinkedHashSet<>();
    private final Set<String> deleted = new HashSet<>();
    private long historyRows;

    Erasure(PurgeWaits waits, Purge.Host host, Set<String> ids) {
        this.waits = waits;
        this.host = host;
        this.ids = ids;
    }

    Purge.Report run() {
        PurgeBarrier start = new PurgeBarrier(waits);
        start.requireTables(namesOf(host.tables().get()));
        // This refuses a node of an earlier release, before anything is deleted.
        check(Set.of(), start.ends());
        FeedErasure feed = new FeedErasure(waits, ids);
        feed.requireRoom(start.ends());
        // A message or a handler's command that is on its way would create the entity again.
        start.awaitOutboxes();
        delete();
        PurgeBarrier afterDeletions = new PurgeBarrier(waits);
        afterDeletions.awaitOutboxes();
        // A table would keep the row of an entity whose deletion it has not read.
        afterDeletions.awaitTables();
        feed.erase(afterDeletions.ends());
        Purged purged = purge(afterDeletions.ends());
        // Until that snapshot, a rewound consumer could take erased events into the heap.
        if (feed.repeats()) purged = purge(afterDeletions.ends());
        purged.external().forEach(this::resampleJournal);
        // Only now no log has an entry from which a table could write those rows again.
        eraseTables(purged.ends());
        feed.search(afterDeletions.ends(), purged.ends());
        remaining.addAll(feed.remaining());
        ErasureCheck.Response last = check(purged.ends());
        kept.addAll(last.kept());
        describeKept();
        if (!last.written().isEmpty()) {
            remaining.add(
                    "commands have reached %s during the erasure. Stop their senders"
                            .formatted(some(last.written())));
        }
        return new Purge.Report(
                List.copyOf(remaining), List.copyOf(outOfReach), deleted.size(), historyRows);
    }

    /**
     * What an outbox has at the marker is in the snapshot, even if it is delivered later. Events
     * move from the feed to the heap, so the heap is searched after the feed.
     */
    private Purged purge(List<EntryId> ends) {
        kept.addAll(check(ends).kept());
        return PurgeRounds.await(waits);
    }

    private static List<String> namesOf(List<TableDefinition<?>> tables) {
        return tables.stream().map(TableDefinition::name).toList();
    }

    private void delete() {
        waits.changing();
        List<String> all = List.copyOf(ids);
        for (int from = 0; from < all.size(); from += DELETIONS_IN_FLIGHT) {
            int to = Math.min(all.size(), from + DELETIONS_IN_FLIGHT);
            Set<String> left = new LinkedHashSet<>(all.subList(from, to));
            waits.show("the deletions");
            waits.until(() -> delete(left));
        }
    }

    /** Removes the ids that are done, and returns why the others are not. */
    @SuppressWarnings("unchecked") // each group of entities has these types
    private List<String> delete(Set<String> left) {
        var group = (PartitionedClient<Object, EntityReply>) waits.partitions().router();
        Map<String, CompletionStage<Outcome<EntityReply>>> sent = new LinkedHashMap<>();
        for (String id : left) {
            sent.put(id, group.submit(new Repair.Erase(id), PurgeWaits.CALL_TIMEOUT));
        }
        Set<String> reasons = new LinkedHashSet<>();
        for (var each : sent.entrySet()) {
            Outcome<EntityReply> outcome = waits.get(each.getValue());
            if (outcome instanceof Outcome.Done<EntityReply> done) {
                left.remove(each.getKey());
                if (done.result() == EntityReply.Repaired.CHANGED) deleted.add(each.getKey());
            } else if (outcome instanceof Outcome.Rejected<EntityReply> no
                    && no.rejection() instanceof Rejection.Failed failed) {
                throw new PurgeWaits.Failure(failed.message());
            } else {
                reasons.add("a deletion (" + new NotDone(outcome).getMessage() + ")");
            }
        }
        return List.copyOf(reasons);
    }

    private ErasureCheck.Response check(List<EntryId> ends) {
        ErasureCheck.Response all = ErasureCheck.Response.empty();
        Set<String> some = new HashSet<>();
        int chars = 0;
        for (String id : ids) {
            if (chars + id.length() > CHECKED_CHARS_MAX) {
                all.add(check(some, ends));
                some = new HashSet<>();
                chars = 0;
            }
            some.add(id);
            chars += id.length() + 1;
        }
        all.add(check(some, ends));
        return all;
    }

    /** Asks all nodes, until each partition has had a leader among them. */
    private ErasureCheck.Response check(Set<String> some, List<EntryId> ends) {
        var call = new ErasureCheck(some, ends.stream().map(at -> at.index().value()).toList());
        ErasureCheck.Response all = ErasureCheck.Response.empty();
        waits.until(
                () -> {
                    List<String> missing = new ArrayList<>();
                    for (String node : waits.nodes()) {
                        var answer =
                                waits.ask(
                                        node,
                                        call,
                                        ErasureCheck.Response.class,
                                        PurgeWaits.CALL_TIMEOUT);
                        answer.result()
                                .ifPresentOrElse(
                                        all::add, () -> missing.add(PurgeWaits.report(answer)));
                    }
                    if (missing.isEmpty() && all.led().size() < waits.partitions().host().count()) {
                        missing.add("a leader of each partition");
                    }
                    return missing;
                });
        return all;
    }

    private void resampleJournal(String node) {
        waits.show(node + " to replace the statistics of its journal");
        waits.until(
                () -> {
                    var answer =
                            waits.ask(node, new JournalSamples(), String[].class, SAMPLE_TIMEOUT);
                    if (answer.result().isEmpty()) return List.of(PurgeWaits.report(answer));
                    for (String each : answer.result().get()) remaining.add(node + ": " + each);
                    return List.of();
                });
        outOfReach.add(FILES.formatted("event_journal, snapshot and ringfence_chunk, for " + node));
    }

    private void eraseTables(List<EntryId> purged) {
        List<TableDefinition<?>> tables = host.tables().get();
        new PurgeBarrier(waits).requireTables(namesOf(tables));
        Set<String> changed = new TreeSet<>();
        for (TableDefinition<?> table : tables) {
            var node = waits.partitions().host();
            var erasure =
                    new TableErasure(
                            table,
                            table.kindOf(node.group(), EntityMachine.in(node.machine())).name(),
                            ids);
            waits.show("the table " + table.name() + " to delete rows");
            waits.until(
                    () ->
                            waits.get(
                                    CompletableFuture.supplyAsync(
                                            () -> erasure.attempt(purged, namesOf(tables)),
                                            NEW_THREAD)));
            historyRows += erasure.historyRows();
            remaining.addAll(erasure.remaining());
            changed.addAll(erasure.changed());
        }
        if (!changed.isEmpty()) outOfReach.add(FILES.formatted(String.join(", ", changed)));
    }

    private void describeKept() {
        Map<Kept, List<String>> byPlace =
                kept.stream()
                        .collect(
                                Collectors.groupingBy(
                                        k -> new Kept(k.partition(), k.outbox(), "", k.dead()),
                                        LinkedHashMap::new,
                                        Collectors.mapping(Kept::id, Collectors.toList())));
        byPlace.forEach(
                (place, events) ->
                        remaining.add(
                                describe(
                                        place,
                                        waits.partitions().host().nameOf(place.partition()),
                                        events)));
    }

    /** A sentence on those events of an outbox, with the remedy. */
    static String describe(Kept place, String partition, List<String> events) {
        String outbox = place.outbox();
        boolean messages = Envelope.holdsCommands(outbox);
        if (!place.dead() && !outbox.equals(Envelope.HELD)) {
            return undelivered(outbox, partition, messages ? "messages" : "events", some(events));
        }
        return "the outbox %s of %s has ".formatted(outbox, partition)
                + "%s: %s. For each, run ringfence outbox drop %s ID --partition %s%s"
                        .formatted(
                                messages ? "messages" : "dead letters",
                                some(events),
                                outbox,
                                place.partition(),
                                place.dead() ? ", or retry" : "");
    }

    static String undelivered(String outbox, String partition, String what, String ids) {
        return ("the outbox %s of %s has undelivered %s: %s. See ringfence outbox list, and let it"
                        + " deliver them")
                .formatted(outbox, partition, what, ids);
    }

    private static String some(Collection<String> all) {
        return some(all, all.size());
    }

    /** Names the first few of that many. */
    static String some(Collection<String> first, long count) {
        String named = first.stream().limit(NAMED_MAX).collect(Collectors.joining(", "));
        return count > NAMED_MAX ? named + " and " + (count - NAMED_MAX) + " more" : named;
    }
}
