package io.ringfence.internal.node.calls;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One purge, erasure or rewrite in a group with partitions, on a thread of its own (ADR 0083). */
public final class Purge {
    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);

    private static final String EXTERNAL =
            "the external database of %s keeps deleted rows in its files. See \"Erasure\" in the"
                    + " manual";
    private static final String KEYS =
            "the nodes keep the key and the sequence number of each entity that was deleted while"
                    + " its kind had a consumer or a retention. Run ringfence erase KIND KEY";
    private static final String REPLIES =
            "the nodes keep unexpired idempotency keys with their replies, also those of deleted"
                + " entities. Run ringfence erase KIND KEY, or purge again when they have expired";
    private static final String HISTORY =
            "the history of %1$s keeps the states of deleted entities. Run ringfence erase KIND"
                    + " KEY, or for each key: DELETE FROM %1$s_history WHERE key = 'KEY'";

    /**
     * What a node brings to its purges.
     *
     * @param calls those of the node's current actor system
     * @param tables those that the node writes
     */
    public record Host(
            Supplier<Optional<PartitionCalls>> calls, Supplier<List<TableDefinition<?>>> tables) {}

    /**
     * @param remaining a sentence for each place that may still have the data, and its remedy
     * @param outOfReach likewise, for the copies that no erasure can remove
     * @param entities how many entities an erasure has deleted, or a rewrite has converted
     * @param historyRows how many rows of histories it has deleted
     */
    public record Report(
            List<String> remaining, List<String> outOfReach, long entities, long historyRows) {}

    private final String name;
    private final PurgeWaits waits;
    private final CompletableFuture<Outcome<Report>> outcome = new CompletableFuture<>();
    private volatile boolean cancelled;

    private Purge(String name, Host host, Duration within) {
        this.name = name;
        this.waits = new PurgeWaits(host.calls(), Deadline.after(within), () -> cancelled);
    }

    /** Purges what was deleted or replaced before the call. */
    public static Purge start(Host host, Duration within) {
        Purge purge = new Purge("purge", host, within);
        return purge.start(() -> purge.purge(host));
    }

    /** Erases the entities with those ids, which must be valid and of the group's kinds. */
    public static Purge erase(Host host, Set<String> ids, Duration within) {
        Purge purge = new Purge("erasure", host, within);
        return purge.start(new Erasure(purge.waits, host, ids)::run);
    }

    /** Converts, removes or reopens that kind of the group. */
    public static Purge rewrite(
            Host host, Kind<?, ?, ?, ?> kind, Rewrite.Goal goal, Duration within) {
        Purge purge = new Purge("rewrite", host, within);
        return purge.start(() -> new Rewrite(purge.waits, kind).run(goal));
    }

    private Purge start(Supplier<Report> work) {
        DaemonThreads.named("ringfence-" + name, () -> outcome.complete(run(work))).start();
        return this;
    }

    /** Never completes exceptionally. */
    public CompletionStage<Outcome<Report>> outcome() {
        return outcome;
    }

    /** The outcome of an erasure for an application: it is done only if nothing remains. */
    public static Outcome<List<String>> erased(Outcome<Report> outcome) {
        if (outcome instanceof Outcome.Done<Report> done && !done.result().remaining().isEmpty()) {
            return new Outcome.Unknown<>(
                    "the erasure is incomplete. Deal with these, and erase again: "
                            + String.join("; ", done.result().remaining()));
        }
        return outcome.map(Report::outOfReach);
    }

    /** What it is waiting for, as a phrase. */
    public String progress() {
        return waits.progress();
    }

    /** Ends it at its next wait. The replicas still act on the markers that they have. */
    public void cancel() {
        cancelled = true;
    }

    private Outcome<Report> run(Supplier<Report> work) {
        try {
            String group = waits.partitions().host().group();
            Report report = work.get();
            LOG.info(
                    "the {} in the group {} has ended; places that may keep data: {}",
                    name,
                    group,
                    report.remaining().size());
            return new Outcome.Done<>(report, EntryId.ZERO);
        } catch (RuntimeException e) {
            String why = PurgeWaits.reason(e);
            return waits.hasChanged()
                    ? new Outcome.Unknown<>("the " + name + " is incomplete, so repeat it: " + why)
                    : new Outcome.Rejected<>(new Rejection.NotServing("no " + name + ": " + why));
        }
    }

    private Report purge(Host host) {
        // A delivery writes an entry with the event's metadata, and may publish further events.
        new PurgeBarrier(waits).awaitOutboxes();
        List<String> remaining = new ArrayList<>(new PurgeBarrier(waits).awaitOutboxes());
        PurgeRound.Purged purged = new PurgeRound(waits).run();
        if (purged.keepsKeys()) remaining.add(KEYS);
        if (purged.keepsReplies()) remaining.add(REPLIES);
        purged.external().forEach(node -> remaining.add(EXTERNAL.formatted(node)));
        host.tables().get().stream()
                .filter(table -> table.history().isPresent())
                .forEach(table -> remaining.add(HISTORY.formatted(table.name())));
        return new Report(List.copyOf(remaining), List.of(), 0, 0);
    }
}
