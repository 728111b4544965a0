package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** The built-in codecs accept the records of a state, and no others. */
class SnapshotVerificationTest {
    private static final KeyTree KEYS = KeyTree.EMPTY.plus("a", value(1)).plus("b", value(2));
    private static final TreePMap<String, Lease> LEASES =
            TreePMap.singleton("l", new Lease("ann", EntryId.of(1, 3), 10, 20));
    private static final Suite.State SUITE =
            new Suite.State(KEYS, LEASES, 7, EphemeralKeys.of(Map.of("a", "l")), true);

    private static RegistryReply.Value value(int number) {
        return new RegistryReply.Value(Index.of(number), Payload.wrap(new byte[] {(byte) number}));
    }

    private static <S> void assertVerifies(SnapshotCodec<S> codec, S state) {
        List<byte[]> records = new ArrayList<>();
        codec.encode(state).forEachRemaining(records::add);
        codec.verify(state, records.iterator());
        for (int i = 0; i < records.size(); i++) {
            List<byte[]> changed = new ArrayList<>(records);
            byte[] record = records.get(i).clone();
            record[record.length - 1] ^= 1;
            changed.set(i, record);
            assertRejects(codec, state, changed);
        }
        if (records.size() > 1) assertRejects(codec, state, records.subList(0, records.size() - 1));
        records.add(records.get(0));
        assertRejects(codec, state, records);
    }

    private static <S> void assertRejects(SnapshotCodec<S> codec, S state, List<byte[]> records) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.verify(state, records.iterator()));
    }

    @Test
    void everyRecordIsVerified() {
        assertVerifies(new RegistrySnapshots(), KEYS);
        assertVerifies(new LeaseSnapshots(), LEASES);
        assertVerifies(Suite.machine().snapshots(), SUITE);
        assertVerifies(AtomicCounter.machine().snapshots(), 7L);
        assertVerifies(TimestampOracle.machine().snapshots(), 7L);
    }

    @Test
    void aSuiteThatDecodeWouldRejectIsRejected() {
        SnapshotCodec<Suite.State> codec = Suite.machine().snapshots();
        Suite.State state = SUITE.withLeases(TreePMap.empty());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.verify(state, codec.encode(state)));
    }

    /** Key expiry would mistake an older state for the replica's current one. */
    @Test
    void verifyingDoesNotReportTheStateAsRestored() {
        List<Suite.State> seen = new ArrayList<>();
        SuiteSnapshots codec = new SuiteSnapshots(seen::add);

        codec.verify(SUITE, codec.encode(SUITE));

        assertThat(seen).isEmpty();
    }
}
