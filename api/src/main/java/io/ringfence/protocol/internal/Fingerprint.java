package io.ringfence.protocol.internal;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;

/**
 * Digests of everything that a replica applied up to an entry. Two replicas of a group have equal
 * ones at the same entry, or one of them is damaged.
 *
 * @param chain covers the epoch, index and payload of all entries up to {@code at}
 * @param state covers the state at that entry; {@link Digest#NONE} if it was not computed
 */
public record Fingerprint(EntryId at, Digest chain, Digest state) {
    public Index index() {
        return at.index();
    }

    /** Whether the two prove that a replica has diverged. Only equal indexes are compared. */
    public boolean contradicts(Fingerprint other) {
        if (!index().equals(other.index())) return false;
        return !at.equals(other.at)
                || chain.contradicts(other.chain)
                || state.contradicts(other.state);
    }

    /** Returns this fingerprint, with the other's state digest if this one has none. */
    public Fingerprint or(Fingerprint other) {
        return state.isPresent() ? this : new Fingerprint(at, chain, other.state);
    }
}
