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

    /** No key expires before this time, so most commands can skip the expiry check. */
    private final long nextCheckMillis;

    private EphemeralKeys(
            TreePMap<String, String> leaseOf,
            TreePMap<String, TreePSet<String>> keysOf,
            long nextCheckMillis) {
        this.leaseOf = leaseOf;
        this.keysOf = keysOf;
        this.nextCheckMillis = nextCheckMillis;
    }

    /** Restores the keys from a snapshot. */
    static EphemeralKeys of(Map<String, String> leaseOf) {
        EphemeralKeys keys = NONE;
        for (Map.Entry<String, String> e : leaseOf.entrySet()) {
            keys = keys.with(e.getKey(), e.getValue(), 0);
        }
        return keys;
    }

    /** Maps each attached key to the name of its lease. */
    public Map<String, String> all() {
        return leaseOf;
    }

    /** Attaches the key. Throws {@link IllegalArgumentException} at the lease's key limit. */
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
                Math.min(nextCheckMillis, expiresAtMillis));
    }

    /** Detaches the key from its lease. */
    EphemeralKeys without(String key) {
        String lease = leaseOf.get(key);
        if (lease == null) return this;
        TreePSet<String> left = keysOf.get(lease).minus(key);
        return new EphemeralKeys(
                leaseOf.minus(key),
                left.isEmpty() ? keysOf.minus(lease) : keysOf.plus(lease, left),
                nextCheckMillis);
    }

    /** Removes the keys of all leases that have expired at that time. */
    static Suite.State expire(Suite.State state, long nowMillis) {
        if (state.ephemeral().canSkipCheck(nowMillis)) return state;
        Suite.State left = state;
        for (String lease : expiredLeases(state, nowMillis)) left = removeKeys(left, lease);
        EphemeralKeys remaining = left.ephemeral();
        long next = remaining.nextExpiry(left.leases()).orElse(Long.MAX_VALUE);
        return left.with(new EphemeralKeys(remaining.leaseOf, remaining.keysOf, next));
    }

    /** The keys that {@link #expire} removes, in order. */
    static SortedSet<String> expired(Suite.State state, long nowMillis) {
        if (state.ephemeral().canSkipCheck(nowMillis)) return Collections.emptySortedSet();
        SortedSet<String> keys = new TreeSet<>();
        for (String lease : expiredLeases(state, nowMillis)) {
            keys.addAll(state.ephemeral().keysOf.get(lease));
        }
        return keys;
    }

    /** Whether the reply to that query would contain a key whose lease has expired. */
    static boolean showsExpired(Suite.State state, long nowMillis, SuiteCommand query) {
        if (state.ephemeral().canSkipCheck(nowMillis)) return false;
        if (query instanceof RegistryCommand.Get q) {
            String lease = state.ephemeral().leaseOf.get(q.key());
            return lease != null && state.leases().get(lease).isExpired(nowMillis);
        }
        return query instanceof RegistryCommand.ListKeys q
                && expired(state, nowMillis).stream().anyMatch(key -> key.startsWith(q.prefix()));
    }

    private boolean canSkipCheck(long nowMillis) {
        return keysOf.isEmpty() || nowMillis < nextCheckMillis;
    }

    private static List<String> expiredLeases(Suite.State state, long nowMillis) {
        return state.ephemeral().keysOf.keySet().stream()
                .filter(lease -> state.leases().get(lease).isExpired(nowMillis))
                .toList();
    }

    /** Removes the lease's keys if a lease command has released it or changed its token. */
    static Suite.State afterLeaseCommand(Suite.State before, Suite.State after, String lease) {
        EphemeralKeys keys = after.ephemeral();
        if (!keys.keysOf.containsKey(lease)) return after;
        EntryId token = before.leases().get(lease).token();
        Lease now = after.leases().get(lease);
        if (now == null || !now.token().equals(token)) return removeKeys(after, lease);
        // A renewal may shorten the TTL.
        long nextCheck = Math.min(keys.nextCheckMillis, now.expiresAtMillis());
        return after.with(new EphemeralKeys(keys.leaseOf, keys.keysOf, nextCheck));
    }

    /** The keys that were removed with the lease, in order: either all of its keys or none. */
    static SortedSet<String> removedKeys(Suite.State before, Suite.State after, String lease) {
        TreePSet<String> keys = before.ephemeral().keysOf.get(lease);
        boolean ended = keys != null && !after.ephemeral().keysOf.containsKey(lease);
        return ended ? keys : Collections.emptySortedSet();
    }

    private static Suite.State removeKeys(Suite.State state, String lease) {
        EphemeralKeys keys = state.ephemeral();
        KeyTree registry = state.keys();
        TreePMap<String, String> leaseOf = keys.leaseOf;
        for (String key : keys.keysOf.get(lease)) {
            registry = registry.minus(key);
            leaseOf = leaseOf.minus(key);
        }
        return state.with(registry)
                .with(new EphemeralKeys(leaseOf, keys.keysOf.minus(lease), keys.nextCheckMillis));
    }

    /** When to check for expired keys next; {@code Long.MAX_VALUE} if no key is attached. */
    public long lookAtMillis() {
        return keysOf.isEmpty() ? Long.MAX_VALUE : nextCheckMillis;
    }

    /** The earliest expiry of a lease with attached keys; empty if no key is attached. */
    OptionalLong nextExpiry(TreePMap<String, Lease> leases) {
        return keysOf.keySet().stream().mapToLong(l -> leases.get(l).expiresAtMillis()).min();
    }

    /** Ignores the time of the next check, which differs on a replica that has restarted. */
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
