package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Releases.A;
import static io.ringfence.protocol.Releases.B;
import static io.ringfence.protocol.Releases.C;
import static io.ringfence.protocol.Releases.manual;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a release becomes active: by itself, for an operator, or in a partition. */
class LeaderActivationTest {
    private static final Program WITHOUT_SHAPES = Program.OLDEST;

    private LeaderFixture leader;

    private void start(LeaderFixture fencing, Program r1, Program r2, Program r3) {
        leader =
                fencing.opened(asVoter(R1), "0/0", r1)
                        .opened(asVoter(R2), "0/0", r2)
                        .opened(asVoter(R3), "0/0", r3);
        commit();
    }

    private void start(Program all) {
        start(LeaderFixture.fencing(""), all, all, all);
    }

    private void startPartition(Program all) {
        start(LeaderFixture.fencing("").on(activated(all)), all, all, all);
    }

    private static Local.GroupRelease activated(Program release) {
        return new Local.GroupRelease(
                release.version(), release.format(), release.shape(), List.of("r4"));
    }

    private void commit() {
        long last = leader.lastIndex();
        leader.acknowledged(R1, last).acknowledged(R2, last).acknowledged(R3, last);
    }

    private Log log() {
        return leader.replication().log();
    }

    private void assertActive(Program release) {
        leader.after(1);
        assertThat(
                        new Program(
                                false,
                                log().version(),
                                log().format(),
                                log().shape(),
                                release.manual()))
                .isEqualTo(release);
    }

    private Rejection rejection() {
        return leader.actions(LeaderAction.Reject.class).get(0).rejection();
    }

    @Test
    void aLateHandshakeOfAnEarlierProcessDoesNotHideTheNewRelease() {
        start(A);
        leader.restarted(B, R1, R2).restarted(A, R3);
        String last = log().lastId().toString();

        leader.opened(asVoter(R3), last, B);
        assertThat(leader.progress(R3).open()).isFalse();
        assertActive(A);

        leader.opened(asVoter(R3), last, B);
        assertActive(B);
    }

    @Test
    void aShapeIsActivatedOnceAllMembersAreConnectedAndAlike() {
        start(A);
        leader.restarted(B, R1, R2);
        assertActive(A);
        leader.restarted(C, R3);
        assertActive(A);
        leader.streamUnknown(R2).restarted(B, R3);
        assertActive(A);

        leader.restarted(B, R2);
        long last = leader.lastIndex();

        assertActive(B);
        assertThat(leader.lastIndex()).as("only once").isEqualTo(last);
    }

    @Test
    void aGroupLearnsItsFirstShapeOnceAllMembersReportOne() {
        start(LeaderFixture.fencing(""), A, A, WITHOUT_SHAPES);
        assertActive(WITHOUT_SHAPES);

        leader.restarted(A, R3);

        assertActive(A);
    }

    @Test
    void theFirstShapeOfAGroupInARolloutIsTheOneThatAllMembersRead() {
        start(LeaderFixture.fencing(""), C, A, B);

        assertActive(A);
    }

    @Test
    void onlyTheDefaultsOfAddedFieldsAreRecorded() {
        TypeShape declared =
                new TypeShape(
                        B.shape().text(), new TreeMap<>(Map.of("Order.a", "1", "Order.b", "2")));
        start(A);

        leader.restarted(new Program(false, 1, Feature.OLDEST_FORMAT, declared, false), R1, R2, R3);

        assertThat(log().shape().defaults()).isEqualTo(Map.of("Order.b", "2"));
    }

    @Test
    void aNewGroupNeedsNoOperator() {
        start(manual(A));

        assertActive(A);
    }

    @Test
    void aGroupThatCannotServeWithoutAVersionNeedsNoOperator() {
        start(LeaderFixture.fencingWithEvents(""), manual(A), manual(A), manual(A));

        assertActive(A);
    }

    @Test
    void oneManualMemberHoldsBackTheVersionTheFormatAndTheShape() {
        Program next = new Program(false, 2, Feature.OLDEST_FORMAT, B.shape(), false);
        start(WITHOUT_SHAPES);
        leader.propose(9).restarted(manual(next), R3).restarted(next, R1, R2);
        assertActive(WITHOUT_SHAPES);

        leader.on(new Local.Activate(1));

        assertThat(leader.actions(LeaderAction.Accept.class))
                .containsExactly(new LeaderAction.Accept(1, log().lastId()));
        assertActive(next);
    }

    @Test
    void anActivationIsRejectedWithTheNodesThatAreDownOrDiffer() {
        start(manual(A));
        leader.restarted(manual(B), R1, R2).streamUnknown(R2).on(new Local.Activate(1));

        assertThat(rejection()).isInstanceOf(Rejection.Failed.class);
        assertThat(rejection().reason()).startsWith("nothing was activated").endsWith(": r2, r3");
        assertActive(A);
    }

