package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.message.HeapLevel;

/** Mutants that each disable one of the rules of a full group. */
final class GrowthMutants {
    private GrowthMutants() {}

    static final SafetyRules GROWTH_ADMITTED =
            new SafetyRules() {
                @Override
                public boolean rejectsGrowth(HeapLevel level, Growth growth) {
                    return level == HeapLevel.CRITICAL && super.rejectsGrowth(level, growth);
                }
            };

    static final SafetyRules UNKNOWN_GROWTH_ADMITTED =
            new SafetyRules() {
                @Override
                public boolean rejectsGrowth(HeapLevel level, Growth growth) {
                    return growth != Growth.UNKNOWN && super.rejectsGrowth(level, growth);
                }
            };

    static final SafetyRules UPDATES_FILL_THE_DISK =
            new SafetyRules() {
                @Override
                public Growth growthOfUpdateOnFullDisk() {
                    return Growth.NONE;
                }
            };

    static final SafetyRules DELETES_REJECTED =
            new SafetyRules() {
                @Override
                public boolean rejectsGrowth(HeapLevel level, Growth growth) {
                    return level == HeapLevel.CRITICAL || super.rejectsGrowth(level, growth);
                }
            };

    static final SafetyRules FULL_FOLLOWER_IGNORED =
            new SafetyRules() {
                @Override
                public HeapLevel groupLevel(HeapLevel ofLeader, HeapLevel ofFullest) {
                    return ofLeader;
                }
            };

    static final SafetyRules RETRY_REJECTED_AS_FULL =
            new SafetyRules() {
                @Override
                public boolean passesAsRetry(boolean appendedBefore) {
                    return false;
                }
            };
}
