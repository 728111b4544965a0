package io.ringfence.protocol.internal.replica;

/** The mutants of the rules for rewinds. {@link Mutant} describes them. */
final class FeedMutants {
    static final SafetyRules REWIND_UNSEEN =
            new SafetyRules() {
                @Override
                public boolean ignoresAcknowledgement(boolean precedesRewind) {
                    return false;
                }
            };

    static final SafetyRules REPEAT_DECIDED =
            new SafetyRules() {
                @Override
                public boolean dropsCommand(boolean eventIsRepeated) {
                    return false;
                }
            };

    private FeedMutants() {}
}
