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

    /** Decoding a smaller state costs less than keeping it. */
    private static final int KEPT_BYTES_MIN = 512;

    private static final int[] NO_COPIES = {};

    private final DecodedStates cache;

    private final Kind<S, ?, ?, ?> kind;
    private final String id;
    private final S value;

    /** Locked; null while the state is small. */
    private DecodedStates.Slot<S> slot;

    /** Null unless the state can be encoded in parts. */
    private KnownJson<S> known;

    /** Blocks while another thread uses a large state of that entity. */
    DecodedState(
            DecodedStates cache,
            Kind<S, ?, ?, ?> kind,
            String id,
            byte[] stored,
            boolean deciding) {
        this.cache = cache;

        this.kind = kind;
        this.id = id;
        try {
            this.value =
                    stored.length < KEPT_BYTES_MIN
                            ? kind.state(id, stored)
                            : find(stored, deciding);
        } catch (Throwable e) {
            close();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality") // a group replaces its defaults when they change
    private void lock() {
        if (slot != null) return;
        slot = cache.slot(kind, id);
        slot.lock.lock();
        Object defaults = kind.states().defaults();
        if (slot.defaults != defaults) forget();
        slot.defaults = defaults;
    }

    private S find(byte[] stored, boolean deciding) {
        lock();
        known = has(slot.decided, stored, slot.untouched) ? slot.decided : null;
        if (known == null && has(slot.applied, stored, false)) known = slot.applied;
        slot.untouched = false;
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

    private static boolean has(KnownJson<?> version, byte[] stored, boolean untouched) {
        return version != null
                && Arrays.equals(version.bytes(), stored)
                && (untouched || version.isIntact());
    }

    /** Whether another thread may change a part of that value in place after {@link #close}. */
    boolean mayShare(Object result) {
        return slot != null && KnownJson.isMutable(result);
    }

    S value() {
        return value;
    }

    /** See {@code Revisions.write}. */
    Encoded write(S changed, int revision, byte[] replaced) {
        if (revision != kind.states().last()) {
            return new Encoded(kind.states().write(id, changed, revision, replaced), NO_COPIES);
        }
        KnownJson<S> next = known == null ? null : known.next(changed).orElse(null);
        if (next != null) {
            keep(next);
            return new Encoded(next.bytes(), next.copies());
        }
        Kind.Written<S> whole = kind.states().written(changed);
        if (whole.json().length >= KEPT_BYTES_MIN) {
            kind.states().known(whole.json(), whole.read()).ifPresent(this::keep);
        }
        return new Encoded(whole.json(), NO_COPIES);
    }

    private void keep(KnownJson<S> next) {
        lock();
        slot.applied = slot.queried ? known : null;
        slot.decided = next;
        slot.untouched = true;
    }

    /**
     * Call it before the user's code gets the changed state, which shares parts with the kept one.
     */
    void touch() {
        if (slot != null) slot.untouched = false;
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
