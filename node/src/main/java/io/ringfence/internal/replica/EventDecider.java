package io.ringfence.internal.replica;

import io.ringfence.api.Context;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.context.ExceptionText;
import io.ringfence.internal.context.ReplicaMetrics;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.session.DecidingState;
import io.ringfence.protocol.session.DecidingState.Decision;
import java.util.Optional;

/**
 * Has an event-sourced state machine decide on commands, on the leader's thread.
 *
 * @param bytesMax of the events and the reply of one command, together
 */
record EventDecider<S, C>(
        EventSourcedMachine<S, C, ?, ?> machine, int bytesMax, ReplicaMetrics metrics)
        implements DecidingState.Decider<S> {
    @Override
    public Decision<S> decide(S state, Entry command, int version, int format) {
        Payload payload = ((Content.Command) command.content()).payload();
        C decoded;
        try {
            decoded = machine.codec().decodeCommand(payload.toByteArray());
        } catch (RuntimeException e) {
            return Decision.refused(ExceptionText.unreadable(e), state);
        }
        Context context = new Context(command.id(), command.stampMillis(), version);
        long begun = metrics.begin();
        try {
            return decision(state, machine.decide(state, context, decoded));
        } catch (RuntimeException e) {
            return Decision.refused(ExceptionText.plainly(e), state);
        } finally {
            metrics.decided(command.id(), begun);
        }
    }

    private Decision<S> decision(S before, EventSourcedMachine.Decided<S> decided) {
        long bytes = decided.reply().size();
        for (Payload event : decided.events()) bytes += event.size();
        if (bytes <= bytesMax) {
            return new Decision<>(
                    decided.events(),
                    decided.reply(),
                    Optional.empty(),
                    decided.after(),
                    decided.decoded());
        }
        return Decision.refused(
                "its events and its reply have "
                        + bytes
                        + " bytes, and may have "
                        + bytesMax
                        + " together (ringfence.leader.command-size)",
                before);
    }
}
