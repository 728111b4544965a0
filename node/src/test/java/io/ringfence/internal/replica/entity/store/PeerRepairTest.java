package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.store.EntityRepairTest.Damage;
import io.ringfence.internal.replica.entity.store.StoredGroup.Member;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replicas without a second copy, which repair their segments from one another. */
class PeerRepairTest {
    private StoredGroup group;
    private Member r1;
    private Member r2;
    private Member r3;
    private Segment first;

    @BeforeEach
    void start(@TempDir Path data) {
        group = new StoredGroup(data, UnaryOperator.identity());
        r1 = group.members.get(0);
        r2 = group.members.get(1);
        r3 = group.members.get(2);
        r3.restart();
        first = r3.stored.segments().get(0);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private void assertRepaired(Member member) {
        assertThat(member.stored.segments()).allMatch(member::hasIntact);
        assertThat(member.stored.files.transfer().damaged()).isZero();
        assertThat(member.state).isEqualTo(group.expected());
        assertThat(member.stored.toRules).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void eachPassOfTheScrubRepairsWhatNobodyReads(Damage damage) throws IOException {
        for (Segment each : r3.stored.segments().subList(0, 2)) {
            damage.apply(r3.stored, each);

            r3.scrub();

            assertThat(r3.hasIntact(each)).isTrue();
        }
        assertRepaired(r3);
    }

    @Test
    void theGroupsOfANodeShareTheRateOfTheScrub() {
        r3.stored.files.join(r3.replica(), List::of, () -> 1_000);
        List<Segment> segments = r3.stored.segments();

        long millis = segments.stream().mapToLong(any -> r3.stored.files.scrub().step()).sum();

        long bytes = segments.stream().mapToLong(Segment::bytes).sum();
        long expected = 1_000 * 1_000 * bytes / SegmentScrub.BYTES_PER_SECOND;
        assertThat(millis - SegmentScrub.PAUSE_MILLIS)
                .isBetween(expected - segments.size(), expected);
    }

    @Test
    void theScrubHasADamagedHeadReplaced() {
        MemoryChunks.damage(r3.stored.disk, r3.stored.newest);

        r3.scrub();

        assertThat(group.isMarkerRequested()).isTrue();
    }

    @Test
    void aRequestWaitsForTheRepairOfItsSegment() throws IOException {
        r3.stored.damage(first);

        assertThat(r3.stored.files.load(id(0)).offer()).isTrue();

        assertRepaired(r3);
    }

    @Test
    void aReplicaStartsWithoutItsDirectoryAndWaitsForAPeer() {
        r1.reachable = false;
        r2.reachable = false;
        r3.stored.directory.delete();
        group.append(state -> filled(state, 0, 10, 2));

        r3.restart();
        r3.stored.files.repair().retry();

        assertThat(r3.stored.files.transfer().damaged()).isEqualTo(r3.stored.segments().size());
        assertThatThrownBy(() -> r3.stored.files.load(id(20))).isInstanceOf(StateUnavailable.class);
        r2.reachable = true;
        r3.stored.files.repair().retry();
        assertRepaired(r3);
    }

    @Test
    void aSegmentComesFromANewerSnapshotThatStillListsIt() throws IOException {
        group.append(state -> filled(state, 399, 400, 2));
        r1.snapshot();
        r2.snapshot();
        r3.apply();
        r3.stored.damage(first);

        r3.scrub();

        assertRepaired(r3);
    }

    @Test
    void aSnapshotContinuesFromThatOfAPeerWhichHasMergedTheSegmentAway() throws IOException {
        r3.stored.damage(first);
        group.append(state -> filled(state, 0, 300, 2));
        r1.snapshot();
        r2.reachable = false;
        List<Optional<ReplicaId>> copyOf = new ArrayList<>();
        SnapshotWork work =
                new SnapshotWork() {
                    @Override
                    public void describe(UnaryOperator<Snapshot> whole) {
                        LogPosition at = LogPosition.ZERO.movedTo(EntryId.of(1, 1));
                        Digest none = Digest.NONE;
                        copyOf.add(whole.apply(new Snapshot(at, none, none, none, 1, 1)).copyOf());
                    }
                };

        assertThat(r3.snapshot(work)).isTrue();

        assertThat(r3.stored.newest).isEqualTo(r1.stored.newest);
        assertRepaired(r3);
        group.mark();
        r3.snapshot(work);
        assertThat(copyOf).containsExactly(Optional.of(r1.replica()), Optional.empty());
    }

    @Test
    void theSnapshotIsLostOnlyOnceAllPeersHaveTheSameDamage() throws IOException {
        for (Member each : group.members) each.stored.damage(first);
        r2.reachable = false;
        r3.scrub();
        assertThat(r3.stored.toRules).isEmpty();

        r2.reachable = true;
        r3.stored.files.repair().retry();

        assertThat(r3.stored.toRules)
                .singleElement()
                .isInstanceOfSatisfying(
                        Local.SnapshotLost.class,
                        lost ->
                                assertThat(lost.reason())
                                        .contains("on the disk of r3", "on r1 too", "on r2 too"));
    }

    @Test
    void theReceiverOfATransferRepairsItsOwnFileOrNamesItsOwnDisk() throws IOException {
        group.append(state -> filled(state, 399, 400, 2));
        r1.snapshot();
        r3.stored.damage(first);
        r1.reachable = false;
        r2.reachable = false;

        assertThatThrownBy(() -> r3.stored.receive(r1.stored))
                .isInstanceOf(ChunkFailure.Corrupt.class)
                .hasMessageContaining("is damaged on the disk of r3");

        r1.reachable = true;
        r3.stored.files.transfer().verify(r1.stored.newest);
        assertThat(r3.hasIntact(first)).isTrue();
    }
}
