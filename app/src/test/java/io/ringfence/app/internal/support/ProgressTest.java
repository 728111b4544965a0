package io.ringfence.app.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final ByteArrayOutputStream said = new ByteArrayOutputStream();
    private long nanos = Long.MAX_VALUE - 5;
    private final Console.Progress progress =
            new Console.Progress(new PrintStream(said, true), "keys", 1_000, () -> nanos);

    private void at(int done, long millisLater) {
        nanos += Duration.ofMillis(millisLater).toNanos();
        progress.at(done);
    }

    @Test
    void progressIsPrintedOnceASecondAndAtTheEnd() {
        at(100, 999);
        at(200, 1);
        at(300, 500);
        at(700, 2_000);
        at(1_000, 10);
        assertThat(said.toString(UTF_8).lines())
                .containsExactly("200 of 1,000 keys", "700 of 1,000 keys", "1,000 of 1,000 keys");
    }

    @Test
    void filesAreAddedUpAndOneThatStartsAgainCountsOnce() {
        FileProgress files = new FileProgress(new PrintStream(said, true), "saved", () -> nanos);
        LongConsumer first = files.add("shop-0", 30_000_000);
        files.add("shop-1", 10_000_000).accept(9_000_000);
        nanos += Duration.ofSeconds(1).toNanos();
        first.accept(5_000_000);
        first.accept(6_000_000);
        LongConsumer second = files.add("shop-1", 10_000_000);
        nanos += Duration.ofSeconds(1).toNanos();
        first.accept(30_000_000);
        nanos += Duration.ofSeconds(1).toNanos();
        second.accept(10_000_000);

        assertThat(said.toString(UTF_8).lines())
                .containsExactly("14 of 40 MB saved", "30 of 40 MB saved");
    }

    @Test
    void aTotalOfNothingIsNotPrinted() {
        new Console.Progress(new PrintStream(said, true), "MB saved", 0, () -> nanos).at(0);

        assertThat(said.toString(UTF_8)).isEmpty();
    }
}
