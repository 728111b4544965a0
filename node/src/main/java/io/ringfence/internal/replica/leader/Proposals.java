package io.ringfence.internal.replica.leader;

import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;

/** Turns operations into the messages that {@link LeaderRules} takes. */
final class Proposals {
    private Proposals() {}

    /** {@code number} identifies the request within the leader. */
    static Message of(Operation operation, long number, GroupContext shared) {
        if (operation instanceof Operation.Command m) {
            Payload command = shared.decisions().marked(m.payload());
            return new Local.Propose(number, command, m.session(), m.metadata());
        }
        if (operation instanceof Operation.Acknowledge m) {
            MachineMessage.Acknowledge decoded = EffectsCodec.acknowledge(number, m.payload());
            if (EffectsCodec.isAcceptance(m.payload())) {
                shared.effects().accept(decoded.acknowledgement().outbox());
            }
            return decoded;
        }
        if (operation instanceof Operation.Confirm) return new Local.Read(number);
        if (operation instanceof Operation.Mark m) {
            return new Local.MarkSnapshot(number, m.purgesUpTo());
        }
        if (operation instanceof Operation.Activate) return new Local.Activate(number);
        if (operation instanceof Operation.MarkKind m) {
            return new Local.MarkKind(number, m.change());
        }
        if (operation instanceof Operation.Members) return new Local.Read(number);
        if (operation instanceof Operation.ChangeMembers m) {
            return MembersFormat.change(number, m.payload());
        }
        if (operation instanceof Operation.OpenSession) {
            return new Local.OpenSession(number, shared.settings().sessions());
        }
        if (operation instanceof Operation.CloseSession m) {
            return new Local.CloseSession(number, m.id());
        }
        throw new AssertionError("no message for " + operation);
    }
}
