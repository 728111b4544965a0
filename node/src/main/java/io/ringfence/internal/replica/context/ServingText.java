package io.ringfence.internal.replica.context;

import io.ringfence.protocol.ServingState;

/** Describes a serving state, for the log and for clients. */
public final class ServingText {
    private ServingText() {}

    /** False for the round trip that each new leader needs before it serves. */
    public static boolean isNews(ServingState state) {
        return !(state instanceof ServingState.NotServing s
                && s.reason().startsWith("fencing epoch "));
    }

    public static String of(ServingState state) {
        if (state instanceof ServingState.Serving s) return "serving in epoch " + s.epoch();
        if (state instanceof ServingState.NotServing s) return "not serving: " + s.reason();
        if (state instanceof ServingState.Poisoned s) return "failed: " + s.cause();
        throw new AssertionError("no words for " + state);
    }
}
