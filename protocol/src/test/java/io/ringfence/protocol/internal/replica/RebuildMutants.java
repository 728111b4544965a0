package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Snapshot;

/** Mutants that each disable one of the rules for snapshot transfers and rebuilds. */
final class RebuildMutants {
    private RebuildMutants() {}

    static final SafetyRules OLDER_OFFER_DROPPED =
            new SafetyRules() {
                @Override
                boolean replacesTransfer(Snapshot offered, Snapshot inTransfer) {
                    return !offered.index().isBefore(inTransfer.index());
                }
            };

    static final SafetyRules STALL_IGNORED =
            new SafetyRules() {
                @Override
                public boolean isStalled(long stalledMillis, long limitMillis) {
                    return false;
                }
            };

    static final SafetyRules COMPACTED_PAST_OWN_SNAPSHOT =
            new SafetyRules() {
                @Override
                public Index compactionLimit(Index wanted, Index localSnapshot) {
                    return wanted;
                }
            };

    static final SafetyRules LONE_SNAPSHOT_OFFERED =
            new SafetyRules() {
                @Override
                public boolean mayResynchronise(
                        boolean vouchedByQuorum, boolean contradicted, boolean awaited) {
                    return vouchedByQuorum || !contradicted;
                }
            };

    static final SafetyRules COPY_IS_A_WITNESS =
            new SafetyRules() {
                @Override
                public ReplicaId witness(ReplicaId holder, Snapshot snapshot) {
                    return holder;
                }
            };

    static final SafetyRules REBUILT_FROM_THE_LOG =
            new SafetyRules() {
                @Override
                public boolean rebuildsFromSnapshot(Incarnation incarnation) {
                    return false;
                }
            };

    static final SafetyRules READMITTED_UNCOMPARED =
            new SafetyRules() {
                @Override
                public boolean mayReadmit(boolean comparisonPending) {
                    return true;
                }
            };

    static final SafetyRules REBUILT_FOR_EVER =
            new SafetyRules() {
                @Override
                boolean staysOut(int verdicts) {
                    return false;
                }
            };
}
