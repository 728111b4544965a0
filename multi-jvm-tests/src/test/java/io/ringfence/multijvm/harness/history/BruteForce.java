package io.ringfence.multijvm.harness.history;

import java.util.ArrayList;
import java.util.List;

/** Tries every order of a short register history, and every version for its open operations. */
final class BruteForce {
    private static final long VERSION_MAX = 24;

    private record State(String value, long latest) {
        long version() {
            return value == null ? Guard.ABSENT : latest;
        }
    }

    private BruteForce() {}

    static boolean explains(List<Operation> operations) {
        return explains(operations, new State(null, Guard.ABSENT));
    }

    private static boolean explains(List<Operation> left, State state) {
        if (left.stream().allMatch(Operation::isOpen)) return true;
        return left.stream()
                .filter(o -> left.stream().noneMatch(p -> p.returnedNanos() < o.invokedNanos()))
                .anyMatch(
                        o -> after(state, o).stream().anyMatch(s -> explains(without(left, o), s)));
    }

    @SuppressWarnings("ReferenceEquality") // two operations may be equal
    private static List<Operation> without(List<Operation> left, Operation one) {
        return left.stream().filter(o -> o != one).toList();
    }

    /** The possible states after the operation; none if its result is impossible. */
    private static List<State> after(State state, Operation o) {
        List<State> all = new ArrayList<>();
        boolean holds = guard(o.call()).holds(state.version());
        Result right = new Result.Refused(state.version());
        if (o.call() instanceof Call.Get) {
            right = new Result.Missing();
            if (state.value() != null) right = new Result.Found(state.value(), state.latest());
        } else if (holds && o.call() instanceof Call.Put put) {
            for (long v = state.latest() + 1; v <= VERSION_MAX; v++) {
                if (fits(o, new Result.Stored(v))) all.add(new State(put.value(), v));
            }
            return all;
        } else if (holds) {
            right = new Result.Missing();
            if (state.value() != null) right = new Result.Deleted(state.latest());
        }
        boolean gone = right instanceof Result.Deleted;
        if (fits(o, right)) all.add(gone ? new State(null, state.latest()) : state);
        return all;
    }

    private static boolean fits(Operation o, Result right) {
        return o.isOpen() || o.result().equals(right);
    }

    private static Guard guard(Call call) {
        if (call instanceof Call.Put put) return put.guard();
        return call instanceof Call.Delete delete ? delete.guard() : Guard.none();
    }
}
