package io.ringfence.client;

import java.time.Duration;

/**
 * A lease, as the group reported it.
 *
 * @param token to send with each write to the resource that the lease protects
 * @param expiresIn the remaining time when the group responded. To be safe, measure it from before
 *     the request
 */
public record Lease(String name, String holder, EntryId token, Duration expiresIn) {}