    @Test
    void aRepeatedActivationIsDoneOnlyOnceTheFirstIsCommitted() {
        start(manual(A));
        leader.restarted(manual(B), R1, R2, R3).on(new Local.Activate(1));
        long last = leader.lastIndex();

        leader.on(new Local.Activate(2));
        assertThat(leader.actions(LeaderAction.Reject.class)).hasSize(1);
        assertThat(rejection()).isInstanceOf(Rejection.Overloaded.class);

        commit();
        leader.on(new Local.Activate(3)).confirmed(R1).confirmed(R2);
        assertThat(leader.allowedReads())
                .containsExactly(new LeaderAction.AllowRead(3, Index.of(last), ReadTime.ZERO));
        assertThat(leader.lastIndex()).isEqualTo(last);
    }

    @Test
    void aPartitionFollowsItsGroupAndNeverItsOwnMembers() {
        Program next = new Program(false, 2, Feature.OLDEST_FORMAT, B.shape(), true);
        startPartition(A);
        leader.restarted(
                new Program(false, 2, Feature.OLDEST_FORMAT, B.shape(), false), R1, R2, R3);
        assertActive(A);

        leader.restarted(next, R1).streamUnknown(R3).on(activated(next));

        assertActive(next);
    }

    @Test
    void aPartitionTakesTheDefaultsThatItsGroupHasStored() {
        TypeShape stored = new TypeShape(B.shape().text(), new TreeMap<>(Map.of("A.limit", "5")));
        Program group = new Program(false, B.version(), B.format(), stored, false);
        startPartition(A);

        leader.restarted(B, R1, R2, R3).on(activated(group));

        assertActive(group);
    }

    /** Earlier builds restored the table without its shape, and the partitions with theirs. */
    @Test
    void aPartitionKeepsTheDefaultsThatItsTableHasLost() {
        startPartition(with(B, Map.of("Order.b", "500")));

        leader.restarted(C, R1, R2, R3)
                .on(activated(with(C, Map.of("Order.a", "=1", "Order.c", "3"))));

        assertActive(with(C, Map.of("Order.b", "500", "Order.c", "3")));
    }

    private static Program with(Program release, Map<String, String> defaults) {
        TypeShape shape = new TypeShape(release.shape().text(), new TreeMap<>(defaults));
        return new Program(false, release.version(), release.format(), shape, false);
    }

    @Test
    void aNodeThatHasNotLearntOfAnActivationDoesNotUndoIt() {
        startPartition(B);
        long last = leader.lastIndex();

        leader.on(activated(A)).on(activated(Program.VOTER));
        leader.restarted(C, R1).on(activated(A));
        leader.on(activated(new Program(false, 1, Feature.OLDEST_FORMAT)));

        assertActive(B);
        assertThat(leader.lastIndex()).isEqualTo(last);
    }

    /** Each snapshot is reported without its shape, and the log is compacted behind it. */
    @Test
    void anOfferedSnapshotHasTheShapeOfItsPosition() {
        SnapshotSettings settings = new SnapshotSettings(4, 0, 2, 0, 10_000, 0, 2, 300);
        start(LeaderFixture.fencing("", settings), A, A, A);
        leader.restarted(B, R1, R2, R3).propose(1).propose(2);
        Snapshot ofB = Replicas.snapshot(log().position(log().lastId().index()));
        leader.restarted(C, R1, R2, R3).streamUnknown(R3);
        Report sent = new Report(List.of(), Optional.of(ofB)).shapedBy(Log.EMPTY);
        assertThat(sent.snapshot().orElseThrow().position().shape()).isEqualTo(TypeShape.NONE);
        leader.reported(R1, leader.lastIndex(), sent).reported(R2, leader.lastIndex(), sent);
        assertThat(log().base()).isEqualTo(ofB.at());

        leader.reported(R2, leader.lastIndex(), sent).opened(Replicas.asRecovering(R3), "0/0", C);

        assertThat(leader.sentTo(R3, Message.InstallSnapshot.class))
                .extracting(Message.InstallSnapshot::snapshot)
                .containsExactly(ofB);
    }

    @Test
    void theSnapshotOfARecoveredGroupGetsItsShapeAcrossTheGap() {
        start(A);
        Snapshot first =
                Replicas.snapshot(
                        log().position(log().lastId().index()).movedTo(EntryId.of(90, 90)));
        Report whole = new Report(List.of(), Optional.of(first));

        assertThat(first.position().shape()).isEqualTo(A.shape());
        assertThat(whole.shapedBy(Log.EMPTY).shapedBy(Log.after(first.position())))
                .isEqualTo(whole);
    }
}
