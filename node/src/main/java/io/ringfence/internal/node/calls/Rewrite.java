package io.ringfence.internal.node.calls;

import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.entity.internal.EntityQuery.Scan;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.EntityReply.Page;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.client.Importer;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.node.partition.GroupRules;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.KindMarks.Change;
import io.ringfence.protocol.internal.types.KindMarks.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finishes a change of one kind: it converts the states of earlier revisions, or verifies that the
 * kind is empty, and records that in each log (ADR 0094). It runs on the thread of a {@link Purge}.
 */
public final class Rewrite {
    /** What an operator wants. */
    public enum Goal {
        CONVERT,
        REMOVE,
        REOPEN
    }

    private static final String TABLE = "the placement table";
    private static final int PAGE_KEYS = 4_096;
    private static final Duration REOPENING = Duration.ofSeconds(30);

    /** A partition learns of an activation, or of a node that is back, a moment after the table. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private final PurgeWaits waits;
    private final String kind;
    private final int revision;
    private final Set<String> remaining = new LinkedHashSet<>();
    private long read;
    private long converted;

    Rewrite(PurgeWaits waits, Kind<?, ?, ?, ?> kind) {
        this.waits = waits;
        this.kind = kind.name();
        this.revision = kind.states().last();
    }

    Purge.Report run(Goal goal) {
        switch (goal) {
            case CONVERT -> convert();
            case REMOVE -> remove();
            case REOPEN -> reopen(waits, KindMarks.ANY_ATTEMPT);
        }
        return new Purge.Report(List.copyOf(remaining), List.of(), converted, 0);
    }

    private void convert() {
        requireActiveRelease();
        mark(new Change(Step.FLOOR, kind, revision));
        Importer importer = new Importer(entities(), partitions());
        for (int p = 0; p < partitions() && !hasManyFailures(); p++) {
            scan(p, page -> convert(importer, page));
        }
        if (!remaining.isEmpty()) return;
        PurgeBarrier barrier = new PurgeBarrier(waits);
        barrier.awaitTables();
        remaining.addAll(barrier.unhandledHistories());
        if (remaining.isEmpty()) finish(new Change(Step.REWRITTEN, kind, revision));
    }

    /** Returns whether to go on. */
    private boolean convert(Importer importer, Page page) {
        List<Repair> left = new ArrayList<>();
        for (Page.Item item : page.items()) {
            int stored = Integer.parseInt(Frames.text(item.value()));
            if (stored == 0 || stored >= revision) continue;
            left.add(new Repair.Rewrite(EntityIds.of(kind, item.key())));
        }
        read += page.items().size();
        while (!left.isEmpty() && !hasManyFailures()) waits.until(() -> submit(importer, left));
        showCounts();
        return !hasManyFailures();
    }

    /** Removes the repairs that are done or have failed, and returns why the next has to wait. */
    private List<String> submit(Importer importer, List<Repair> left) {
        waits.requireTime();
        showCounts();
        Importer.Result result =
                importer.submit(left.iterator(), Map.of(), Deadline.after(PurgeWaits.CALL_TIMEOUT));
        converted += result.done();
        left.subList(0, result.done()).clear();
        Outcome<?> failure = result.failure().orElse(null);
        if (failure == null) return List.of();
        if (failure instanceof Outcome.Rejected<?> no
                && no.rejection() instanceof Rejection.Failed failed) {
            remaining.add(left.remove(0).id() + ": " + failed.message());
            return List.of();
        }
        return List.of("a conversion (" + new NotDone(failure).getMessage() + ")");
    }

    private boolean hasManyFailures() {
        return remaining.size() >= Erasure.NAMED_MAX;
    }

    private void showCounts() {
        waits.show(
                String.format(
                        Locale.ROOT,
                        "the conversions: %,d entities read, %,d converted",
                        read,
                        converted));
    }

    /** The first search spares a kind that is still in use from being closed. */
    private void remove() {
        requireActiveRelease();
        if (!isEmpty()) return;
        long attempt = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        try {
            mark(new Change(Step.CLOSED, kind, attempt));
            // A message may move from a partition that is searched later to an earlier one.
            boolean seemsEmpty = isEmpty();
            if (seemsEmpty && isEmpty()) {
                finish(new Change(Step.REMOVED, kind, attempt));
                return;
            }
        } catch (RuntimeException e) {
            throw new PurgeWaits.Failure(PurgeWaits.reason(e) + undo(attempt));
        }
        String stillClosed = undo(attempt);
        if (!stillClosed.isEmpty()) remaining.add("the removal was not undone" + stillClosed);
    }

    /** Returns advice if it fails. It has its own time, because the removal's may be over. */
    private String undo(long attempt) {
        try {
            reopen(waits.anew(REOPENING), attempt);
            return "";
        } catch (PurgeWaits.Failure e) {
            return (". The kind may still be closed (%s): to use it, run ringfence rewrite %s"
                            + " --reopen")
                    .formatted(e.getMessage(), kind);
        }
    }

    /** The table is first, so that no release without the kind can become active meanwhile. */
    private void reopen(PurgeWaits within, long attempt) {
        MarkCall call = new MarkCall(new Change(Step.REOPENED, kind, attempt));
        done(within, TABLE, () -> call.run(table()));
        within.changing();
        markPartitions(within, call);
    }

