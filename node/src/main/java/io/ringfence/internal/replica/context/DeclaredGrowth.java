package io.ringfence.internal.replica.context;

import io.ringfence.api.StateMachine;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Growth;

/** Asks a state machine whether a command may grow its state. Never throws. */
public final class DeclaredGrowth {
    private DeclaredGrowth() {}

    public static <C> Growth of(
            StateMachine<?, C, ?> machine, Payload command, MachineErrors errors) {
        try {
            C decoded = machine.codec().decodeCommand(command.toByteArray());
            return machine.mayGrow(decoded) ? Growth.GROWS : Growth.NONE;
        } catch (UnsupportedOperationException undeclared) {
            return Growth.UNKNOWN;
        } catch (Throwable e) {
            errors.log("asking whether a command may grow the state", e);
            return Growth.UNKNOWN;
        }
    }
}
