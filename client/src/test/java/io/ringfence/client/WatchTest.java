package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Watches on a node that stays up. {@link FailoverTest} covers node failures. */
class WatchTest {
    private static final Duration WITHIN = Duration.ofSeconds(20);

    private static HttpGroup node;
    private static RegistryClient client;

    @BeforeAll
    static void connect() {
        node = HttpGroup.serving("ringfence.registry.value-bytes-max = 4000");
        client = RegistryClient.connect(ClientSettings.of(node.url()).withTimeout(WITHIN));
    }

    @AfterAll
    static void end() {
        client.close();
        node.close();
    }

    @Test
    void aWatchContinuesAListing() {
        client.put("list/a", "1").orElseThrow();
        Listing listing = client.list("list/").orElseThrow();
        byte[] bytes = {-1, 0};
        client.put("list/b", bytes).orElseThrow();
        try (Watch watch = client.watch("list/", listing.at().index() + 1)) {
            List<Change> changes = watch.next(WITHIN).orElseThrow();
            assertThat(changes).extracting(Change::key).containsExactly("list/b");
            assertThat(changes.get(0).value().orElseThrow().value()).isEqualTo(bytes);
            assertThat(watch.next(Duration.ofMillis(300)).orElseThrow()).isEmpty();
        }
    }

    @Test
    void theChangesOfOneCommandArriveTogether() {
        try (Watch watch = client.watch("both/").orElseThrow()) {
            client.submit(
                            Transaction.when()
                                    .then(
                                            Operation.put("both/1", "x"),
                                            Operation.put("both/2", "y")))
                    .orElseThrow();
            assertThat(watch.next(WITHIN).orElseThrow())
                    .extracting(Change::key)
                    .containsExactly("both/1", "both/2");
        }
    }

    @Test
    void changesThatAreNoLongerKeptAreGone() {
        long first = client.put("gone/first", "x").orElseThrow().index();
        for (int i = 0; i < 30; i++) client.put("gone/" + i, new byte[4_000]).orElseThrow();
        try (Watch watch = client.watch("gone/", first)) {
            Outcome<List<Change>> outcome = watch.next(WITHIN);
            assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
            Rejection rejection = ((Outcome.Rejected<List<Change>>) outcome).rejection();
            assertThat(rejection).isInstanceOf(Rejection.ChangesGone.class);
            assertThat(((Rejection.ChangesGone) rejection).first()).isGreaterThan(first);
        }
    }

    @Test
    void closingAWatchUnblocksItsReader() throws Exception {
        Watch watch = client.watch("closed/").orElseThrow();
        client.put("closed/1", "x").orElseThrow();
        assertThat(watch.next(WITHIN).orElseThrow()).hasSize(1);
        CompletableFuture<Outcome<List<Change>>> waiting =
                CompletableFuture.supplyAsync(() -> watch.next(Duration.ofMinutes(5)));
        watch.close();
        assertThat(waiting.get(WITHIN.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(Outcome.Rejected.class);
    }
}
