package io.ringfence.api;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Describe;

/**
 * A watch cannot continue, mostly because it fell behind the changes that are kept ({@code
 * ChangesGone}). No change is left out silently. To continue, read the state, and watch from the
 * following entry.
 */
public final class WatchEnded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Rejection rejection;

    public WatchEnded(Rejection rejection) {
        super("the watch ended: " + Describe.rejection(rejection));
        this.rejection = rejection;
    }

    public Rejection rejection() {
        return rejection;
    }
}
