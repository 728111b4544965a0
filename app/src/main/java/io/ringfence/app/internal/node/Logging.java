package io.ringfence.app.internal.node;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Changes how this process writes its log to the console. */
public final class Logging {
    private static final String STANDARD_ERROR = "System.err";

    private Logging() {}

    /** Logs in JSON, one object per line. */
    public static void useJson() {
        useJson((LoggerContext) LoggerFactory.getILoggerFactory());
    }

    static void useJson(LoggerContext context) {
        toConsole(context, console -> console.setEncoder(json(context)));
    }

    /** Logs to standard error, because standard output carries the command's result. */
    public static void useStandardError() {
        useStandardError((LoggerContext) LoggerFactory.getILoggerFactory());
    }

    static void useStandardError(LoggerContext context) {
        toConsole(
                context,
                console -> {
                    console.setTarget(STANDARD_ERROR);
                    console.start();
                });
    }

    private static void toConsole(
            LoggerContext context, Consumer<ConsoleAppender<ILoggingEvent>> change) {
        context.getLogger(Logger.ROOT_LOGGER_NAME)
                .iteratorForAppenders()
                .forEachRemaining(
                        appender -> {
                            if (appender instanceof ConsoleAppender<ILoggingEvent> console) {
                                change.accept(console);
                            }
                        });
    }

    private static JsonEncoder json(LoggerContext context) {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context);
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithContext(false);
        encoder.setWithSequenceNumber(false);
        encoder.start();
        return encoder;
    }
}
