package io.ringfence.internal.replica.entity;

import io.ringfence.api.internal.codec.KnownJson;
import io.ringfence.entity.internal.Kind;
import java.util.Arrays;

/**
 * An entity's state during one decision or query, from the {@link DecodedStates} if they have it.
 * It is always what decoding the stored bytes gives, so the user's code may change it in place.
 */
final class DecodedState<S> implements AutoCloseable {
    /**
     * A new state.
     *
     * @param copies see {@link KnownJson#copies}
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Encoded(byte[] bytes, int[] copies) {}

    private static final int[] NO_COPIES = {};

    private final DecodedStates cache;

    /** Null for a small state. */
    private final DecodedStates.Slot<S> slot;

    private final Kind<S, ?, ?, ?> kind;
    private final String id;
    private final S value;

    /** Null unless the state can be encoded in parts. */
    private KnownJson<S> known;

    DecodedState(
            DecodedStates cache,
            DecodedStates.Slot<S> slot,
            Kind<S, ?, ?, ?> kind,
            String id,
            byte[] stored,
            boolean deciding) {
        this.cache = cache;
        this.slot = slot;
        this.kind = kind;
        this.id = id;
        if (slot == null) {
            this.value = kind.state(id, stored);
            return;
        }
        slot.lock.lock();
        try {
            this.value = find(stored, deciding);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a group replaces its defaults when they change
    private S find(byte[] stored, boolean deciding) {
        Object defaults = kind.states().defaults();
        if (slot.defaults != defaults) forget();
        slot.defaults = defaults;
        known =
                has(slot.decided, stored)
                        ? slot.decided
                        : has(slot.applied, stored) ? slot.applied : null;
        S state = known == null ? kind.state(id, stored) : known.value();
        if (known == null) {
            known = kind.states().known(stored, state).orElse(null);
            if (deciding) slot.decided = known;
            else slot.applied = known;
        }
        slot.queried |= !deciding;
        if (deciding && known != null) known.prepareChange();
        return state;
    }

    private static boolean has(KnownJson<?> version, byte[] stored) {
        return version != null && Arrays.equals(version.bytes(), stored) && version.isIntact();
    }

    S value() {
        return value;
    }

    /** See {@code Revisions.write}. */
    Encoded write(S changed, int revision, byte[] replaced) {
        boolean inParts = known != null && revision == kind.states().last();
        KnownJson<S> next = inParts ? known.next(changed).orElse(null) : null;
        if (next == null) {
            return new Encoded(kind.states().write(id, changed, revision, replaced), NO_COPIES);
        }
        slot.applied = slot.queried ? known : null;
        slot.decided = next;
        return new Encoded(next.bytes(), next.copies());
    }

    /** Frees what the cache has of the entity. */
    void forget() {
        if (slot == null) return;
        slot.decided = null;
        slot.applied = null;
    }

    @Override
    public void close() {
        if (slot == null) return;
        try {
            cache.update(slot);
        } finally {
            slot.lock.unlock();
        }
    }
}
