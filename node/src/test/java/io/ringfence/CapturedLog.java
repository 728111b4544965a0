package io.ringfence;

import akka.actor.typed.ActorSystem;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;

/**
 * What a logger and its children log until the capture is closed. No level changes, so tests that
 * run at the same time can capture the same logger.
 */
public final class CapturedLog extends TurboFilter implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final String name;
    private final Level least;
    private final BooleanSupplier wanted;

    public CapturedLog(String name, Level least) {
        this(name, least, () -> true);
    }

    /**
     * @param wanted is called on the thread that logs
     */
    public CapturedLog(String name, Level least, BooleanSupplier wanted) {
        this.name = name;
        this.least = least;
        this.wanted = wanted;
        start();
        loggers().addTurboFilter(this);
    }

    /**
     * Captures only what the actors of those systems log through their context's {@code getLog}.
     */
    public static CapturedLog of(Class<?> actor, Level least, List<ActorSystem<Void>> systems) {
        List<String> addresses = systems.stream().map(each -> each.address().toString()).toList();
        return new CapturedLog(
                actor.getName(),
                least,
                () -> addresses.contains(String.valueOf(MDC.get("akkaAddress"))));
    }

    /** SLF4J holds this lock while it starts, and gives other threads a substitute meanwhile. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    private static LoggerContext loggers() {
        synchronized (LoggerFactory.class) {
            return (LoggerContext) LoggerFactory.getILoggerFactory();
        }
    }

    /** The messages in order, each with the stack of its exception. A test may clear the list. */
    public List<String> lines() {
        return lines;
    }

    public String text() {
        return String.join("\n", lines);
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] all, Throwable e) {
        boolean matches = logger.getName().startsWith(name) && level.isGreaterOrEqual(least);
        if (!matches) return FilterReply.NEUTRAL;
        // Without a format, the caller asks whether the level is enabled.
        if (format == null) return FilterReply.ACCEPT;
        if (wanted.getAsBoolean()) {
            LoggingEvent event = new LoggingEvent(Logger.FQCN, logger, level, format, e, all);
            String stack = ThrowableProxyUtil.asString(event.getThrowableProxy());
            lines.add(event.getFormattedMessage() + stack);
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        loggers().getTurboFilterList().remove(this);
    }
}
