package io.ringfence.multijvm.harness.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Wing and Gong's depth-first search for a linearization. Each step takes an operation that no
 * remaining one precedes in real time. With Lowe's memoization, it backtracks on reaching the same
 * set of operations and the same state again.
 *
 * <p>Open operations are tried last, and need not be taken at all. Of several interchangeable ones,
 * only the first is tried.
 */
final class Search<S> {
    private static final int TOLD = 6;

    /**
     * @param operation an index into the ordered operations, followed by the open ones
     */
    private record Move<S>(int operation, S state) {}

    private record Step<S>(Move<S> by, Iterator<Move<S>> untried) {}

    /** A search state: all operations before {@code first} are taken, and those in {@code more}. */
    private record Place<S>(int first, BitSet more, S state) {}

    private final Model<S> model;
    private final Limit limit;
    private final List<Operation> ordered;
    private final List<Operation> open;
    private final BitSet orderedTaken = new BitSet();
    private final BitSet openTaken = new BitSet();

    /** For each search state, the sets of open operations that were still available there. */
    private final Map<Place<S>, List<BitSet>> seen = new HashMap<>();

    private final Deque<Step<S>> path = new ArrayDeque<>();
    private int places;
    private int taken;
    private int takenMost = -1;
    private Verdict.Violation farthest;

    Search(Model<S> model, List<Operation> operations, Limit limit) {
        this.model = model;
        this.limit = limit;
        Comparator<Operation> byInvocation = Comparator.comparingLong(Operation::invokedNanos);
        this.ordered = operations.stream().filter(o -> !o.isOpen()).sorted(byInvocation).toList();
        this.open =
                operations.stream()
                        .filter(o -> o.isOpen() && !o.call().changesNothing())
                        .sorted(byInvocation)
                        .toList();
    }

    /** A violation names the longest order found, but no offending operation yet. */
    Verdict run() {
        arrive(new Move<>(-1, model.empty()));
        while (!path.isEmpty()) {
            if (taken == ordered.size()) return new Verdict.Linearizable();
            if (limit.isReached(places)) return new Verdict.Undecided(limit.toString());
            Step<S> last = path.peek();
            if (last.untried().hasNext()) take(last.untried().next());
            else turnBack();
        }
        return farthest;
    }

    private void take(Move<S> move) {
        mark(move, true);
        if (isNew(move.state())) arrive(move);
        else mark(move, false);
    }

    /** An earlier visit with the same open operations available, or more, subsumes this one. */
    private boolean isNew(S state) {
        int first = orderedTaken.nextClearBit(0);
        BitSet more = orderedTaken.get(first, Math.max(first, orderedTaken.length()));
        BitSet usable = usable(state);
        List<BitSet> before =
                seen.computeIfAbsent(new Place<>(first, more, state), p -> new ArrayList<>(1));
        if (before.stream().anyMatch(b -> isIn(usable, b))) return false;
        before.add(usable);
        places++;
        return true;
    }

    private BitSet usable(S state) {
        BitSet usable = new BitSet();
        for (int i = openTaken.nextClearBit(0);
                i < open.size();
                i = openTaken.nextClearBit(i + 1)) {
            if (!model.isSpent(state, open.get(i))) usable.set(i);
        }
        return usable;
    }

    private static boolean isIn(BitSet part, BitSet whole) {
        BitSet rest = (BitSet) part.clone();
        rest.andNot(whole);
        return rest.isEmpty();
    }

    private void arrive(Move<S> move) {
        path.push(new Step<>(move, moves(move.state()).iterator()));
    }

    private void turnBack() {
        if (taken > takenMost) remember();
        Step<S> last = path.pop();
        if (!path.isEmpty()) mark(last.by(), false);
    }

    private void mark(Move<S> move, boolean now) {
        boolean isOpen = move.operation() >= ordered.size();
        if (isOpen) openTaken.set(move.operation() - ordered.size(), now);
        else orderedTaken.set(move.operation(), now);
        if (!isOpen) taken += now ? 1 : -1;
    }

    private List<Move<S>> moves(S state) {
        List<Move<S>> moves = new ArrayList<>();
        List<Integer> next = next();
        for (int i : next) {
            List<S> after = model.after(state, ordered.get(i));
            // A valid operation that changes nothing can be taken now without losing any order.
            if (after.equals(List.of(state))) return List.of(new Move<>(i, state));
            after.forEach(s -> moves.add(new Move<>(i, s)));
        }
        Set<Object> tried = new HashSet<>();
        for (int i = openTaken.nextClearBit(0);
                i < open.size();
                i = openTaken.nextClearBit(i + 1)) {
            Operation o = open.get(i);
            if (isPreceded(o, next) || !tried.add(model.likeness(o))) continue;
            int number = ordered.size() + i;
            model.after(state, o).forEach(s -> moves.add(new Move<>(number, s)));
        }
        return moves;
    }

    /** The remaining ordered operations that no other one precedes, by return time. */
    private List<Integer> next() {
        List<Integer> next = new ArrayList<>();
        long firstReturn = Operation.NEVER;
        int i = orderedTaken.nextClearBit(0);
        while (i < ordered.size() && ordered.get(i).invokedNanos() <= firstReturn) {
            next.add(i);
            firstReturn = Math.min(firstReturn, ordered.get(i).returnedNanos());
            i = orderedTaken.nextClearBit(i + 1);
        }
        next.sort(Comparator.comparingLong(o -> ordered.get(o).returnedNanos()));
        return next;
    }

    private boolean isPreceded(Operation operation, List<Integer> next) {
        return !next.isEmpty()
                && ordered.get(next.get(0)).returnedNanos() < operation.invokedNanos();
    }

    private void remember() {
        takenMost = taken;
        List<Operation> before = new ArrayList<>();
        for (Step<S> step : path) {
            if (before.size() < TOLD && step.by().operation() >= 0) before.add(0, taken(step));
        }
        List<Operation> stuck = next().stream().map(ordered::get).toList();
        String state = String.valueOf(path.peek().by().state());
        farthest = new Verdict.Violation(stuck.get(0), before, state, stuck);
    }

    private Operation taken(Step<S> step) {
        int number = step.by().operation();
        return number < ordered.size() ? ordered.get(number) : open.get(number - ordered.size());
    }
}
