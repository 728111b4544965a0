package io.ringfence.internal.replica.leader;

import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Roster;
import java.util.ArrayList;
import java.util.List;

/** A replica without a journal and a state machine, for {@link LeaderWarmup}. */
final class MemoryReplica {
    private final ReplicaRules rules;
    private ReplicaState state;
    private VolatileState volatileState = VolatileState.NONE;

    MemoryReplica(Roster roster, ReplicaId id, long electionTimeoutMillis) {
        this.rules = ReplicaRules.of(roster, electionTimeoutMillis);
        this.state = ReplicaState.blank(id);
        on(new Local.Start(id.name()));
    }

    /** Returns the responses to a leader's message. Both are serialized, as between nodes. */
    List<Response> deliver(Message message) {
        return on(copy(message)).stream().map(answer -> (Response) copy(answer)).toList();
    }

    private static Message copy(Message message) {
        return MessageCodec.decode(MessageCodec.encode(message));
    }

    /** Handles a local message, without serialization. */
    List<Response> on(Message message) {
        ReplicaDecision decision = rules.on(state, volatileState, message);
        state = ReplicaRules.fold(state, decision.events());
        List<Response> answers = new ArrayList<>();
        for (Action action : decision.actions()) {
            if (action instanceof Action.Keep keep) volatileState = keep.volatileState();
            if (action instanceof Action.Reply reply) answers.add(reply.response());
        }
        return answers;
    }

    Log log() {
        return state.log();
    }
}
