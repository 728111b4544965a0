package io.ringfence.multijvm.harness.history;

import static io.ringfence.multijvm.harness.history.Scene.add;
import static io.ringfence.multijvm.harness.history.Scene.at;
import static io.ringfence.multijvm.harness.history.Scene.get;
import static io.ringfence.multijvm.harness.history.Scene.missing;
import static io.ringfence.multijvm.harness.history.Scene.open;
import static io.ringfence.multijvm.harness.history.Scene.put;
import static io.ringfence.multijvm.harness.history.Scene.putIf;
import static io.ringfence.multijvm.harness.history.Scene.read;
import static io.ringfence.multijvm.harness.history.Scene.verdict;
import static io.ringfence.multijvm.harness.history.Scene.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.history.Call.Add;
import io.ringfence.multijvm.harness.history.Call.Delete;
import io.ringfence.multijvm.harness.history.Call.Put;
import io.ringfence.multijvm.harness.history.Result.Deleted;
import io.ringfence.multijvm.harness.history.Result.Missing;
import io.ringfence.multijvm.harness.history.Result.Refused;
import io.ringfence.multijvm.harness.history.Result.Stored;
import io.ringfence.multijvm.harness.history.Verdict.Violation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The checker accepts linearizable histories, and finds each kind of anomaly. */
@DisplayName("C5 the checker of histories")
class CheckerTest {
    private static final Call DELETE = new Delete(Guard.none());
    private static final Call ADD = new Add(1);

    private static void passes(Operation... operations) {
        assertThat(verdict(operations)).isEqualTo(new Verdict.Linearizable());
    }

    /** Also asserts that the checker blames the first impossible response. */
    private static void isRefused(Operation offending, Operation... operations) {
        assertThat(verdict(operations))
                .isInstanceOfSatisfying(
                        Violation.class, v -> assertThat(v.offending()).isEqualTo(offending));
    }

    @Nested
    class LetsPass {
        @Test
        void anEmptyHistory() {
            passes();
        }

        @Test
        void aSequentialHistory() {
            passes(
                    missing(0, 1),
                    put(2, 3, "x", 5),
                    get(4, 5, "x", 5),
                    putIf(6, 7, "y", 5, new Stored(8)),
                    putIf(8, 9, "z", 5, new Refused(8)),
                    at(10, 11, DELETE, new Deleted(8)),
                    at(12, 13, DELETE, new Missing()),
                    putIf(14, 15, "z", 8, new Refused(Guard.ABSENT)),
                    at(16, 17, new Put("w", Guard.absent()), new Stored(12)),
                    get(18, 19, "w", 12));
        }

        @Test
        void readersThatOverlapAWriteAndSeeItOrNot() {
            passes(
                    put(0, 1, "x", 1),
                    put(2, 20, "y", 2),
                    get(3, 9, "x", 1),
                    get(4, 8, "y", 2),
                    get(10, 11, "y", 2));
        }

        @Test
        void writesThatReturnInTheOtherOrder() {
            passes(put(0, 9, "x", 2), put(1, 5, "y", 1), get(10, 11, "x", 2));
        }

        @Test
        void anOpenPutThatTookEffectLate() {
            passes(
                    open(0, write("x")),
                    missing(1, 2),
                    put(3, 4, "y", 3),
                    get(5, 6, "y", 3),
                    get(7, 8, "x", 4));
        }

        @Test
        void anOpenPutThatNeverTookEffect() {
            passes(put(0, 1, "y", 3), open(2, write("x")), get(3, 4, "y", 3));
        }

        @Test
        void anOpenPutOfWhichOnlyTheVersionWasSeen() {
            passes(
                    put(0, 1, "x", 3),
                    open(2, write("y")),
                    putIf(3, 4, "z", 3, new Refused(4)),
                    putIf(5, 6, "z", 4, new Stored(7)));
        }

        @Test
        void anOpenDeleteThatTookEffectAndOneThatDidNot() {
            passes(put(0, 1, "x", 3), open(2, DELETE), get(3, 4, "x", 3), missing(5, 6));
            passes(put(0, 1, "x", 3), open(2, DELETE), get(3, 4, "x", 3), get(5, 6, "x", 3));
        }

        @Test
        void anOpenConditionalPutThatWasOvertaken() {
            passes(
                    put(0, 1, "x", 3),
                    open(2, write("y", 3)),
                    putIf(3, 4, "z", 3, new Stored(4)),
                    get(5, 6, "z", 4));
        }

        @Test
        void aCounterWithAnOpenAdditionThatIsSeenLater() {
            passes(add(0, 1, 1), open(2, ADD), read(3, 4, 1), add(5, 6, 2), read(7, 8, 3));
        }
    }

