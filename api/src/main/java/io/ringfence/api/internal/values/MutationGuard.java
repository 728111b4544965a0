package io.ringfence.api.internal.values;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Notices when a state machine changes its state in place, undoes the change, and rejects the call
 * (ADR 0066). A sampling guard checks the first calls for each class of input, and then ever fewer
 * the more a check costs. Once a class has failed, it rejects that class without a call.
 * Thread-safe, because a lost count only moves a sample.
 */
public final class MutationGuard {
    /** For each class, in objects. A check costs at least {@link #COST_MIN}. */
    private static final long FIRST_CHECKS_COST = 100_000;

    private static final long COST_MIN = 500;

    /** An object takes some 50 ns, so the samples add about 12 ns to each call. */
    private static final long CALLS_PER_OBJECT = 4;

    /** The state was changed in place. */
    public static final class Mutation extends IllegalStateException {
        private Mutation(String message) {
            super(message);
        }
    }

    private static final class Samples {
        private long spent;
        private long callsToSkip;
        private volatile String failure;
    }

    private final boolean sampling;
    private final boolean intoClasses;
    private final Map<String, Map<Class<?>, Samples>> byMethod = new ConcurrentHashMap<>();

    /**
     * @param intoClasses whether the fields of classes other than records are known to be state,
     *     and not caches
     */
    public MutationGuard(boolean sampling, boolean intoClasses) {
        this.sampling = sampling;
        this.intoClasses = intoClasses;
    }

    /**
     * @param method the name of the method that {@code call} calls
     * @throws Mutation in place of the call's result or exception
     */
    public <T> T call(String method, Object state, Object input, Supplier<T> call) {
        Samples samples = sampling ? samples(method, input) : new Samples();
        if (samples.failure != null) throw new Mutation(samples.failure);
        if (samples.callsToSkip-- > 0) return call.get();
        MutableParts parts = new MutableParts(state, input, intoClasses);
        long cost = Math.max(COST_MIN, parts.cost());
        samples.spent += cost;
        samples.callsToSkip = samples.spent < FIRST_CHECKS_COST ? 0 : cost * CALLS_PER_OBJECT;
        T result;
        try {
            result = call.get();
        } catch (Throwable e) {
            requireUnchanged(parts, samples, method, input);
            throw e;
        }
        requireUnchanged(parts, samples, method, input);
        return result;
    }

    private Samples samples(String method, Object input) {
        return byMethod.computeIfAbsent(method, any -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        input == null ? Void.class : input.getClass(), any -> new Samples());
    }

    private static void requireUnchanged(
            MutableParts parts, Samples samples, String method, Object input) {
        Optional<String> changed = parts.undoChanges();
        if (changed.isEmpty()) return;
        samples.failure =
                ("state machine error: %s changed %s in place, for %s. Return a new state "
                                + "instead, for example with a TreePMap of PCollections")
                        .formatted(
                                method,
                                changed.get(),
                                input == null ? "null" : ValueText.typeOf(input));
        throw new Mutation(samples.failure);
    }
}
