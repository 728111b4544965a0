package io.ringfence.machines;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.RegistryReply.Value;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Snapshots of {@link Suite}. The registry's records come first, unwrapped. They are followed by
 * one record per lease, one for the timestamps if any were taken, one per attached key, and one if
 * a transaction was ever applied. If only the registry was used, the snapshot equals a registry's.
 */
final class SuiteSnapshots implements SnapshotCodec<Suite.State> {
    private static final byte[] TRANSACTS =
            SuiteProto.Kept.newBuilder().setTransacts(true).build().toByteArray();

    /** Receives each restored state. */
    private final Consumer<Suite.State> observer;

    SuiteSnapshots(Consumer<Suite.State> observer) {
        this.observer = observer;
    }

    @Override
    public Iterator<byte[]> encode(Suite.State state) {
        Iterator<byte[]> keys = SuiteMachine.REGISTRY.snapshots().encode(state.keys());
        Stream<byte[]> leases = state.leases().entrySet().stream().map(SuiteSnapshots::record);
        Stream<byte[]> timestamps =
                Stream.of(state.nextTimestamp()).filter(t -> t > 0).map(SuiteSnapshots::record);
        Stream<byte[]> ephemeral =
                state.ephemeral().all().entrySet().stream().map(SuiteSnapshots::ephemeral);
        Stream<byte[]> transacts =
                Stream.of(TRANSACTS).filter(record -> state.transacts()).map(byte[]::clone);
        Stream<byte[]> last = Stream.concat(ephemeral, transacts);
        // Other ways to join streams hold all of the first one in memory.
        return new Joined(keys, Stream.concat(leases, Stream.concat(timestamps, last)).iterator());
    }

    /** The keys are most of a large state, and a stream would add to the cost of each. */
    private record Joined(Iterator<byte[]> keys, Iterator<byte[]> others)
            implements Iterator<byte[]> {
        @Override
        public boolean hasNext() {
            return keys.hasNext() || others.hasNext();
        }

        @Override
        public byte[] next() {
            return keys.hasNext() ? keys.next() : others.next();
        }
    }

    private static byte[] ephemeral(Map.Entry<String, String> keyAndLease) {
        return SuiteProto.Kept.newBuilder()
                .setEphemeral(EphemeralCodec.record(keyAndLease))
                .build()
                .toByteArray();
    }

    private static byte[] record(Map.Entry<String, Lease> lease) {
        return SuiteProto.Kept.newBuilder()
                .setLease(LeaseSnapshots.record(lease))
                .build()
                .toByteArray();
    }

    private static byte[] record(long nextTimestamp) {
        return SuiteProto.Kept.newBuilder()
                .setTimestamps(TimestampCodec.kept(nextTimestamp))
                .build()
                .toByteArray();
    }

    @Override
    public Suite.State decode(Iterator<byte[]> records) {
        KeyTree.Builder registry = new KeyTree.Builder();
        TreeMap<String, Lease> leases = new TreeMap<>();
        long nextTimestamp = 0;
        TreeMap<String, String> ephemeral = new TreeMap<>();
        boolean transacts = false;
        while (records.hasNext()) {
            byte[] record = records.next();
            if (SuiteCodec.isRegistryMessage(record)) {
                RegistrySnapshots.add(registry, record);
                continue;
            }
            SuiteProto.Kept kept = kept(record);
            if (kept.hasLease()) {
                leases.put(kept.getLease().getName(), LeaseSnapshots.lease(kept.getLease()));
            } else if (kept.hasTimestamps()) nextTimestamp = kept.getTimestamps().getNext();
            else if (kept.hasEphemeral()) {
                ephemeral.put(kept.getEphemeral().getKey(), kept.getEphemeral().getLease());
            } else if (kept.hasTransacts()) transacts = kept.getTransacts();
            else throw new IllegalArgumentException("a record that this version does not know");
        }
        KeyTree keys = registry.build();
        requireKeysAndLeasesExist(ephemeral, keys, leases);
        Suite.State state =
                new Suite.State(
                        keys,
                        TreePMap.from(leases),
                        nextTimestamp,
                        EphemeralKeys.of(ephemeral),
                        transacts);
        observer.accept(state);
        return state;
    }

    @Override
    public void verify(Suite.State state, Iterator<byte[]> records) {
        RecordCheck check = new RecordCheck(records);
        check.entries("the key", state.keys(), SuiteSnapshots::key);
        check.entries("the lease", state.leases(), r -> LeaseSnapshots.entry(kept(r).getLease()));
        if (state.nextTimestamp() != 0) {
            check.value(
                    "the next timestamp",
                    state.nextTimestamp(),
                    r -> kept(r).getTimestamps().getNext());
        }
        check.entries("the lease of the key", state.ephemeral().all(), SuiteSnapshots::leaseOfKey);
        if (state.transacts()) {
            check.value("the use of transactions", true, r -> kept(r).getTransacts());
        }
        check.end();
        requireKeysAndLeasesExist(state.ephemeral().all(), state.keys(), state.leases());
    }

    private static Map.Entry<String, Value> key(byte[] record) {
        if (SuiteCodec.isRegistryMessage(record)) return RegistrySnapshots.entry(record);
        throw new IllegalArgumentException("the record of a key is missing");
    }

    private static Map.Entry<String, String> leaseOfKey(byte[] record) {
        SuiteProto.Kept kept = kept(record);
        return Map.entry(kept.getEphemeral().getKey(), kept.getEphemeral().getLease());
    }

    private static void requireKeysAndLeasesExist(
            Map<String, String> ephemeral, Map<String, Value> registry, Map<String, Lease> leases) {
        if (!registry.keySet().containsAll(ephemeral.keySet())
                || !leases.keySet().containsAll(ephemeral.values())) {
            throw new IllegalArgumentException(
                    "a key lives by a lease, and one of them is missing");
        }
    }

    private static SuiteProto.Kept kept(byte[] record) {
        return ProtoValues.parse(SuiteProto.Kept.parser(), record, "no record");
    }
}