    private boolean isEmpty() {
        remaining.clear();
        waits.show("a search for entities");
        List<String> keys = new ArrayList<>();
        for (int p = 0; p < partitions() && keys.isEmpty(); p++) {
            scan(p, page -> !keys.addAll(page.items().stream().map(Page.Item::key).toList()));
        }
        if (!keys.isEmpty()) {
            remaining.add(
                    ("entities of %1$s exist, or have timers, such as %2$s. Delete them. To erase"
                                    + " all, pass the output of ringfence export %1$s to ringfence"
                                    + " erase %1$s --jsonl --file -")
                            .formatted(kind, Erasure.some(keys, 0)));
        }
        PurgeBarrier barrier = new PurgeBarrier(waits);
        barrier.awaitOutboxes();
        barrier.awaitTables();
        for (int p = 0; p < partitions(); p++) {
            search(new RemovalCheck(kind, p, barrier.end(p).index().value()));
        }
        return remaining.isEmpty();
    }

    private void search(RemovalCheck check) {
        waits.until(
                () -> {
                    var answer =
                            waits.get(
                                    waits.calls()
                                            .call(
                                                    check.partition(),
                                                    check,
                                                    String[].class,
                                                    PurgeWaits.CALL_TIMEOUT));
                    if (answer.result().isEmpty()) return List.of(PurgeWaits.report(answer));
                    remaining.addAll(List.of(answer.result().get()));
                    return List.of();
                });
    }

    /** Reads the pages of one partition, as long as the reader returns true. */
    private void scan(int partition, Predicate<Page> reader) {
        String after = "";
        Page page;
        do {
            Scan scan = new Scan(kind, "", after, PAGE_KEYS, partitions(), Scan.Form.REVISIONS);
            Supplier<CompletionStage<Outcome<EntityReply>>> query =
                    () ->
                            entities()
                                    .partition(partition)
                                    .query(scan, Consistency.LINEARIZABLE, PurgeWaits.CALL_TIMEOUT);
            page = (Page) done(waits, nameOf(partition), query);
            after = page.lastKey();
        } while (reader.test(page) && page.more());
    }

    /** A node of an earlier release would not understand the requests. */
    private void requireActiveRelease() {
        waits.nodes();
        GroupRules rules = GroupRules.of(tableReplicas());
        if (!Feature.KIND_MARKS.isActive(rules.format()) || rules.isPending()) {
            throw new PurgeWaits.Failure(
                    "all nodes must run the active release, in data format %d: %s"
                            .formatted(
                                    Feature.KIND_MARKS.format(),
                                    rules.summary().orElse("upgrade Ringfence")));
        }
    }

    private void mark(Change change) {
        MarkCall call = new MarkCall(change);
        done(waits, TABLE, () -> call.run(table()));
        waits.changing();
        markPartitions(waits, call);
    }

    private void markPartitions(PurgeWaits within, MarkCall call) {
        for (int p = 0; p < partitions(); p++) {
            int partition = p;
            done(within, nameOf(p), () -> call.send(within.calls(), partition));
        }
    }

    /**
     * The table is last, because it activates releases. Each log is compacted beyond its mark: a
     * new replica would otherwise start with an earlier shape, and refuse the next release.
     */
    private void finish(Change change) {
        MarkCall call = new MarkCall(change);
        markPartitions(waits, call);
        new PurgeRound(waits).compactLogs();
        EntryId marked = done(waits, TABLE, () -> call.run(table()));
        // A leader keeps the entries that a replica lacks.
        awaitTable("to catch up", each -> each.appliedIndex() >= marked.index().value());
        var purge = new Operation.Mark(marked.index());
        EntryId marker =
                done(
                        waits,
                        TABLE,
                        () -> table().requester().requestEntry(purge, PurgeWaits.CALL_TIMEOUT));
        awaitTable("to take a snapshot", each -> !each.snapshot().index().isBefore(marker.index()));
    }

    private void awaitTable(String what, Predicate<ReplicaStatus> done) {
        waits.until(
                () -> {
                    waits.nodes();
                    return tableReplicas().stream()
                            .filter(done.negate())
                            .map(each -> TABLE + " on " + each.replica() + " " + what)
                            .toList();
                });
    }

    /** Repeats a request until it is done, unless it fails for good. */
    private static <T> T done(
            PurgeWaits within, String receiver, Supplier<CompletionStage<Outcome<T>>> request) {
        List<T> result = new ArrayList<>();
        Deadline settled = Deadline.after(SETTLING);
        within.until(
                () -> {
                    Outcome<T> outcome = within.get(request.get());
                    if (outcome instanceof Outcome.Done<T> done) {
                        result.add(done.result());
                        return List.of();
                    }
                    if (outcome instanceof Outcome.Rejected<T> no
                            && no.rejection() instanceof Rejection.Failed failed
                            && settled.isOver()) {
                        throw new PurgeWaits.Failure(receiver + ": " + failed.message());
                    }
                    return List.of(receiver + " (" + new NotDone(outcome).getMessage() + ")");
                });
        return result.get(0);
    }

    private List<ReplicaStatus> tableReplicas() {
        return waits.get(table().handle().cluster());
    }

    private RunningReplica<?, ?> table() {
        return waits.partitions().host().table();
    }

    @SuppressWarnings("unchecked") // each group of entities has these types
    private PartitionRouter<Object, EntityReply> entities() {
        return (PartitionRouter<Object, EntityReply>) waits.partitions().router();
    }

    private int partitions() {
        return waits.partitions().host().count();
    }

    private String nameOf(int partition) {
        return waits.partitions().host().nameOf(partition);
    }
}
