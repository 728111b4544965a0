package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader records the marks of a rewrite. */
class LeaderMarksTest {
    private static final String CART =
            "@ record\n state state\nstate choice\n cart int\n cart@2 long\n";
    private static final Program RELEASE = release(Feature.KIND_MARKS.format(), CART);

    private LeaderFixture leader = started(RELEASE);

    private static Program release(int format, String shape) {
        return new Program(false, 1, format, new TypeShape(shape), false);
    }

    private static LeaderFixture started(Program all) {
        return committed(
                LeaderFixture.fencing("")
                        .opened(asVoter(R1), "0/0", all)
                        .opened(asVoter(R2), "0/0", all)
                        .opened(asVoter(R3), "0/0", all));
    }

    private static LeaderFixture committed(LeaderFixture leader) {
        long last = leader.lastIndex();
        return leader.acknowledged(R1, last).acknowledged(R2, last);
    }

    /** Returns the rejection of the last change. */
    private Optional<Rejection> mark(String changes) {
        for (String each : changes.split("; ", -1)) {
            committed(leader).on(new Local.MarkKind(1, KindMarks.Change.parse(each)));
        }
        return leader.actions(LeaderAction.Reject.class).stream()
                .map(LeaderAction.Reject::rejection)
                .findFirst();
    }

    private TypeShape active() {
        return leader.replication().log().shape();
    }

    private KindMarks marks() {
        return KindMarks.of(active());
    }

    @ParameterizedTest
    @CsvSource({
        "FLOOR cart 2, 2, 1, false, false",
        "FLOOR cart 2; REWRITTEN cart 2; FLOOR cart 1, 2, 2, false, false",
        "CLOSED cart 7, 1, 1, true, false",
        "CLOSED cart 7; REOPENED cart 7, 1, 1, false, false",
        "CLOSED cart 7; CLOSED cart 8; REOPENED cart 7, 1, 1, true, false",
        "CLOSED cart 7; REMOVED cart 7; CLOSED cart 8; REOPENED cart 8, 1, 1, true, true",
        "CLOSED cart 7; REMOVED cart 7; REOPENED cart 0, 1, 1, false, false"
    })
    void theLogRecordsEachStep(
            String changes, int floor, int rewritten, boolean closed, boolean removed) {
        assertThat(mark(changes)).isEmpty();

        assertThat(marks().floor("cart")).isEqualTo(floor);
        assertThat(marks().rewritten("cart")).isEqualTo(rewritten);
        assertThat(marks().isClosed("cart")).isEqualTo(closed);
        assertThat(marks().isRemoved("cart")).isEqualTo(removed);
    }

    @ParameterizedTest
    @CsvSource({
        "FLOOR cart 3, lacks revision 3",
        "CLOSED coupon 7, has no kind coupon",
        "REWRITTEN cart 2, may still be written",
        "REMOVED cart 7, another command",
        "CLOSED cart 7; REOPENED cart 0; CLOSED cart 8; REMOVED cart 7, another command"
    })
    void aStepWhoseCheckMayBeOutdatedIsRejected(String changes, String why) {
        assertThat(mark(changes).orElseThrow().reason()).contains(why);
    }

    @Test
    void aRepeatedStepIsDoneOnlyOnceTheFirstIsCommitted() {
        mark("FLOOR cart 2");
        long last = leader.lastIndex();

        leader.on(new Local.MarkKind(2, KindMarks.Change.parse("FLOOR cart 2")));

        assertThat(leader.actions(LeaderAction.Reject.class))
                .singleElement()
                .extracting(LeaderAction.Reject::rejection)
                .isInstanceOf(Rejection.Overloaded.class);
        assertThat(leader.lastIndex()).isEqualTo(last);
    }

    @Test
    void anEarlierDataFormatTakesNoMark() {
        leader = started(release(Feature.OLDEST_FORMAT, CART));

        assertThat(mark("FLOOR cart 2").orElseThrow().reason()).contains("data format 6");
    }

    @Test
    void duringARolloutOnlyAKindThatIsNotRemovedYetCanBeReopened() {
        mark("CLOSED cart 7");
        leader.restarted(release(RELEASE.format(), CART + " order int\n"), R3);

        assertThat(mark("REMOVED cart 7").orElseThrow().reason()).contains("the active release");
        assertThat(mark("REOPENED cart 7")).isEmpty();
        assertThat(marks()).isEqualTo(KindMarks.NONE);
    }

    @Test
    void aRestoreTakesOnlyTheMarksOfAllPartitions() {
        mark("FLOOR cart 2");
        TypeShape behind = active();
        mark("REWRITTEN cart 2");

        assertThat(KindMarks.common(List.of(active(), behind))).isEqualTo(KindMarks.of(behind));
    }
}
