package io.ringfence.app.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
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
    void aTotalOfNothingIsNotPrinted() {
        new Console.Progress(new PrintStream(said, true), "MB saved", 0, () -> nanos).at(0);

        assertThat(said.toString(UTF_8)).isEmpty();
    }
}
