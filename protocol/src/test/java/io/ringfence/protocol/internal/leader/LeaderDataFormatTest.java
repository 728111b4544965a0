package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.entriesIn;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Releases;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How an old log is converted, when the newest data format is activated, and who serves in it. */
class LeaderDataFormatTest {
    private static final Program NEWEST = new Program(false, 1, Feature.HIGHEST_FORMAT);
    private static final Content CONVERSION = new Content.VersionRaised(1, Feature.OLDEST_FORMAT);

    private static LeaderFixture opened(LeaderFixture scene, Program program, ReplicaId... all) {
        for (ReplicaId each : all) scene.opened(asVoter(each), "1/2", program);
        return scene;
    }

    private static List<Content> appended(LeaderFixture scene) {
        Log log = scene.replication().log();
        Index fence = scene.replication().fence();
        return log.range(fence, log.lastId().index()).stream().map(Entry::content).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void anOldLogIsConvertedAtOnceWhileAMemberIsDown(int format) {
        LeaderFixture scene = LeaderFixture.campaigning().adopting(entriesIn(format, "1/1 1/2"));
        assertThat(appended(scene)).containsExactly(CONVERSION, new Content.SnapshotMarker());

        opened(scene, NEWEST, R1, R2).acknowledged(R1, 4).acknowledged(R2, 2);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.FENCING);
        scene.acknowledged(R2, 3).after(5);
        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(appended(scene)).hasSize(2);
    }

    @Test
    void aConversionLeavesTheVersionTheShapeAndTheNewestFormatToTheOperator() {
        Program manual = new Program(false, 2, Feature.HIGHEST_FORMAT, Releases.A.shape(), true);
        LeaderFixture scene = LeaderFixture.campaigning().adopting(entriesIn(0, "1/1 1/2"));

        opened(scene, manual, R1, R2, R3).acknowledged(R1, 4).acknowledged(R2, 4).after(5);

        assertThat(scene.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(appended(scene)).containsExactly(CONVERSION, new Content.SnapshotMarker());
    }

    @Test
    void aConversionKeepsTheActiveVersionAndShape() {
        Content active = new Content.VersionRaised(3, 4, false, Releases.A.shape());
        LeaderFixture scene =
                LeaderFixture.campaigning().adopting(List.of(Entry.of(id("1/1"), 1, active)));

        assertThat(appended(scene))
                .startsWith(
                        new Content.VersionRaised(
                                3, Feature.OLDEST_FORMAT, false, Releases.A.shape()));
    }

    @Test
    void theSpeculativeStateIsTakenAfterTheConversion() {
        LeaderFixture scene =
                LeaderFixture.campaigning().withEvents().adopting(entriesIn(2, "1/1 1/2"));

        assertThat(scene.actions(LeaderAction.TakeState.class))
                .containsExactly(new LeaderAction.TakeState(id("5/3")));
        assertThat(appended(scene)).startsWith(CONVERSION);
    }

    @ParameterizedTest
    @CsvSource({"0, 1/1 1/2 1/3, false", "0, 1/1 1/2 1/3 1/4, true", "1, 1/1 1/2 1/3 1/4, false"})
    void theStateIsReorderedOnlyIfASnapshotMayExistInTheFirstFormat(
            int format, String log, boolean reorders) {
        SnapshotSettings everyFour = new SnapshotSettings(4, 0, 2, 0, 10_000, 100_000, 2, 300);

        LeaderFixture scene = LeaderFixture.campaigning(everyFour).adopting(entriesIn(format, log));

        assertThat(appended(scene))
                .startsWith(new Content.VersionRaised(1, Feature.OLDEST_FORMAT, reorders));
    }

    @Test
    void theNewestFormatWaitsForTheLastMemberAndForOneThatIsRestarting() {
        LeaderFixture scene = opened(LeaderFixture.fencing("1/1 1/2"), NEWEST, R1, R2);
        opened(scene, Program.OLDEST, R3).streamUnknown(R2).restarted(NEWEST, R3).after(5);
        assertThat(appended(scene)).containsExactly(new Content.NoOp());

        opened(scene, NEWEST, R2).after(5);
        assertThat(appended(scene))
                .containsExactly(
                        new Content.NoOp(), new Content.VersionRaised(1, Feature.HIGHEST_FORMAT));
    }

    @Test
    void aVersionRisesWithoutLoweringTheFormat() {
        LeaderFixture scene = opened(LeaderFixture.fencing("1/1 1/2"), NEWEST, R1, R2, R3);

        scene.restarted(new Program(false, 2, Feature.OLDEST_FORMAT), R2, R3, R1);

        assertThat(appended(scene)).endsWith(new Content.VersionRaised(2, Feature.HIGHEST_FORMAT));
    }

    @Test
    void aReplicaThatDoesNotKnowTheFormatCannotServe() {
        LeaderFixture scene = opened(LeaderFixture.fencing("1/1 1/2"), NEWEST, R1, R2, R3);

        scene.restarted(Program.OLDEST, R1).acknowledged(R2, 4);

        assertThat(scene.actions(LeaderAction.HandOver.class))
                .singleElement()
                .asString()
                .contains("r1 supports data formats up to 5", "uses data format 6");
    }
}
