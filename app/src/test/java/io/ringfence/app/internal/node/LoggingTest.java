package io.ringfence.app.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces the standard streams")
class LoggingTest {
    private final ByteArrayOutputStream answer = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @Test
    void logsStayOutOfStandardOutput() {
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(new PrintStream(answer, true));
        System.setErr(new PrintStream(errors, true));
        try {
            Logger root = logger();
            root.warn("before");
            Logging.useStandardError(root.getLoggerContext());
            root.warn("after");
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        assertThat(answer).hasToString("before\n");
        assertThat(errors).hasToString("after\n");
    }

    @Test
    void akkaIsSilentAboutEachAttemptToJoinButNotAboutAFailure() throws JoranException {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(Logging.class.getResource("/io/ringfence/app/logback.xml"));
        Logger cluster = context.getLogger("akka.cluster.Cluster");
        PrintStream out = System.out;
        System.setOut(new PrintStream(answer, true));
        try {
            cluster.warn("{}", "Couldn't join seed nodes after [2] attempts, will try again.");
            cluster.warn("{}", "Couldn't join seed nodes because of incompatible configuration");
        } finally {
            System.setOut(out);
        }
        assertThat(answer.toString(UTF_8)).hasLineCount(1).contains("incompatible");
    }

    @Test
    void theConsoleLogCanBeJson() throws IOException {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        root.addAppender(console);

        Logging.useJson(context);
        Object[] arguments = {"r1"};
        byte[] line =
                console.getEncoder()
                        .encode(
                                new LoggingEvent(
                                        "", root, Level.WARN, "{} waits", null, arguments));
        JsonNode json = new ObjectMapper().readTree(line);
        assertThat(json.path("level").asText()).isEqualTo("WARN");
        assertThat(json.path("formattedMessage").asText()).isEqualTo("r1 waits");
        assertThat(line).endsWith((byte) '\n');
    }

    private static Logger logger() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg\n");
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(encoder);
        console.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.addAppender(console);
        return root;
    }
}
