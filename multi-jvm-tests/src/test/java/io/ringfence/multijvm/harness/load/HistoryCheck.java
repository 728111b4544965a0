package io.ringfence.multijvm.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Checker;
import io.ringfence.multijvm.harness.history.Forgery;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Operation;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.history.Verdict;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/**
 * Asserts that a recorded history is linearizable, and that the checker would detect a violation.
 */
public final class HistoryCheck {
    private static final int OPERATIONS_MIN = 1_000;
    private static final int OPERATIONS_OF_A_SHORT_ONE_MIN = 100;
    private static final Path WRONG = Path.of("target", "histories");

    private HistoryCheck() {}

    /**
     * @param testName the name of the test
     */
    public static void of(History history, String testName) {
        assertCoversAllResults(history);
        isLinearizable(history, testName);
        assertDetectsForgery(history);
    }

    /** Checks a history that may be too short to contain every kind of result. */
    public static void ofShort(History history, String testName) {
        assertThat(history.operations()).hasSizeGreaterThan(OPERATIONS_OF_A_SHORT_ONE_MIN);
        assertThat(history.count(o -> o.result() instanceof Result.Found)).isPositive();
        assertThat(history.count(o -> o.result() instanceof Result.Stored)).isPositive();
        isLinearizable(history, testName);
    }

    private static void isLinearizable(History history, String testName) {
        long began = System.nanoTime();
        history.verify(Checker.create(), WRONG.resolve(testName + ".txt"));
        Report.line("%s judged in %d ms", testName, millisSince(began));
    }

    /** Asserts that the history contains every kind of result, including unknown ones. */
    private static void assertCoversAllResults(History history) {
        assertThat(history.operations()).hasSizeGreaterThan(OPERATIONS_MIN);
        for (Class<?> kind : Result.class.getPermittedSubclasses()) {
            assertThat(history.count(o -> kind.isInstance(o.result())))
                    .as(kind.getSimpleName())
                    .isPositive();
        }
    }

    /** Asserts that the history fails the check once a response is forged. */
    private static void assertDetectsForgery(History history) {
        List<Operation> busiest =
                history.byKey().values().stream()
                        .filter(ofKey -> ofKey.stream().anyMatch(HistoryCheck::isOfDifferentValues))
                        .max(Comparator.comparingInt(List::size))
                        .orElseThrow();
        for (Forgery forgery : List.of(Forgery.STALE_READ, Forgery.LOST_UPDATE)) {
            long began = System.nanoTime();
            List<Operation> forged = forgery.of(busiest).orElseThrow();
            assertThat(Checker.create().check(forged))
                    .as("%s in %d operations", forgery, forged.size())
                    .isInstanceOf(Verdict.Violation.class);
            Report.line(
                    "%s among %d operations of one key found in %d ms",
                    forgery, forged.size(), millisSince(began));
        }
    }

    /** Counter keys are never deleted, and only they repeat values. */
    private static boolean isOfDifferentValues(Operation operation) {
        return operation.call() instanceof Call.Delete;
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }
}
