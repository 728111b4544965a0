package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Node;
import java.util.Optional;

/** A group of numbered keys that {@link FullHeapIT} fills, through the node of r1. */
interface FilledStore {
    void start(Node node);

    /** Called once, while the group is empty. */
    default void begin() {}

    /** The first rejection among some writes; {@code full} is false if the group is only busy. */
    record Refusal(boolean full, String reason) {}

    /** Writes those keys. Fails on an outcome that is neither done nor overloaded. */
    Optional<Refusal> put(int firstKey, int count, int bytes);

    void assertHas(int firstKey, int count, int bytes);

    /** Fails unless each deletion is done. */
    void delete(int firstKey, int count);

    /** Renews what {@link #begin} has acquired, if anything. */
    default void renew() {}
}
