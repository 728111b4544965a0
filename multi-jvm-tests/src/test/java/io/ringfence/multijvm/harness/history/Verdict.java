package io.ringfence.multijvm.harness.history;

import java.util.List;
import java.util.stream.Collectors;

/** Whether what was told of one key can be. */
public sealed interface Verdict {
    /** There is an order that explains it. */
    record Linearizable() implements Verdict {}

    /**
     * There is none, not even up to the offending operation's return.
     *
     * @param offending the first whose answer, when it came, could no longer be explained
     * @param before the last of the longest order that was found
     * @param state in which these leave the object
     * @param stuck those of which one must come next, and none can
     */
    record Violation(
            Operation offending, List<Operation> before, String state, List<Operation> stuck)
            implements Verdict {
        Violation blaming(Operation other) {
            return new Violation(other, before, state, stuck);
        }

        @Override
        public String toString() {
            return String.join(
                    "\n",
                    "no order explains the answer of",
                    offending.toString(),
                    "The longest one ends",
                    lines(before),
                    "which leaves " + state + ", and none of these can come next:",
                    lines(stuck));
        }

        private static String lines(List<Operation> operations) {
            return operations.stream().map(Operation::toString).collect(Collectors.joining("\n"));
        }
    }

    /** The search was given up: nothing is known, which is no pass. */
    record Undecided(String reason) implements Verdict {}
}
