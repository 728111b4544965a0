package io.ringfence.internal.node.calls;

import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Appends a marker to each partition, and waits until no node has anything from before it. */
final class PurgeRound {
    private static final Duration CALL_TIMEOUT = PurgeWaits.CALL_TIMEOUT;
    private static final Duration SCRUB_TIMEOUT = Duration.ofMinutes(10);

    /** For watches to fetch the last changes, and for clients to get the last replies. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Longer than the pause between two deletions of journal rows. */
    private static final Duration STALL = Duration.ofSeconds(5);

    /**
     * @param ends the last purged entry of each partition
     * @param external the nodes whose database is not embedded, and so was not rewritten
     * @param keepsKeys whether deletions may have left the counts of their entities
     * @param keepsReplies whether idempotency keys are left
     */
    record Purged(
            List<EntryId> ends, List<String> external, boolean keepsKeys, boolean keepsReplies) {}

    /** What a partition has had left since some time, and when it gets another snapshot. */
    private record Stall(List<String> left, Deadline deadline) {}

    private final PurgeWaits waits;
    private final Map<Integer, Stall> stalls = new HashMap<>();
    private boolean keepsKeys;
    private boolean keepsReplies;

    PurgeRound(PurgeWaits waits) {
        this.waits = waits;
    }

    Purged run() {
        List<EntryId> ends = compact(false);
        List<String> external = new ArrayList<>();
        // One at a time, so that the others take the writes.
        for (String node : waits.nodes()) {
            if (!scrub(node)) external.add(node);
        }
        return new Purged(ends, external, keepsKeys, keepsReplies);
    }

    /** Waits only until each log starts after the entries so far. */
    void compactLogs() {
        compact(true);
    }

    /** Returns the last purged entries. */
    private List<EntryId> compact(boolean logsOnly) {
        PurgeBarrier barrier = new PurgeBarrier(waits);
        barrier.awaitTables();
        waits.show("watches to catch up");
        waits.pause(GRACE);
        PurgeCheck check = new PurgeCheck(mark(barrier), logsOnly);
        waits.until(() -> left(check));
        // Meanwhile a new replica may have copied from one that was checked after it.
        waits.until(() -> left(check));
        return barrier.ends();
    }

    private List<PurgeCheck.Marker> mark(PurgeBarrier barrier) {
        waits.changing();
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
                    waits.ask(node, check, PurgeCheck.Response.class, CALL_TIMEOUT);
            PurgeCheck.Response response = answer.result().orElse(null);
            if (response == null) {
                left.add(PurgeWaits.report(answer));
                continue;
            }
            if (!response.failures().isEmpty()) {
                throw new PurgeWaits.Failure(response.failures().get(0));
            }
            keepsKeys |= response.keepsKeys();
            keepsReplies |= response.keepsReplies();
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
                waits.ask(node, new PurgeScrub(), Boolean.class, SCRUB_TIMEOUT);
        return answer.result().orElseThrow(() -> new PurgeWaits.Failure(answer.whyNot()));
    }
}
