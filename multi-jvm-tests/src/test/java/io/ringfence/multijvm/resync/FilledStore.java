package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Node;
import java.util.Optional;

/** A group of numbered keys that {@link FullHeapIT} fills, through the node of r1. */
interface FilledStore {
    void start(Node node);

    /** Called once, while the group is empty. */
    default void begin() {}

    /** Writes those keys. Returns the reason if the group is full, and fails on other outcomes. */
    Optional<String> put(int firstKey, int count, int bytes);

    void assertHas(int firstKey, int count, int bytes);

    /** Fails unless each deletion is done. */
    void delete(int firstKey, int count);

    /** Renews what {@link #begin} has acquired, if anything. */
    default void renew() {}
}