    @Nested
    class Finds {
        @Test
        void aStaleRead() {
            Operation stale = get(4, 5, "x", 1);
            isRefused(stale, put(0, 1, "x", 1), put(2, 3, "y", 2), stale, get(6, 7, "y", 2));
        }

        @Test
        void aReadOlderThanAnotherClientsEarlierRead() {
            Operation back = get(6, 7, "x", 1);
            isRefused(back, put(0, 1, "x", 1), put(2, 20, "y", 2), get(3, 5, "y", 2), back);
        }

        @Test
        void aLostUpdate() {
            Operation second = putIf(3, 5, "z", 1, new Stored(3));
            isRefused(second, put(0, 1, "x", 1), putIf(2, 4, "y", 1, new Stored(2)), second);
        }

        @Test
        void anAcknowledgedWriteThatIsGone() {
            Operation gone = missing(2, 3);
            isRefused(gone, put(0, 1, "x", 1), gone);
        }

        @Test
        void onePutAppliedTwice() {
            Operation again = get(4, 5, "x", 2);
            isRefused(again, put(0, 1, "x", 1), get(2, 3, "x", 1), again);
        }

        @Test
        void anOpenPutAppliedTwice() {
            Operation again = get(7, 8, "x", 4);
            isRefused(
                    again,
                    open(0, write("x")),
                    get(1, 2, "x", 2),
                    put(3, 4, "y", 3),
                    get(5, 6, "y", 3),
                    again);
        }

        @Test
        void aValueThatWasNeverWritten() {
            Operation odd = get(2, 3, "?", 2);
            isRefused(odd, put(0, 1, "x", 1), odd);
        }

        @Test
        void aValueBeforeItWasWritten() {
            Operation early = get(0, 1, "x", 1);
            isRefused(early, early, put(2, 3, "x", 1));
        }

        @Test
        void aRejectedWriteThatWasSeen() {
            Operation seen = get(6, 7, "rejected", 2);
            isRefused(seen, put(0, 1, "x", 1), get(4, 5, "x", 1), seen);
        }

        @Test
        void aConditionalPutDoneAgainstTheWrongVersion() {
            Operation wrong = putIf(4, 5, "z", 1, new Stored(3));
            isRefused(wrong, put(0, 1, "x", 1), put(2, 3, "y", 2), wrong);
        }

        @Test
        void aConditionalPutRefusedAgainstTheRightVersion() {
            Operation wrong = putIf(2, 3, "y", 1, new Refused(1));
            isRefused(wrong, put(0, 1, "x", 1), wrong);
        }

        @Test
        void aPutIfAbsentDoneOverAValue() {
            Operation wrong = at(2, 3, new Put("y", Guard.absent()), new Stored(2));
            isRefused(wrong, put(0, 1, "x", 1), wrong);
        }

        @Test
        void aDeletionThatDidNotLast() {
            Operation back = get(4, 5, "x", 1);
            isRefused(back, put(0, 1, "x", 1), at(2, 3, DELETE, new Deleted(1)), back);
        }

        @Test
        void aVersionThatGoesBack() {
            Operation lower = put(2, 3, "y", 4);
            isRefused(lower, put(0, 1, "x", 5), lower);
        }

        @Test
        void realTimeOrderBrokenBetweenClients() {
            Operation late = put(2, 3, "y", 1);
            isRefused(late, put(0, 1, "x", 2), late, get(4, 5, "x", 2));
        }

        @Test
        void aCounterThatLostAnAddition() {
            Operation wrong = read(4, 5, 1);
            isRefused(wrong, add(0, 1, 1), add(2, 3, 2), wrong);
            Operation same = add(1, 4, 1);
            isRefused(same, add(0, 3, 1), same);
        }

        @Test
        void aCounterThatCountedAnAdditionTwice() {
            Operation wrong = read(2, 3, 2);
            isRefused(wrong, add(0, 1, 1), wrong);
            Operation twice = read(7, 8, 3);
            isRefused(twice, add(0, 1, 1), open(2, ADD), read(3, 4, 2), read(5, 6, 2), twice);
        }
    }

    @Test
    void anAbandonedSearchDoesNotPass() {
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < 20; i++) operations.add(open(0, new Add(1L << i)));
        operations.add(read(1, 2, -1));
        assertThat(Checker.within(1_000).check(operations))
                .isInstanceOfSatisfying(
                        Verdict.Undecided.class,
                        undecided -> assertThat(undecided.reason()).contains("1,000 places"));
    }

    @Test
    void aViolationReportsTheLongestValidOrder() {
        Operation stale = get(4, 5, "x", 1);
        Operation last = put(2, 3, "y", 2);
        assertThat(verdict(put(0, 1, "x", 1), last, stale, put(6, 7, "z", 3)).toString())
                .contains("no order explains", "which leaves 'y' of version 2")
                .contains(last.toString(), stale.toString())
                .doesNotContain("'z'");
    }
}
