package io.ringfence.internal.calls;

import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One purge of a group with partitions, on a thread of its own (ADR 0083). */
public final class Purge {
    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SCRUB_TIMEOUT = Duration.ofMinutes(10);

    private static final String HISTORY =
            "the history of %1$s keeps earlier states. For each erased key, run:"
                    + " DELETE FROM %1$s_history WHERE key = 'KEY'";

    /** For watches to fetch the last changes, and for clients to get the last replies. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Longer than the pause between two deletions of journal rows. */
    private static final Duration STALL = Duration.ofSeconds(5);

    /** What a partition has had left since some time, and when it gets another snapshot. */
    private record Stall(List<String> left, Deadline deadline) {}

    private final List<String> histories;
    private final PurgeWaits waits;
    private final CompletableFuture<Outcome<List<String>>> outcome = new CompletableFuture<>();
    private final Map<Integer, Stall> stalls = new HashMap<>();
    private boolean marked;

    private Purge(PurgeWaits waits, List<String> histories) {
        this.waits = waits;
        this.histories = histories;
    }

    /**
     * @param calls those of the node's current actor system
     * @param histories the names of the tables that have one
     */
    public static Purge start(
            Supplier<Optional<PartitionCalls>> calls, List<String> histories, Duration within) {
        Purge purge = new Purge(new PurgeWaits(calls, Deadline.after(within)), histories);
        DaemonThreads.named("ringfence-purge", () -> purge.outcome.complete(purge.run())).start();
        return purge;
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<List<String>>> outcome() {
        return outcome;
    }

    /** What it is waiting for, as a phrase. */
    public String progress() {
        return waits.progress();
    }

    /** Ends it at its next wait. The replicas still act on the markers that they have. */
    public void cancel() {
        waits.cancel();
    }

    private Outcome<List<String>> run() {
        try {
            String group = waits.partitions().host().group();
            List<String> remaining = purge();
            LOG.info(
                    "the group {} is purged; places that may keep data: {}",
                    group,
                    remaining.size());
            return new Outcome.Done<>(remaining, EntryId.ZERO);
        } catch (RuntimeException e) {
            String why = e instanceof PurgeWaits.Failure ? e.getMessage() : e.toString();
            return marked
                    ? new Outcome.Unknown<>("the purge is incomplete, so repeat it: " + why)
                    : new Outcome.Rejected<>(new Rejection.NotServing("no purge: " + why));
        }
    }

    private List<String> purge() {
        // A delivery writes an entry with the event's metadata, and may publish further events.
        new PurgeBarrier(waits).awaitOutboxes();
        List<String> remaining = new ArrayList<>(new PurgeBarrier(waits).awaitOutboxes());
        PurgeBarrier barrier = new PurgeBarrier(waits);
        barrier.awaitTables();
        waits.show("watches to catch up");
        waits.pause(GRACE);
        PurgeCheck check = new PurgeCheck(mark(barrier));
        waits.until(() -> left(check));
        // Meanwhile a new replica may have copied from one that was checked after it.
        waits.until(() -> left(check));
        // One at a time, so that the others take the writes.
        for (String node : waits.nodes()) {
            if (scrub(node)) continue;
            remaining.add(
                    "the external database of "
                            + node
                            + " keeps deleted rows in its files."
                            + " See \"Erasure\" in the manual");
        }
        histories.forEach(table -> remaining.add(HISTORY.formatted(table)));
        return List.copyOf(remaining);
    }

    private List<PurgeCheck.Marker> mark(PurgeBarrier barrier) {
        marked = true;
        List<PurgeCheck.Marker> markers = new ArrayList<>();
        for (int p = 0; p < waits.partitions().host().count(); p++) {
            int partition = p;
            Index upTo = barrier.end(p).index();
            waits.until(
                    () -> {
                        waits.nodes();
                        Outcome<EntryId> appended = mark(partition, upTo);
                        if (!(appended instanceof Outcome.Done<EntryId> done)) {
                            String name = waits.partitions().host().nameOf(partition);
                            return List.of(
                                    name
                                            + " to append a marker ("
                                            + new NotDone(appended).getMessage()
                                            + ")");
                        }
                        long index = done.result().index().value();
                        markers.add(
                                new PurgeCheck.Marker(index, Math.min(upTo.value(), index - 1)));
                        return List.of();
                    });
        }
        return markers;
    }

    private Outcome<EntryId> mark(int partition, Index upTo) {
        return waits.get(
                waits.partitions()
                        .router()
                        .partition(partition)
                        .requester()
                        .requestEntry(new Operation.Mark(upTo), CALL_TIMEOUT));
    }

    /** What all nodes have left. */
    private List<String> left(PurgeCheck check) {
        List<String> left = new ArrayList<>();
        Map<Integer, List<String>> stalling = new HashMap<>();
        for (String node : waits.nodes()) {
            PartitionCalls.Answer<PurgeCheck.Response> answer =
                    waits.get(
                            waits.calls()
                                    .call(node, check, PurgeCheck.Response.class, CALL_TIMEOUT));
            PurgeCheck.Response response = answer.result().orElse(null);
            if (response == null) {
                left.add("a report (" + answer.whyNot() + ")");
                continue;
            }
            if (!response.failures().isEmpty()) {
                throw new PurgeWaits.Failure(response.failures().get(0));
            }
            for (PurgeCheck.Left each : response.left()) {
                left.add(each.what());
                if (!each.mayStall()) continue;
                stalling.computeIfAbsent(each.partition(), p -> new ArrayList<>()).add(each.what());
            }
        }
        stalls.keySet().retainAll(stalling.keySet());
        stalling.forEach(this::unstall);
        return left;
    }

    /**
     * Rows stay until the next snapshot if their replica has restarted, or its log was too long to
     * be stored. A marker that fails is repeated like one that does not help.
     */
    private void unstall(int partition, List<String> left) {
        Stall stall = stalls.get(partition);
        if (stall == null || !stall.left().equals(left)) {
            stalls.put(partition, new Stall(left, Deadline.after(STALL)));
        } else if (stall.deadline().isOver()) {
            mark(partition, Index.ZERO);
            Duration longer = stall.deadline().timeout().multipliedBy(2);
            stalls.put(partition, new Stall(left, Deadline.after(longer)));
        }
    }

    /** Returns false for an external database. */
    private boolean scrub(String node) {
        waits.show(node + " to rewrite the files of its database");
        PartitionCalls.Answer<Boolean> answer =
                waits.get(waits.calls().call(node, new PurgeScrub(), Boolean.class, SCRUB_TIMEOUT));
        return answer.result().orElseThrow(() -> new PurgeWaits.Failure(answer.whyNot()));
    }
}
