package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseCommand.Release;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.LeaseReply.Fenced;
import io.ringfence.machines.LeaseReply.Full;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.LeaseReply.Held;
import io.ringfence.machines.LeaseReply.Released;
import io.ringfence.protocol.EntryId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/** The state machine of {@link WriterLease}. */
final class LeaseMachine
        implements StateMachine<TreePMap<String, Lease>, LeaseCommand, LeaseReply> {
    private static final SnapshotCodec<TreePMap<String, Lease>> SNAPSHOTS = new LeaseSnapshots();

    @Override
    public TreePMap<String, Lease> empty() {
        return TreePMap.empty();
    }

    @Override
    public Codec<LeaseCommand, LeaseReply> codec() {
        return WriterLease.codec();
    }

    @Override
    public SnapshotCodec<TreePMap<String, Lease>> snapshots() {
        return SNAPSHOTS;
    }

    @Override
    public Applied<TreePMap<String, Lease>, LeaseReply> apply(
            TreePMap<String, Lease> state, Context context, LeaseCommand command) {
        long now = context.steadyMillis();
        if (command instanceof Acquire c) return acquire(state, context, c);
        if (command instanceof Renew c) return renew(state, now, c);
        if (command instanceof Release c) return release(state, c);
        if (command instanceof Check c) return new Applied<>(state, check(state, now, c));
        throw new AssertionError("no rule for " + command);
    }

    /** Leases have a limit of their own, so locks and elections work in a full group. */
    @Override
    public boolean mayGrow(LeaseCommand command) {
        return false;
    }

    /** Only an entry makes it final that a lease has expired: the next leader may be behind. */
    @Override
    public LeaseReply query(TreePMap<String, Lease> state, LeaseCommand query) {
        throw new IllegalArgumentException("lease commands are writes: use submit(), not query()");
    }

    private static Applied<TreePMap<String, Lease>, LeaseReply> acquire(
            TreePMap<String, Lease> state, Context context, Acquire c) {
        long now = context.steadyMillis();
        Lease before = state.get(c.name());
        if (before != null && !before.isExpired(now) && !before.holder().equals(c.holder())) {
            return new Applied<>(state, new Held(before.holder(), before.expiresInMillis(now)));
        }
        TreePMap<String, Lease> pruned = before == null ? evictIfFull(state, now) : state;
        if (before == null && pruned.size() >= WriterLease.LEASES_MAX) {
            return new Applied<>(pruned, new Full(WriterLease.LEASES_MAX));
        }
        Lease lease = Lease.granted(c.holder(), context.entryId(), c.ttlMillis(), now);
        return new Applied<>(pruned.plus(c.name(), lease), granted(lease, now));
    }

    /** Evicts expired leases once the limit is reached. Their tokens stay invalid. */
    private static TreePMap<String, Lease> evictIfFull(TreePMap<String, Lease> state, long now) {
        if (state.size() < WriterLease.LEASES_MAX) return state;
        TreeMap<String, Lease> held = new TreeMap<>();
        for (Map.Entry<String, Lease> e : state.entrySet()) {
            if (!e.getValue().isExpired(now)) held.put(e.getKey(), e.getValue());
        }
        return TreePMap.from(held);
    }

    private static Applied<TreePMap<String, Lease>, LeaseReply> renew(
            TreePMap<String, Lease> state, long now, Renew c) {
        Lease before = state.get(c.name());
        if (!holds(before, c.token(), now)) return new Applied<>(state, fenced(before));
        Lease after = before.renewed(c.ttlMillis().orElse(before.ttlMillis()), now);
        return new Applied<>(state.plus(c.name(), after), granted(after, now));
    }

    /** The last holder can release a lease even after it has expired. */
    private static Applied<TreePMap<String, Lease>, LeaseReply> release(
            TreePMap<String, Lease> state, Release c) {
        Lease before = state.get(c.name());
        if (before == null || !before.token().equals(c.token())) {
            return new Applied<>(state, fenced(before));
        }
        return new Applied<>(state.minus(c.name()), new Released(c.token()));
    }

    private static LeaseReply check(TreePMap<String, Lease> state, long now, Check c) {
        Lease current = state.get(c.name());
        return holds(current, c.token(), now) ? granted(current, now) : fenced(current);
    }

    private static boolean holds(Lease current, EntryId token, long now) {
        return current != null && current.token().equals(token) && !current.isExpired(now);
    }

    private static Granted granted(Lease lease, long now) {
        return new Granted(lease.token(), lease.expiresInMillis(now));
    }

    private static Fenced fenced(Lease current) {
        return new Fenced(Optional.ofNullable(current).map(Lease::token));
    }
}
