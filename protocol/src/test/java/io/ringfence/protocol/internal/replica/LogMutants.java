package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.log.ChunkRanges;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.List;
import java.util.Optional;

/** The mutants of the rules for logs in memory and for transfers. {@link Mutant} describes each. */
final class LogMutants {
    static final SafetyRules LOG_UNLIMITED =
            new SafetyRules() {
                @Override
                public Optional<Rejection> heedsLogLimit(Optional<Rejection> full) {
                    return Optional.empty();
                }
            };

    static final SafetyRules REPLICA_UNCAPPED =
            new SafetyRules() {
                @Override
                boolean isBeyondCap(long logBytes, LogLimit limit) {
                    return false;
                }
            };

    static final SafetyRules UNRESPONSIVE_IS_DOWN =
            new SafetyRules() {
                @Override
                public boolean othersMayReach(boolean unresponsive) {
                    return false;
                }
            };

    static final SafetyRules TRANSFER_NOT_AWAITED =
            new SafetyRules() {
                @Override
                public boolean awaitsTransfers(SnapshotSettings settings) {
                    return false;
                }
            };

    static final SafetyRules RATIO_FIXED =
            new SafetyRules() {
                @Override
                public long ratioWithoutGain(long ratio) {
                    return ratio;
                }
            };

    static final SafetyRules SEGMENTS_FETCHED_AGAIN =
            new SafetyRules() {
                @Override
                ChunkRanges reused(ChunkRanges found) {
                    return ChunkRanges.first(found.nextMissing(0));
                }
            };

    static final SafetyRules SEGMENTS_IN_TRANSFER_REMOVED =
            new SafetyRules() {
                @Override
                List<SnapshotId> spared(List<SnapshotId> inTransfer) {
                    return List.of();
                }
            };

    static final SafetyRules PACE_IGNORED =
            new SafetyRules() {
                @Override
                public LogRoom heedsPace(LogRoom reported) {
                    LogLimit limit = reported.limit();
                    return new LogRoom(
                            reported.firstBytes(), new LogLimit(limit.bytes(), limit.failing()));
                }
            };

    private LogMutants() {}

    static final SafetyRules HELD_AGAIN =
            new SafetyRules() {
                @Override
                public boolean mayHold(boolean requestsWait) {
                    return true;
                }
            };
}
