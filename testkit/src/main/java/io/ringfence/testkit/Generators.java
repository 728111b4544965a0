package io.ringfence.testkit;

import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The generators of commands and queries. */
record Generators<C>(
        Function<RandomGenerator, C> commands, Optional<Function<RandomGenerator, C>> queries) {
    /** Generates a command. The same seed and number always give an equal command. */
    C command(long seed, long number) {
        return commands.apply(random(seed, number));
    }

    Optional<C> query(long seed, long number) {
        return queries.map(each -> each.apply(random(seed, -number)));
    }

    private static RandomGenerator random(long seed, long number) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + number);
    }
}
