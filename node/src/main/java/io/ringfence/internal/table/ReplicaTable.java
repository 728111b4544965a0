package io.ringfence.internal.table;

import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.Kind;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.GroupEffects;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.internal.context.TableLag;
import io.ringfence.internal.delivery.LeaderTaskRunner;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import java.util.Optional;

/** A table on one replica: it follows while this node leads, and reports its lag. Thread-safe. */
public final class ReplicaTable {
    /**
     * @param position null until the database has been read
     */
    private record Known(EntryId token, long sinceMillis, TablePosition position) {}

    private final GroupContext shared;
    private final TableRelease release;
    private volatile Known known = new Known(EntryId.ZERO, 0, null);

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
        if (table.history().isPresent()) shared.effects().explainDecisions();
        shared.effects().addTable(name, own::lag);
        LeaderTask task =
                leadership -> {
                    own.record(leadership, null);
                    new TableFollower<>(
                                    shared,
                                    requester,
                                    table,
                                    kind,
                                    release,
                                    partition,
                                    leadership,
                                    position -> own.record(leadership, position))
                            .run();
                };
        Registration running =
                LeaderTaskRunner.start(
                        shared.group() + "-table-" + table.name(),
                        task,
                        shared.published(),
                        shared.groupSettings().slowCall());
        return () -> {
            running.close();
            shared.effects().removeHandler(name);
        };
    }

    private void record(LeaderTask.Leadership leadership, TablePosition position) {
        if (!leadership.isActive()) return;
        long nowMillis = shared.published().timeMillis(shared.clock().moment());
        known = new Known(leadership.token(), nowMillis, position);
    }

    private TableLag lag() {
        PublishedState published = shared.published();
        Optional<EntryId> fence = published.fence();
        if (fence.isEmpty()) return TableLag.NONE;
        Known now = known;
        if (!now.token().equals(fence.get())) return TableLag.unknown(Long.MAX_VALUE);
        if (now.position() == null) return TableLag.unknown(now.sinceMillis());
        if (release.owesRefill(now.position())) return TableLag.unknown(Long.MAX_VALUE);
        Index applied = published.applied().at();
        return now.position().lag(applied, published.replica().orElseThrow().state().log());
    }
}
