package io.ringfence.internal.partition;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.partition.Placement;
import io.ringfence.protocol.partition.PlacementChange;
import java.time.Duration;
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
        return reply.thenApply(outcome -> outcome.map(done -> keep(done.table().orElseThrow())));
    }

    private synchronized Placement keep(Placement table) {
        if (table.revision() > newest.revision()) newest = table;
        return table;
    }
}
