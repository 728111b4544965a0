package io.ringfence.protocol.internal.identity;

import io.ringfence.protocol.Term;

/**
 * Tells a group from others of the same name (ADR 0077). A replica's identity is {@link #NONE}
 * while it may join any group, <em>pending</em> while it has only a generation, and then
 * <em>final</em>.
 *
 * @param generation the term of the bootstrap that followed a restore or a recovery, which is a
 *     time in microseconds; 0 for a group that started empty. In a pending identity, the lowest
 *     generation that the replica's group can have
 * @param nonce that of the group's id; empty unless the identity is final
 */
public record GroupIdentity(long generation, String nonce) {
    public static final GroupIdentity NONE = new GroupIdentity(0, "");

    public GroupIdentity {
        if (generation < 0) throw new IllegalArgumentException("a generation is not negative");
    }

    /** Reads {@link #toString}. Throws {@link IllegalArgumentException} for any other text. */
    public static GroupIdentity parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) throw new IllegalArgumentException("an identity is GENERATION/NONCE");
        return new GroupIdentity(
                Long.parseLong(text.substring(0, slash)), text.substring(slash + 1));
    }

    public boolean isFinal() {
        return !nonce.isEmpty();
    }

    /** Whether the two can never belong to one group. */
    public boolean isStrangerTo(GroupIdentity other) {
        if (isFinal() && other.isFinal()) return !equals(other);
        if (isFinal()) return generation < other.generation;
        return other.isFinal() && other.generation < generation;
    }

    /**
     * Whether this group has replaced the other. A pending identity replaces nothing, because a
     * restore on one node must not stop a group that serves.
     */
    public boolean supersedes(GroupIdentity other) {
        return isFinal() && other.isFinal() && generation > other.generation;
    }

    /** False if a leader of that epoch certainly belongs to an earlier group. */
    public boolean mayBeLedIn(Term epoch) {
        return epoch.value() >= generation;
    }

    @Override
    public String toString() {
        return generation + "/" + nonce;
    }
}
