package io.ringfence.machines;

import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.wire.ProtoValues;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/** Snapshots of writer leases: one record for each lease, ordered by name. */
final class LeaseSnapshots implements SnapshotCodec<TreePMap<String, Lease>> {
    @Override
    public Iterator<byte[]> encode(TreePMap<String, Lease> state) {
        return state.entrySet().stream().map(e -> record(e).toByteArray()).iterator();
    }

    static LeasesProto.Kept record(Map.Entry<String, Lease> entry) {
        Lease lease = entry.getValue();
        return LeasesProto.Kept.newBuilder()
                .setName(entry.getKey())
                .setHolder(lease.holder())
                .setToken(LeaseCodec.token(lease.token()))
                .setTtlMillis(lease.ttlMillis())
                .setExpiresAtMillis(lease.expiresAtMillis())
                .build();
    }

    @Override
    public TreePMap<String, Lease> decode(Iterator<byte[]> records) {
        TreeMap<String, Lease> state = new TreeMap<>();
        while (records.hasNext()) {
            LeasesProto.Kept kept = kept(records.next());
            state.put(kept.getName(), lease(kept));
        }
        return TreePMap.from(state);
    }

    @Override
    public void verify(TreePMap<String, Lease> state, Iterator<byte[]> records) {
        RecordCheck check = new RecordCheck(records);
        check.entries("the lease", state, record -> entry(kept(record)));
        check.end();
    }

    static Map.Entry<String, Lease> entry(LeasesProto.Kept kept) {
        return Map.entry(kept.getName(), lease(kept));
    }

    static Lease lease(LeasesProto.Kept kept) {
        return new Lease(
                kept.getHolder(),
                LeaseCodec.token(kept.getToken()),
                kept.getTtlMillis(),
                kept.getExpiresAtMillis());
    }

    private static LeasesProto.Kept kept(byte[] record) {
        return ProtoValues.parse(LeasesProto.Kept.parser(), record, "no lease");
    }
}
