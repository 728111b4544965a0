package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.search.Scenario.Move;
import io.ringfence.protocol.internal.values.Invariants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Visits every state of a scenario, breadth first, so the first violation has a shortest trace.
 *
 * <p>A state is skipped if a visited one covers it: the processes and the facts are equal, and the
 * visited state has at least the same messages in flight and the same moves left. No message has to
 * be delivered and no move has to be made, so all that follows the one also follows the other.
 */
final class Search {
    /**
     * The outcome of a search.
     *
     * @param violation the broken property, and the steps from the start state that lead to it
     */
    record Result(long states, int depth, Optional<String> violation) {}

    private static final int PROGRESS_STATES = 500_000;

    // What is left of the bounds is one number, with four bits for each. The highest of the four
    // is always clear, so that one subtraction compares all of them.
    private static final int BITS = 4;
    private static final long HIGH_BITS = 0x8888_8888_8888_8888L;
    private static final int COUNT_MAX = 7;
    private static final int LATE = 0;
    private static final int DUPLICATE = 1;
    private static final int FIRST_ALLOWANCE = 2;

    private static final class Core {
        final int[] numbers;

        /** The states with this core that were not covered, linked by {@link State#sibling}. */
        State newest;

        Core(int[] numbers) {
            this.numbers = numbers;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Core that && Arrays.equals(numbers, that.numbers);
        }

        @Override
        public int hashCode() {
            int hash = 0;
            for (int number : numbers) hash = 1_000_003 * hash + number;
            return hash;
        }
    }

    private static final class State {
        Core core;
        int[] network;
        long signature;
        long left;
        State parent;
        Move move;
        State sibling;

        boolean covers(State other) {
            if ((other.signature & ~signature) != 0) return false;
            if ((((left | HIGH_BITS) - other.left) & HIGH_BITS) != HIGH_BITS) return false;
            for (int packet : other.network) {
                if (Arrays.binarySearch(network, packet) < 0) return false;
            }
            return true;
        }
    }

    private final Scenario scenario;
    private final Steps steps;
    private final Map<Core, Core> cores = new HashMap<>();
    private List<State> frontier = new ArrayList<>();
    private long diskMoves;
    private long states;
    private int depth;
    private State from;
    private Move trying;

    private Search(Scenario scenario, SafetyRules rules) {
        this.scenario = scenario;
        this.steps = new Steps(scenario, rules);
    }

    static Result run(Scenario scenario, SafetyRules rules) {
        Search search = new Search(scenario, rules);
        try {
            search.explore();
            return new Result(search.states, search.depth, Optional.empty());
        } catch (Broken | Invariants.Violation e) {
            return new Result(search.states, search.depth, Optional.of(search.trace(e)));
        }
    }

    private void explore() {
        World start = World.empty(steps);
        scenario.start.accept(start);
        long left = scenario.lateResponses * one(LATE) + scenario.duplicates * one(DUPLICATE);
        for (int i = 0; i < scenario.allowances.size(); i++) {
            Scenario.Allowance allowance = scenario.allowances.get(i);
            left += allowance.times() * one(FIRST_ALLOWANCE + i);
            if (allowance.moves().stream().anyMatch(Move::changesDisk)) {
                diskMoves += COUNT_MAX * one(FIRST_ALLOWANCE + i);
            }
        }
        visit(start, left);
        while (!frontier.isEmpty()) {
            List<State> level = frontier;
            frontier = new ArrayList<>();
            depth++;
            level.forEach(this::expand);
        }
    }

    private static long one(int bound) {
        return 1L << (BITS * bound);
    }

    private static boolean hasLeft(State state, int bound) {
        return ((state.left >>> (BITS * bound)) & COUNT_MAX) > 0;
    }

    private void expand(State state) {
        from = state;
        for (int packet : state.network) {
            boolean mayBeLate = hasLeft(state, LATE) && !steps.packets.get(packet).isResponse();
            boolean mayStay = hasLeft(state, DUPLICATE);
            make(delivery(packet, false, false), 0);
            if (mayBeLate) make(delivery(packet, false, true), one(LATE));
            if (mayStay) make(delivery(packet, true, false), one(DUPLICATE));
            if (mayBeLate && mayStay) {
                make(delivery(packet, true, true), one(LATE) + one(DUPLICATE));
            }
        }
        for (int i = 0; i < scenario.allowances.size(); i++) {
            if (!hasLeft(state, FIRST_ALLOWANCE + i)) continue;
            for (Move move : scenario.allowances.get(i).moves()) {
                make(move, one(FIRST_ALLOWANCE + i));
            }
        }
    }

    private static Move delivery(int packet, boolean copy, boolean late) {
        String arrives = copy ? "a copy of a message arrives" : "a message arrives";
        String text = late ? arrives + ", and its response is delayed" : arrives;
        return new Move(text, world -> world.deliver(packet, copy, late));
    }

    private void make(Move move, long cost) {
        trying = move;
        World world = new World(steps, from.core.numbers, from.network);
        apply(move, world);
        visit(world, from.left - cost);
    }

    private void apply(Move move, World world) {
        move.effect().accept(world);
        if (!scenario.localLags) world.deliverLocal();
    }

    private void visit(World world, long left) {
        State state = new State();
        state.core = cores.computeIfAbsent(new Core(world.core()), same -> same);
        state.network = world.network((left & diskMoves) != 0);
        for (int packet : state.network) state.signature |= 1L << (packet % Long.SIZE);
        state.left = left;
        for (State seen = state.core.newest; seen != null; seen = seen.sibling) {
            if (seen.covers(state)) return;
        }
        if (scenario.heals && state.core.newest == null) {
            Healing.check(new World(steps, state.core.numbers, state.network));
        }
        state.parent = from;
        state.move = trying;
        state.sibling = state.core.newest;
        state.core.newest = state;
        frontier.add(state);
        if (++states % PROGRESS_STATES == 0) {
            System.out.printf(Locale.ROOT, "%s: %,d states, depth %d%n", scenario, states, depth);
        }
    }

    /** Repeats the moves that led to the violation, and describes them. */
    private String trace(RuntimeException violation) {
        List<String> lines = new ArrayList<>(List.of(violation.getMessage()));
        if (from == null) return lines.get(0) + "\nin the start state of: " + scenario;
        Deque<Move> moves = new ArrayDeque<>(List.of(trying));
        State first = from;
        for (; first.parent != null; first = first.parent) moves.addFirst(first.move);
        World world = new World(steps, first.core.numbers, first.network);
        lines.add("from the start state of: " + scenario);
        for (ReplicaId id : World.REPLICAS) {
            lines.add("  " + world.node(id));
            if (world.hasLeader(id)) lines.add("  " + LeaderLines.leader(world.leader(id)));
        }
        world.trace(line -> lines.add("  " + line));
        try {
            int number = 0;
            for (Move move : moves) {
                number++;
                lines.add(number + ". " + move.text());
                apply(move, world);
            }
            lines.add("then the faults stop");
            Healing.check(world);
        } catch (Broken | Invariants.Violation again) {
            lines.add("VIOLATION " + again.getMessage());
        }
        return String.join("\n", lines);
    }
}
