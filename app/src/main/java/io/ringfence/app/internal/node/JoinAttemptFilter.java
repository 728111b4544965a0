package io.ringfence.app.internal.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Drops Akka's warning for each attempt to join, of which a node makes two a second while the other
 * nodes start. Its logger also reports why a join fails for good, so no level can select it.
 */
public final class JoinAttemptFilter extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
        boolean attempt =
                event.getLoggerName().equals("akka.cluster.Cluster")
                        && event.getFormattedMessage().contains("Couldn't join seed nodes after");
        return attempt ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
