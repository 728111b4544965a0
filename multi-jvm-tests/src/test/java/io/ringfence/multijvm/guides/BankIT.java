package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClientAccess;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.SharedClasses;
import io.ringfence.multijvm.harness.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo of {@code examples/bank}, with four nodes. */
class BankIT {
    private static final Path EXAMPLE =
            Path.of("..", "examples", "bank", "src", "main").toAbsolutePath();
    private static final Duration WITHIN = Duration.ofMinutes(4);
    private static final int TRANSFERS = 20;
    private static final String TOTAL =
            "{\"accounts\":100,\"cents\":10000000,\"sent\":%1$d,\"received\":%1$d}"
                    .formatted(TRANSFERS);

    /** The bank uses four ports above each of this one, and 100 and 200 more. */
    private final int base = Ports.freeInARow(205);

    private final String[] archive = SharedClasses.options().toArray(String[]::new);

    @TempDir Path root;
    private Terminal bank;

    @AfterEach
    void stop() {
        if (bank != null) bank.end();
    }

    @Test
    void theTotalIsExactAfterTransfers() throws IOException {
        start(compile());

        for (int n = 1; n <= TRANSFERS; n++) {
            HttpPost request = new HttpPost(url("/transfer"));
            request.setEntity(
                    new StringEntity("account=a%d&to=a%d&cents=%d".formatted(n, 5 * n, n)));
            assertThat(send(request)).isEqualTo("done");
        }

        Await.until("the total is exact", WITHIN, () -> total().equals(TOTAL), this::total);
    }

    private static Path compile() throws IOException {
        try (Stream<Path> files = Files.walk(EXAMPLE.resolve("java"))) {
            return Application.compile(
                    "bank", NodeProcess.jar(), files.filter(Files::isRegularFile).toList());
        }
    }

    private void start(Path classes) {
        // Ringfence comes first, so that its class data sharing archive matches.
        String line =
                "java -Dbank.base-port=%d -cp '%s:%s:%s' bank.demo.Demo data"
                        .formatted(base, NodeProcess.jar(), classes, EXAMPLE.resolve("resources"));
        bank = Terminal.run(line, root, "bank", archive);
        Await.until(
                "the bank is ready",
                WITHIN,
                () -> bank.output().contains("Ready.") || !bank.isAlive(),
                bank::output);
        assertThat(bank.output()).contains("Ready.");
    }

    private String total() {
        return send(new HttpGet(url("/total")));
    }

    private static String send(HttpUriRequestBase request) {
        try {
            return new String(
                    ClientAccess.of(List.of()).http().send(request, WITHIN).body(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private URI url(String path) {
        return URI.create("http://127.0.0.1:" + (base + 1) + path);
    }
}
