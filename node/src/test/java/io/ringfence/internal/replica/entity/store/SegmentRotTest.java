package io.ringfence.internal.replica.entity.store;

import static io.ringfence.internal.replica.entity.store.StoredReplica.filled;
import static io.ringfence.internal.replica.entity.store.StoredReplica.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.store.EntityRepairTest.Damage;
import io.ringfence.internal.replica.entity.store.StoredGroup.Member;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any damage that leaves each segment intact on some replica is repaired under writes, and no
 * replica gives up its snapshot. {@code -Drot.seeds=100} runs that many seeds, and {@code -Dseed=7}
 * runs one.
 */
class SegmentRotTest {
    private static final int STEPS = 120;

    /** Each takes one part of the repair away. */
    enum Mutant {
        NO_SCRUB,
        NO_PEERS,
        NO_SEGMENTS_OF_NEWER_SNAPSHOTS_BORROWED,
        NO_MARKER_REQUESTED
    }

    @TempDir Path data;
    private Optional<Mutant> mutant = Optional.empty();
    private Random random;
    private StoredGroup group;
    private int damaged;

    static LongStream seeds() {
        Long one = Long.getLong("seed");
        return one == null
                ? LongStream.rangeClosed(1, Long.getLong("rot.seeds", 6))
                : LongStream.of(one);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void damageThatLeavesEachSegmentIntactSomewhereIsRepaired(long seed) throws IOException {
        run(seed);
    }

    @ParameterizedTest
    @EnumSource(Mutant.class)
    void aMutantBreaksThat(Mutant broken) {
        mutant = Optional.of(broken);

        assertThatThrownBy(
                        () -> {
                            for (long seed = 1; seed <= 20; seed++) run(seed);
                        })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("is repaired");
    }

    private boolean is(Mutant one) {
        return mutant.equals(Optional.of(one));
    }

    private SnapshotPeers mutated(SnapshotPeers peers) {
        return new SnapshotPeers() {
            @Override
            public List<Peer> all() {
                return is(Mutant.NO_PEERS) ? List.of() : peers.all();
            }

            @Override
            public boolean isInLog(EntryId entry) {
                return !is(Mutant.NO_SEGMENTS_OF_NEWER_SNAPSHOTS_BORROWED) && peers.isInLog(entry);
            }

            @Override
            public void requestSnapshot() {
                if (!is(Mutant.NO_MARKER_REQUESTED)) peers.requestSnapshot();
            }
        };
    }

    private void run(long seed) throws IOException {
        random = new Random(seed);
        damaged = 0;
        try (StoredGroup started = new StoredGroup(data.resolve("seed-" + seed), this::mutated)) {
            group = started;
            for (int step = 0; step < STEPS; step++) {
                step(any(group.members));
                assertThat(group.members)
                        .as("seed %d, step %d: all damage is repaired in place", seed, step)
                        .allMatch(each -> each.stored.toRules.isEmpty());
            }
            heal();
            assertThat(damaged).isPositive();
            for (Member each : group.members) assertRepaired(seed, each);
        }
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private void step(Member member) throws IOException {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> write();
            case 3, 4 -> snapshots();
            case 5, 6, 7 -> damage(member);
            case 8 -> member.reachable = random.nextInt(3) > 0;
            case 9 -> read(member);
            case 10 -> repair(member);
            default -> restart(member);
        }
        member.stored.settle();
    }

    private void write() {
        int from = random.nextInt(500);
        int to = from + 1 + random.nextInt(120);
        int content = random.nextInt(100);
        group.append(state -> filled(state, from, to, content));
    }

    /** Some replicas skip the snapshot, and the others take it in any order. */
    private void snapshots() {
        group.mark();
        int first = random.nextInt(3);
        for (int n = 0; n < 3; n++) {
            if (random.nextInt(4) > 0) group.members.get((first + n) % 3).snapshot();
        }
    }

    private void damage(Member member) throws IOException {
        Segment segment = any(member.stored.segments());
        Damage kind = any(List.of(Damage.values()));
        if (group.members.stream().filter(each -> each.hasIntact(segment)).count() > 1
                && member.hasIntact(segment)) {
            kind.apply(member.stored, segment);
            damaged++;
        }
    }

    /** A read may fail while no peer can help, but is never wrong. */
    private void read(Member member) {
        String id = id(random.nextInt(620));
        member.apply();
        try {
            member.stored.files.load(id);
            assertThat(member.state.get(id)).isEqualTo(group.expected().get(id));
        } catch (StateUnavailable e) {
            assertThat(member.stored.files.transfer().damaged()).isPositive();
        }
    }

    private void restart(Member member) {
        if (!is(Mutant.NO_PEERS)) member.restart();
    }

    private void repair(Member member) {
        if (!is(Mutant.NO_SCRUB)) member.scrub();
        member.stored.files.repair().retry();
    }

    /** No client writes or reads any more, and only the replicas themselves ask for snapshots. */
    private void heal() {
        group.members.forEach(each -> each.reachable = true);
        group.mark();
        for (int round = 0; round < 4; round++) {
            group.members.forEach(this::repair);
            if (!group.isMarkerRequested()) continue;
            group.mark();
            group.members.forEach(Member::snapshot);
        }
    }

    private void assertRepaired(long seed, Member member) {
        assertThat(member.stored.segments())
                .as("seed %d: each segment of %s is repaired", seed, member.replica())
                .allMatch(member::hasIntact);
        assertThat(member.stored.toRules).isEmpty();
        member.restart();
        assertThat(member.state).isEqualTo(group.expected());
    }
}
