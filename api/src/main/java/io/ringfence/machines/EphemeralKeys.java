package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The keys that are attached to leases. A key exists as long as its lease is held under the token
 * that the key was put with. When the lease expires, is released or is acquired again, the next
 * entry removes the key.
 */
public final class EphemeralKeys {
    static final EphemeralKeys NONE = new EphemeralKeys(TreePMap.empty(), TreePMap.empty(), 0);

    private final TreePMap<String, String> leaseOf;
    private final TreePMap<String, TreePSet<String>> keysOf;

    /** Before that time nothing expires, as far as was looked: most commands look no further. */
    private final long quietUntilMillis;

    private EphemeralKeys(
            TreePMap<String, String> leaseOf,
            TreePMap<String, TreePSet<String>> keysOf,
            long quietUntilMillis) {
        this.leaseOf = leaseOf;
        this.keysOf = keysOf;
        this.quietUntilMillis = quietUntilMillis;
    }

    /** From a snapshot. */
    static EphemeralKeys of(Map<String, String> leaseOf) {
        EphemeralKeys keys = NONE;
        for (Map.Entry<String, String> e : leaseOf.entrySet()) {
            keys = keys.with(e.getKey(), e.getValue(), 0);
        }
        return keys;
    }

    /** Every such key, with its lease's name. */
    public Map<String, String> all() {
        return leaseOf;
    }

    /**
     * @throws IllegalArgumentException when the lease has as many keys as can be
     */
    EphemeralKeys with(String key, String lease, long expiresAtMillis) {
        EphemeralKeys others = without(key);
        TreePSet<String> keys = others.keysOf.getOrDefault(lease, TreePSet.empty());
        if (keys.size() >= EphemeralCommand.KEYS_MAX) {
            throw new IllegalArgumentException(
                    "at most " + EphemeralCommand.KEYS_MAX + " keys live by one lease");
        }
        return new EphemeralKeys(
                others.leaseOf.plus(key, lease),
                others.keysOf.plus(lease, keys.plus(key)),
                Math.min(quietUntilMillis, expiresAtMillis));
    }

    /** Makes the key an ordinary one. */
    EphemeralKeys without(String key) {
        String lease = leaseOf.get(key);
        if (lease == null) return this;
        TreePSet<String> left = keysOf.get(lease).minus(key);
        return new EphemeralKeys(
                leaseOf.minus(key),
                left.isEmpty() ? keysOf.minus(lease) : keysOf.plus(lease, left),
                quietUntilMillis);
    }

    /** The state without the keys of leases that have expired by then. */
    static Suite.State expire(Suite.State state, long nowMillis) {
        if (state.ephemeral().isQuiet(nowMillis)) return state;
        Suite.State left = state;
        for (String lease : expiredLeases(state, nowMillis)) left = end(left, lease);
        EphemeralKeys living = left.ephemeral();
        long next = living.nextExpiry(left.leases()).orElse(Long.MAX_VALUE);
        return left.with(new EphemeralKeys(living.leaseOf, living.keysOf, next));
    }

    /** The keys that {@link #expire} removes, in order. */
    static SortedSet<String> expired(Suite.State state, long nowMillis) {
        if (state.ephemeral().isQuiet(nowMillis)) return Collections.emptySortedSet();
        SortedSet<String> keys = new TreeSet<>();
        for (String lease : expiredLeases(state, nowMillis)) {
            keys.addAll(state.ephemeral().keysOf.get(lease));
        }
        return keys;
    }

    private boolean isQuiet(long nowMillis) {
        return keysOf.isEmpty() || nowMillis < quietUntilMillis;
    }

    private static List<String> expiredLeases(Suite.State state, long nowMillis) {
        return state.ephemeral().keysOf.keySet().stream()
                .filter(lease -> state.leases().get(lease).isExpired(nowMillis))
                .toList();
    }

    /** The state after the command, without the keys of the lease if its holding has ended. */
    static Suite.State follow(Suite.State before, Suite.State after, String lease) {
        EphemeralKeys keys = after.ephemeral();
        if (!keys.keysOf.containsKey(lease)) return after;
        EntryId token = before.leases().get(lease).token();
        Lease now = after.leases().get(lease);
        if (now == null || !now.token().equals(token)) return end(after, lease);
        // A renewal may be for a shorter time.
        long quiet = Math.min(keys.quietUntilMillis, now.expiresAtMillis());
        return after.with(new EphemeralKeys(keys.leaseOf, keys.keysOf, quiet));
    }

    /** The keys that were removed with the lease, in order: all that it had, or none. */
    static SortedSet<String> ended(Suite.State before, Suite.State after, String lease) {
        TreePSet<String> keys = before.ephemeral().keysOf.get(lease);
        boolean ended = keys != null && !after.ephemeral().keysOf.containsKey(lease);
        return ended ? keys : Collections.emptySortedSet();
    }

    private static Suite.State end(Suite.State state, String lease) {
        EphemeralKeys keys = state.ephemeral();
        KeyTree registry = state.keys();
        TreePMap<String, String> leaseOf = keys.leaseOf;
        for (String key : keys.keysOf.get(lease)) {
            registry = registry.minus(key);
            leaseOf = leaseOf.minus(key);
        }
        return state.with(registry)
                .with(new EphemeralKeys(leaseOf, keys.keysOf.minus(lease), keys.quietUntilMillis));
    }

    /** When an entry should look for expired keys; the end of time without any. */
    public long lookAtMillis() {
        return keysOf.isEmpty() ? Long.MAX_VALUE : quietUntilMillis;
    }

    /** The end of the lease that expires first; empty without such keys. */
    OptionalLong nextExpiry(TreePMap<String, Lease> leases) {
        return keysOf.keySet().stream().mapToLong(l -> leases.get(l).expiresAtMillis()).min();
    }

    /**
     * The time of the last check is not part of the state, because restarted replicas check at
     * other times.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof EphemeralKeys keys && leaseOf.equals(keys.leaseOf);
    }

    @Override
    public int hashCode() {
        return leaseOf.hashCode();
    }

    @Override
    public String toString() {
        return leaseOf.toString();
    }
}
