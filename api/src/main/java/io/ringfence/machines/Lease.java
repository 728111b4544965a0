package io.ringfence.machines;

import io.ringfence.protocol.EntryId;

/**
 * A lease with its current or last holder.
 *
 * @param token the id of the entry that acquired it
 * @param ttlMillis the TTL that was requested last
 * @param expiresAtMillis the first instant at which it is expired, in steady time: see {@link
 *     io.ringfence.api.Context#steadyMillis}
 */
public record Lease(String holder, EntryId token, long ttlMillis, long expiresAtMillis) {
    static Lease granted(String holder, EntryId token, long ttlMillis, long nowMillis) {
        return new Lease(holder, token, ttlMillis, Math.addExact(nowMillis, ttlMillis));
    }

    Lease renewed(long newTtlMillis, long nowMillis) {
        return granted(holder, token, newTtlMillis, nowMillis);
    }

    boolean isExpired(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    long expiresInMillis(long nowMillis) {
        return expiresAtMillis - nowMillis;
    }
}
