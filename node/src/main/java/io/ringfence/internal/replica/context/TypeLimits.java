package io.ringfence.internal.replica.context;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.codec.TypeGate;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.types.TypeReaders;
import java.util.Optional;

/**
 * Says why a command or a decision has to wait until other nodes are upgraded (ADR 0072).
 *
 * @param retiring whether other nodes may still send what the leader's release has retired
 */
public record TypeLimits(TypeReaders readers, TypeGate gate, boolean retiring) {
    /** For a command that the log stores. */
    Optional<String> ofCommand(Object command) {
        return why("the command", ReleaseTypes.COMMANDS, command);
    }

    /** Looks at nothing while all members run one release. */
    public Optional<String> of(
            EncodedDecision<?> decision, EventSourcedMachine<?, ?, ?, ?> machine) {
        for (Object event : decision.decoded()) {
            Optional<String> why = why("an event", ReleaseTypes.EVENTS, event);
            if (why.isEmpty() && machine.hooks().logsStates()) {
                why = why("the state", ReleaseTypes.STATE, event);
            }
            if (why.isPresent()) return why;
        }
        if (!gate.isOpen(ReleaseTypes.COMMANDS)) {
            for (Sent sent : decision.effects().sent()) {
                Object command = machine.codec().decodeCommand(sent.command().toByteArray());
                Optional<String> why = why("a message", ReleaseTypes.COMMANDS, command);
                if (why.isPresent()) return why;
            }
        }
        if (gate.isOpen(ReleaseTypes.REPLIES) || decision.reply().size() == 0) {
            return Optional.empty();
        }
        Object reply = machine.codec().decodeReply(decision.reply().toByteArray());
        return why("the reply", ReleaseTypes.REPLIES, reply);
    }

    /** Present if the command that the leader failed to decode may be one of a later release. */
    public Optional<String> ofUndecodable(Throwable failure) {
        // The previous release can still decide the command, if the operator goes back to it.
        if (retiring) {
            return Optional.of(
                    "the leader's release cannot read the command, and has names in retired() that"
                            + " other nodes still use: "
                            + ExceptionText.message(failure));
        }
        return TypeGate.unknownName(failure)
                .map(
                        name ->
                                "the leader's release does not know "
                                        + name
                                        + ": upgrade "
                                        + String.join(", ", readers.alike()));
    }

    /** For a decision that could not read its entity, or not store it for all readers. */
    public String of(AwaitsUpgrade failure) {
        return FailureText.of(failure)
                + ": "
                + (failure.unknown().isPresent()
                        ? "upgrade " + String.join(", ", readers.alike())
                        : readers.remedy());
    }

    private Optional<String> why(String subject, String role, Object value) {
        return gate.unreadable(role, value)
                .map(
                        what ->
                                subject
                                        + " has "
                                        + what
                                        + ", which not all nodes can read yet: "
                                        + readers.remedy());
    }
}
