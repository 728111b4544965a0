package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.types.KindMarks;

/** Mutants that each disable one of the rules of a rollout. */
final class ReleaseMutants {
    private ReleaseMutants() {}

    static final SafetyRules ACTIVE_SHAPE_IGNORED =
            new SafetyRules() {
                @Override
                public TypeShape shapeOfAbsent(Log log) {
                    return TypeShape.NONE;
                }
            };

    static final SafetyRules ACTIVATED_BY_MAJORITY =
            new SafetyRules() {
                @Override
                public boolean agreeOnShape(int alike, int members) {
                    return 2 * alike > members;
                }
            };

    static final SafetyRules ROLLBACK_ACTIVATED =
            new SafetyRules() {
                @Override
                public boolean keepsLaterShape(boolean rollback) {
                    return false;
                }
            };

    static final SafetyRules MARKS_IGNORED =
            new SafetyRules() {
                @Override
                public KindMarks limitsWrites(KindMarks marks) {
                    return KindMarks.NONE;
                }
            };

    static final SafetyRules OLD_FORMAT_RUNS =
            new SafetyRules() {
                @Override
                public boolean runsIn(int format) {
                    return true;
                }
            };

    static final SafetyRules OPERATOR_NOT_AWAITED =
            new SafetyRules() {
                @Override
                public boolean leavesToOperator(boolean manual) {
                    return false;
                }
            };
}
