package io.ringfence.internal.replica.context;

import io.ringfence.protocol.internal.leader.LeaderDecision;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/** Logs what the rules do. At level DEBUG, each message and each decision is one line. */
public final class RuleLog {
    private RuleLog() {}

    /**
     * Logs a routine step that helps to explain elections and catch-ups. The level is INFO, or
     * DEBUG for the only voter of a group, which has neither.
     */
    public static void step(Logger logger, GroupContext shared, String format, Object... values) {
        if (shared.members().voters().equals(Set.of(shared.replica()))) {
            logger.debug(format, values);
        } else {
            logger.info(format, values);
        }
    }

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
