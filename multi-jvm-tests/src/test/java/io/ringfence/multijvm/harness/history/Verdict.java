package io.ringfence.multijvm.harness.history;

import java.util.List;
import java.util.stream.Collectors;

/** Whether the history of one key is linearizable. */
public sealed interface Verdict {
    record Linearizable() implements Verdict {}

    /**
     * No linearization exists, not even up to the offending operation's return.
     *
     * @param offending the first operation whose response could not be explained
     * @param before the last operations of the longest order that was found
     * @param state the object's state after that order
     * @param stuck the operations of which one must come next, but none can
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

    /** The search hit its limit, which does not count as a pass. */
    record Undecided(String reason) implements Verdict {}
}
