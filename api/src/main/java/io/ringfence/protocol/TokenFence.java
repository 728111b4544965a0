package io.ringfence.protocol;

/**
 * An immutable fence for a resource that a lease protects. It stores the highest token that the
 * resource has seen, and rejects lower ones. It needs no clock and no leader, so it also rejects a
 * holder that was paused beyond the expiry of its lease.
 *
 * <p>The caller must make the new fence durable before or together with the write that it admits.
 * In a database, use the same transaction, as {@link io.ringfence.fence.TokenFenceTable} does. Use
 * a separate fence for each lease.
 *
 * @param highest the highest token admitted so far; never decreases
 */
public record TokenFence(EntryId highest) {
    /** A fence that has seen no token, and admits any. */
    public static final TokenFence NEW = new TokenFence(EntryId.ZERO);

    /** The result of a check. */
    public sealed interface Verdict {}

    /** The token is the highest one seen. */
    public record Admitted() implements Verdict {}

    /** The token is newer. Make it durable together with whatever follows. */
    public record Adopted(EntryId newer) implements Verdict {}

    /** The token is older: the resource is not touched. */
    public record Fenced(EntryId stale, EntryId highest) implements Verdict {}

    /** Compares a token with the fence, and changes nothing. */
    public Verdict classify(EntryId token) {
        int order = token.compareTo(highest);
        if (order < 0) return new Fenced(token, highest);
        return order > 0 ? new Adopted(token) : new Admitted();
    }

    /** The fence after a token was admitted; an older one leaves it where it is. */
    public TokenFence adopt(EntryId token) {
        return token.compareTo(highest) > 0 ? new TokenFence(token) : this;
    }
}
