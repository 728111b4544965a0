package io.ringfence.internal.node.partition;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.PlacementChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads and changes the placement table, and keeps the newest that it has seen. Thread-safe. */
final class TableClient {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final PlacementMachine.Request READ =
            new PlacementMachine.Request(Optional.of(new PlacementChange.Read()));

    private final RunningReplica<PlacementMachine.Request, PlacementMachine.Reply> replica;
    private volatile Placement newest = Placement.EMPTY;
    private volatile EntryId readAt = EntryId.ZERO;

    /** At or after the entry that made the newest table. */
    private volatile Index changedAt = Index.ZERO;

    TableClient(RunningReplica<PlacementMachine.Request, PlacementMachine.Reply> replica) {
        this.replica = replica;
    }

    /** This node's replica of the table. */
    RunningReplica<?, ?> replica() {
        return replica;
    }

    /** May be stale. */
    Placement newest() {
        return newest;
    }

    /** Reads this node's replica if it has applied more entries. Needs no leader. */
    void refresh() {
        EntryId applied =
                replica.shared()
                        .published()
                        .replica()
                        .map(PublishedState.View::applied)
                        .orElse(EntryId.ZERO);
        if (applied.equals(readAt)) return;
        readAt = applied;
        seen(replica.handle().query(READ, Consistency.LOCAL, TIMEOUT))
                .thenAccept(
                        outcome -> {
                            if (!(outcome instanceof Outcome.Done<Placement>)) {
                                readAt = EntryId.ZERO;
                            }
                        });
    }

    /**
     * Whether this node would know the newest table after a restart without a leader. A replica
     * stores its commit index only with the next entry.
     */
    boolean isStored() {
        return replica.shared()
                .published()
                .replica()
                .filter(view -> !view.state().commitIndex().isBefore(changedAt))
                .isPresent();
    }

    /** What this node's replica has applied; nothing before it has read its journal. */
    GroupRelease activated(List<String> behind) {
        PublishedState.View view = replica.shared().published().replica().orElse(null);
        Log log = view == null ? Log.EMPTY : view.state().log();
        Index at = view == null ? Index.ZERO : view.applied().index();
        return new GroupRelease(log.version(at), log.format(at), log.shape(at), behind);
    }

    /** A linearizable read. */
    CompletionStage<Outcome<Placement>> read(Duration within) {
        return seen(replica.handle().query(READ, within));
    }

    CompletionStage<Outcome<Placement>> submit(PlacementChange change, Duration within) {
        return seen(
                replica.handle().submit(new PlacementMachine.Request(Optional.of(change)), within));
    }

    private CompletionStage<Outcome<Placement>> seen(
            CompletionStage<Outcome<PlacementMachine.Reply>> reply) {
        return reply.thenApply(
                outcome -> {
                    Outcome<Placement> table = outcome.map(done -> done.table().orElseThrow());
                    if (table instanceof Outcome.Done<Placement> done) keep(done);
                    return table;
                });
    }

    private synchronized void keep(Outcome.Done<Placement> read) {
        if (read.result().revision() <= newest.revision()) return;
        newest = read.result();
        changedAt = read.at().index();
    }
}
