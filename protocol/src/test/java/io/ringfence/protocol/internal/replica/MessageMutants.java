package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.log.Growth;

/** The mutants of the rules that let messages between partitions drain. */
public final class MessageMutants {
    public static final SafetyRules REPLIES_THROTTLED =
            new SafetyRules() {
                @Override
                public boolean waitsForReceivers(boolean accepted) {
                    return true;
                }
            };

    public static final SafetyRules FULL_FOR_MESSAGES =
            new SafetyRules() {
                @Override
                public Growth growthOfMessage(Growth growth) {
                    return growth;
                }
            };

    public static final SafetyRules FREEZE_IGNORED =
            new SafetyRules() {
                @Override
                public boolean heedsFreeze(boolean message) {
                    return false;
                }
            };

    public static final SafetyRules MESSAGES_FROZEN =
            new SafetyRules() {
                @Override
                public boolean heedsFreeze(boolean message) {
                    return true;
                }
            };

    public static final SafetyRules HELD_IN_ANY_ORDER =
            new SafetyRules() {
                @Override
                public boolean keepsHeld(boolean behindAnother) {
                    return false;
                }
            };

    private MessageMutants() {}
}
