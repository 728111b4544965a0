package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import java.util.Optional;
import java.util.SortedMap;

/** Mutants that each disable one of the rules of the replicated clock. */
final class ClockMutants {
    private ClockMutants() {}

    static final SafetyRules TIME_BY_THE_LEADER =
            new SafetyRules() {
                @Override
                public Optional<Long> agreedTime(
                        Quorum quorum,
                        SortedMap<ReplicaId, Long> wallMillis,
                        ReplicaId localReplica) {
                    return Optional.of(wallMillis.get(localReplica));
                }
            };

    static final SafetyRules RATE_BY_THE_LEADER =
            new SafetyRules() {
                @Override
                public Optional<Long> agreedGain(
                        Quorum quorum,
                        SortedMap<ReplicaId, Long> gainMillis,
                        ReplicaId localReplica) {
                    return Optional.of(gainMillis.get(localReplica));
                }
            };

    static final SafetyRules CATCH_UP_CAPPED =
            new SafetyRules() {
                @Override
                public long catchUpMillis(long lagMillis) {
                    return Math.min(lagMillis, 3_600_000);
                }
            };

    static final SafetyRules STEP_ELAPSES =
            new SafetyRules() {
                @Override
                public boolean recordsSteps() {
                    return false;
                }
            };
}
