package io.ringfence.internal.replica.context;

import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import java.util.List;
import org.slf4j.Logger;

/** Logs each message and decision of the rules at level DEBUG, one line each. */
public final class RuleLog {
    private RuleLog() {}

    public static void decided(
            Logger logger, Object who, List<Message> messages, LeaderDecision decision) {
        // Ticks are frequent, and most have no effect.
        if (messages.get(0) instanceof Local.Tick && decision.actions().isEmpty()) return;
        if (!logger.isDebugEnabled()) return;
        messages.forEach(m -> logger.debug("{} receives {}", who, MessageLines.message(m)));
        decision.actions().forEach(a -> logger.debug("  {}", LeaderLines.action(a)));
    }

    public static void decided(
            Logger logger, Object who, List<Message> messages, ReplicaDecision decision) {
        if (messages.get(0) instanceof Local.Tick || !logger.isDebugEnabled()) return;
        messages.forEach(m -> logger.debug("{} receives {}", who, MessageLines.message(m)));
        decision.events().forEach(e -> logger.debug("  write {}", ReplicaLines.event(e)));
        decision.actions().forEach(a -> logger.debug("  {}", ReplicaLines.action(a)));
    }
}
