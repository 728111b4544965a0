package io.ringfence.internal.leader;

import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.message.LeaderMessage;
import io.ringfence.internal.message.MembersFormat;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.MachineMessage;
import io.ringfence.protocol.message.Message;

/** Turns requests into the messages that {@link LeaderRules} takes. */
final class Proposals {
    private Proposals() {}

    /** {@code number} identifies the request within the leader. */
    static Message of(LeaderMessage request, long number, GroupContext shared) {
        if (request instanceof LeaderMessage.Submit m) {
            Payload command =
                    shared.published()
                            .laterCommands()
                            .marked(m.command(), shared.members()::replicas);
            return new Local.Propose(number, command, m.session(), m.metadata());
        }
        if (request instanceof LeaderMessage.Acknowledge m) {
            MachineMessage.Acknowledge decoded = EffectsCodec.acknowledge(number, m.request());
            if (EffectsCodec.isAcceptance(m.request())) {
                shared.decisions().effects().accept(decoded.acknowledgement().outbox());
            }
            return decoded;
        }
        if (request instanceof LeaderMessage.Confirm) return new Local.Read(number);
        if (request instanceof LeaderMessage.TakeSnapshot) return new Local.MarkSnapshot(number);
        if (request instanceof LeaderMessage.Activate) return new Local.Activate(number);
        if (request instanceof LeaderMessage.ChangeMembers m) {
            return m.change().size() == 0
                    ? new Local.Read(number)
                    : MembersFormat.change(number, m.change());
        }
        // Every release that can change the membership can also close sessions.
        boolean known = shared.published().allCanCloseSessions() || shared.members().haveChanged();
        if (request instanceof LeaderMessage.OpenSession) {
            return new Local.OpenSession(number, shared.settings().sessions(), known);
        }
        if (request instanceof LeaderMessage.Query m && m.closes()) {
            // Until every replica supports such entries, the session expires by its TTL instead.
            return known
                    ? new Local.CloseSession(number, SessionFormat.toClose(m.query()))
                    : new Local.Read(number);
        }
        throw new AssertionError("no message for " + request);
    }
}
