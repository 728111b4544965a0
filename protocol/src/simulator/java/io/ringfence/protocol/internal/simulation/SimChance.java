package io.ringfence.protocol.internal.simulation;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The randomness of one run. Each name has a stream of its own, so features are independent of one
 * another, and a new feature does not change which of the others a seed has.
 */
final class SimChance {
    private final long seed;
    private final Map<String, Boolean> features = new TreeMap<>();

    SimChance(long seed) {
        this.seed = seed;
    }

    /** Decides on a feature in place of the seed. Call it before the run is created. */
    SimChance with(String feature, boolean on) {
        features.put(feature, on);
        return this;
    }

    /**
     * For another group of the same run: the features that were drawn so far, and other streams.
     */
    SimChance forGroup(String group) {
        SimChance other = new SimChance(of(group).nextLong());
        other.features.putAll(features);
        return other;
    }

    /** A new stream, which depends only on the seed and the name. */
    SplittableRandom of(String name) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode())
                .split();
    }

    /** Whether the run has a feature that this percentage of all runs has. */
    boolean has(String feature, int percent) {
        return features.computeIfAbsent(feature, f -> of("has " + f).nextInt(100) < percent);
    }

    /** The features that were drawn so far, and whether the run has them. */
    Map<String, Boolean> features() {
        return features;
    }

    @Override
    public String toString() {
        return features.keySet().stream().filter(features::get).toList().toString();
    }
}
