package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SplicesTest {
    private static final String ID = "e/1";
    private static final int BYTES = 2_000;

    private final Random random = new Random(1);
    private final byte[] first = random(BYTES);

    private byte[] random(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Drops the first hundred bytes, and appends as many. */
    private byte[] shifted(byte[] state) {
        byte[] next = Arrays.copyOfRange(state, 100, state.length + 100);
        System.arraycopy(random(100), 0, next, state.length - 100, 100);
        return next;
    }

    private static Splice splice(EntityMap map, byte[] before, byte[] after, int... copies) {
        return map.logging(true, FeedDemand.NONE)
                .splice(ID, map.find(ID), before, after, copies, Frames.NONE);
    }

    /** As another replica gets it, which has not seen the result. */
    private static EntityMap applied(EntityMap map, Splice splice) {
        return map.spliced(ID, new Splice(splice.bytes().clone()), SideChanges.NONE);
    }

    private static EntityMap holding(byte[] state) {
        return EntityMap.empty().with(ID, Frames.join(state));
    }

    @Test
    void theBytesArePartOfTheDataFormat() {
        byte[] before = Frames.bytes("a".repeat(300) + "b".repeat(100));
        byte[] after = Frames.bytes("b".repeat(100) + "cd" + "a".repeat(200));
        byte[] timers = Frames.join(Frames.NONE, Frames.bytes("t"));
        int[] copies = {0, 300, 100, 102, 0, 99, 202, 100, 100};

        Splice splice = Splice.between(7, new Splice.Chain(5, 16), before, after, copies, timers);

        assertThat(HexFormat.of().formatHex(splice.bytes()))
                .isEqualTo(
                        "0000000000000007"
                                + "000000000000000500000091"
                                + "0000012e8728c4a4"
                                + "0000000300000003"
                                + "0000012c00000064ffffffff0000000200000000000000c8"
                                + "6364"
                                + "000174");
        assertThat(splice.value(after))
                .isEqualTo(Frames.join(after, Frames.bytes("t")))
                .hasSize(splice.valueBytes());
    }

    @Test
    void aCopyWhoseBytesDifferIsLoggedAsNewBytes() {
        byte[] second = first.clone();
        second[50]++;

        Splice splice =
                splice(holding(first), first, second, 0, 0, 100, 200, 199, 50, 300, 300, 1_700);

        assertThat(applied(holding(first), splice).get(ID)).isEqualTo(Frames.join(second));
    }

    @Test
    void wholeValuesTakeAboutAsManyBytesAsTheSplicesBetweenThem() {
        byte[] state = random(256 << 10);
        EntityMap leader = holding(state);
        EntityMap follower = holding(state);
        int splices = 0;
        while (true) {
            byte[] next = shifted(state);
            Splice splice = splice(leader, state, next, 0, 100, state.length - 100);
            if (splice == null) break;
            leader = applied(leader, splice);
            follower = applied(follower, splice);
            state = next;
            splices++;
        }

        assertThat(splices).isBetween(1_000, state.length / 100);
        assertThat(follower.heapBytes()).isLessThan(state.length * 21L / 10);
        assertThat(follower.get(ID)).isEqualTo(Frames.join(state));
        assertThat(leader.state(ID, leader.find(ID).splice())).isSameAs(state);
    }

    @Test
    void aStateThatGrowsByCopiesIsLoggedWhole() {
        byte[] doubled = Arrays.copyOf(first, 2 * BYTES);
        System.arraycopy(first, 0, doubled, BYTES, BYTES);

        assertThat(splice(holding(first), first, doubled, 0, 0, BYTES, BYTES, 0, BYTES)).isNull();
    }

    @Test
    void aChainContinuesAValueInTheSegmentsButStartsOnlyInTheHeap(@TempDir Path data) {
        try (StoredReplica replica = new StoredReplica(data)) {
            replica.snapshot(replica.files.empty().with(ID, Frames.join(first)));
            EntityMap restarted = replica.restart();
            byte[] second = shifted(first);

            EntityMap after =
                    applied(restarted, splice(holding(first), first, second, 0, 100, 1_900));

            assertThat(after.isInMemory(ID)).isFalse();
            assertThat(after.get(ID)).isEqualTo(Frames.join(second));
            assertThat(after.isInMemory(ID)).isTrue();
            assertThat(splice(restarted, first, first, 0, 0, BYTES)).isNull();
            assertThat(splice(after, second, second, 0, 0, BYTES)).isNull();
        }
    }

    @Test
    void aSpliceOnOtherBytesIsNeitherReadNorWrittenToASegment(@TempDir Path data) {
        Splice splice = splice(holding(first), first, shifted(first), 0, 100, 1_900);
        byte[] changed = first.clone();
        changed[500]++;
        byte[][] values = {Frames.join(changed), Frames.join(Arrays.copyOf(first, 900)), null};

        try (StoredReplica replica = new StoredReplica(data)) {
            for (byte[] value : values) {
                EntityMap wrong = applied(replica.files.empty().with(ID, value), splice);

                assertThatThrownBy(() -> wrong.get(ID)).isInstanceOf(StateUnavailable.class);
                assertThatThrownBy(() -> wrong.from("").next())
                        .isInstanceOf(StateUnavailable.class);
                assertThatThrownBy(() -> replica.snapshot(wrong))
                        .hasMessageContaining("does not fit");
            }
        }
    }

    @Test
    void aPurgeLeavesNothingOfWhatASpliceHasRemoved(@TempDir Path data) throws IOException {
        byte[] before = Frames.bytes("secret" + "x".repeat(BYTES));
        byte[] after = Frames.bytes("x".repeat(BYTES));
        try (StoredReplica replica = new StoredReplica(data)) {
            EntityMap state = replica.files.empty().with(ID, Frames.join(before));
            replica.snapshot(state);

            replica.snapshot(applied(state, splice(state, before, after, 0, 6, BYTES)).merged());

            assertThat(replica.restart().get(ID)).isEqualTo(Frames.join(after));
            for (Path file : replica.allFiles()) {
                assertThat(Frames.text(Files.readAllBytes(file))).doesNotContain("secret");
            }
        }
    }
}
