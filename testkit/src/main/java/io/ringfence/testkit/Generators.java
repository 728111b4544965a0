package io.ringfence.testkit;

import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The generators of commands and queries.
 *
 * @param usesState whether the commands depend on the state that they are generated for
 */
record Generators<C>(
        BiFunction<Object, RandomGenerator, C> commands,
        boolean usesState,
        Optional<Function<RandomGenerator, C>> queries) {
    Generators(
            Function<RandomGenerator, C> commands, Optional<Function<RandomGenerator, C>> queries) {
        this((state, random) -> commands.apply(random), false, queries);
    }

    /** Generates a command. The same state, seed and number always give an equal command. */
    C command(Object state, long seed, long number) {
        return commands.apply(state, random(seed, number));
    }

    Optional<C> query(long seed, long number) {
        return queries.map(each -> each.apply(random(seed, -number)));
    }

    /** The same generators, which also report what they generate. */
    Generators<C> reportingTo(Coverage coverage) {
        return new Generators<>(
                commands.andThen(coverage::command),
                usesState,
                queries.map(each -> each.andThen(coverage::command)));
    }

    private static RandomGenerator random(long seed, long number) {
        return new SplittableRandom(new SplittableRandom(seed).nextLong() + number);
    }
}
