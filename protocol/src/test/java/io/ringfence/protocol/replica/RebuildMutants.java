package io.ringfence.protocol.replica;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.log.Snapshot;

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
}
