package io.ringfence.protocol;

/**
 * Digests of everything that a replica applied up to an entry. Two replicas of a group have equal
 * ones at the same entry, or one of them is damaged.
 *
 * @param chain over the epoch, index and payload of all entries up to {@code at}
 * @param state of the machine's state there; {@link Digest#NONE} where it was not computed
 */
public record Fingerprint(EntryId at, Digest chain, Digest state) {
    public Index index() {
        return at.index();
    }

    /** True when both cannot be of undamaged replicas; only equal indexes are ever compared. */
    public boolean contradicts(Fingerprint other) {
        if (!index().equals(other.index())) return false;
        return !at.equals(other.at)
                || chain.contradicts(other.chain)
                || state.contradicts(other.state);
    }

    /** The same with the digest of the state, if the other has it and this lacks it. */
    public Fingerprint or(Fingerprint other) {
        return state.isPresent() ? this : new Fingerprint(at, chain, other.state);
    }
}
