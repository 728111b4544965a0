package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapLogTest {
    private final Logger logger = new LoggerContext().getLogger("heap");
    private final HeapLog log = new HeapLog(logger);

    private List<String> logged(HeapLevel level, long percent, long minute) {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        log.measured(new HeapReading(level, percent << 20, 100 << 20, 70 << 20), minute * 60_000);
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void eachChangeIsLoggedAndAWarningIsRepeatedEachHour() {
        assertThat(logged(HeapLevel.ROOM, 40, 100)).isEmpty();
        assertThat(logged(HeapLevel.WARNING, 52, 101))
                .containsExactly(
                        "the heap is filling up: this node has used 52 % of its heap (52 of 100"
                                + " MiB), and is full at 70 MiB. Delete data, or give the JVM more"
                                + " heap (-Xmx)");
        assertThat(logged(HeapLevel.GIVING_BACK, 62, 160)).isEmpty();
        assertThat(logged(HeapLevel.GIVING_BACK, 62, 161)).hasSize(1);
        assertThat(logged(HeapLevel.FULL, 71, 162).get(0)).startsWith("this node is full");
        assertThat(logged(HeapLevel.CRITICAL, 81, 163).get(0)).contains("may grow");
        assertThat(logged(HeapLevel.FULL, 71, 164)).isEmpty();
        assertThat(logged(HeapLevel.WARNING, 52, 165).get(0)).contains("is no longer full");
        assertThat(logged(HeapLevel.ROOM, 40, 166).get(0)).contains("has room again");
        assertThat(logged(HeapLevel.ROOM, 40, 300)).isEmpty();
    }
}
