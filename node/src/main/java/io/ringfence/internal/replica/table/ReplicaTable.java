package io.ringfence.internal.replica.table;

import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.replica.context.FeedBacklog;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.TableLag;
import io.ringfence.internal.replica.delivery.LeaderTaskRunner;
import io.ringfence.internal.replica.table.RefusedRows.Summary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.Subscription;
import java.util.Optional;

/** A table on one replica: it follows while this node leads, and reports its lag. Thread-safe. */
public final class ReplicaTable {
    /**
     * @param position null until the database has been read
     */
    private record Known(EntryId token, long sinceMillis, TablePosition position, Summary aside) {}

    private final GroupContext shared;
    private final TableRelease release;
    private volatile Known known = new Known(EntryId.ZERO, 0, null, Summary.NONE);

    private ReplicaTable(GroupContext shared, TableRelease release) {
        this.shared = shared;
        this.release = release;
    }

    /**
     * @param kind reads by the defaults that the replica's group has stored
     */
    public static <S> Registration start(
            GroupContext shared,
            Requester<?, ?> requester,
            Partition partition,
            TableDefinition<S> table,
            Kind<S, ?, ?, ?> kind,
            TableRelease release) {
        ReplicaTable own = new ReplicaTable(shared, release);
        String name = GroupEffects.TABLE + table.name();
        shared.effects().addTable(name, () -> own.lag(shared.effects().backlog(name)));
        if (table.history().isPresent()) {
            shared.effects().explainDecisions();
            shared.effects().declare(Subscription.toHistory(name, kind.name()));
        }
        LeaderTask task =
                leadership -> {
                    own.record(leadership, null, Summary.NONE);
                    new TableFollower<>(
                                    shared,
                                    requester,
                                    table,
                                    kind,
                                    release,
                                    partition,
                                    leadership,
                                    (position, aside) -> own.record(leadership, position, aside))
                            .run();
                };
        Registration running =
                LeaderTaskRunner.start(
                        shared.group() + "-table-" + table.name(),
                        task,
                        shared.published(),
                        shared.settings().groups().slowCall());
        return () -> {
            running.close();
            shared.effects().removeHandler(name);
        };
    }

    private void record(LeaderTask.Leadership leadership, TablePosition position, Summary aside) {
        if (!leadership.isActive()) return;
        long nowMillis = shared.published().timeMillis(shared.clock().moment());
        known = new Known(leadership.token(), nowMillis, position, aside);
    }

    /** A purge and a freeze wait for the acknowledgement, or their snapshots keep the decisions. */
    private TableLag lag(FeedBacklog kept) {
        PublishedState published = shared.published();
        Optional<EntryId> fence = published.fence();
        if (fence.isEmpty()) return TableLag.NONE;
        Known now = known;
        if (!now.token().equals(fence.get())) {
            return TableLag.unknown(Long.MAX_VALUE).within(kept, false);
        }
        if (now.position() == null) return TableLag.unknown(now.sinceMillis()).within(kept, false);
        if (release.owesRefill(now.position())) return TableLag.unknown(Long.MAX_VALUE);
        Index applied = published.applied().at();
        TableLag lag = now.position().lag(applied, published.replica().orElseThrow().state().log());
        Summary aside = now.aside();
        boolean unfinished =
                aside.waiting() || (kept.records() > 0 && shared.effects().pending().isFrozen());
        if (unfinished && lag.entries() == 0) {
            Optional<EntryId> last = Optional.of(now.position().entry());
            lag = new TableLag(1, last, now.position().progress().stampMillis(), Optional.empty());
        }
        lag = lag.within(kept, true);
        return aside.refused() == 0 ? lag : lag.refusing(aside.refused(), aside.text());
    }
}
