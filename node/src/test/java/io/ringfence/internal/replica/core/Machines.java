package io.ringfence.internal.replica.core;

import io.ringfence.api.StateMachine;
import io.ringfence.internal.replica.context.Contexts;

/** State machines at the start of a log, with a small change history. */
final class Machines {
    private static final int KEPT_BYTES = 10_000;

    private Machines() {}

    static <S, C, R> Machine<S, C, R> of(StateMachine<S, C, R> stateMachine, int replyBytesMax) {
        return new Machine<>(
                stateMachine,
                replyBytesMax,
                new ChangeHistory<>(stateMachine.codec(), replyBytesMax, () -> KEPT_BYTES),
                Contexts.standard());
    }
}
