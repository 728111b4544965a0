package io.ringfence.multijvm.harness.history;

import io.ringfence.multijvm.harness.history.Verdict.Violation;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** Checks whether the history of one key is linearizable. */
public final class Checker {
    private final Supplier<Limit> limit;

    private Checker(Supplier<Limit> limit) {
        this.limit = limit;
    }

    public static Checker create() {
        return new Checker(Limit::fromNow);
    }

    /**
     * @param placesMax the number of search states after which it gives up
     */
    static Checker within(int placesMax) {
        return new Checker(() -> Limit.fromNow(placesMax));
    }

    /**
     * @param operations all operations on one key, except the rejected ones
     */
    public Verdict check(List<Operation> operations) {
        Verdict verdict = search(operations);
        return verdict instanceof Violation v ? shortest(operations, v) : verdict;
    }

    /** A violation in a prefix persists, so bisection finds the shortest failing prefix. */
    private Violation shortest(List<Operation> operations, Violation whole) {
        List<Operation> returned =
                operations.stream()
                        .filter(o -> !o.isOpen())
                        .sorted(Comparator.comparingLong(Operation::returnedNanos))
                        .toList();
        Violation shortest = whole;
        int right = -1;
        int wrong = returned.size() - 1;
        while (wrong - right > 1) {
            int middle = (right + wrong) >>> 1;
            Verdict verdict = search(asOf(operations, returned.get(middle).returnedNanos()));
            if (verdict instanceof Violation v) {
                shortest = v;
                wrong = middle;
            } else {
                right = middle;
            }
        }
        return shortest.blaming(returned.get(wrong));
    }

    private static List<Operation> asOf(List<Operation> operations, long nanos) {
        return operations.stream()
                .filter(o -> o.invokedNanos() <= nanos)
                .map(o -> o.asOf(nanos))
                .toList();
    }

    /** The same kind of verdict as {@link #check}, but a violation is not narrowed down. */
    Verdict search(List<Operation> operations) {
        boolean counter = operations.stream().anyMatch(o -> o.call().isOfCounter());
        return counter
                ? new Search<>(new Counter(), operations, limit.get()).run()
                : new Search<>(Register.of(operations), operations, limit.get()).run();
    }
}
