package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A client has the addresses of two groups of one name. */
class OtherGroupTest {
    @Test
    void aClientDoesNotFailOverToAnotherGroup() throws Throwable {
        try (HttpGroup own = HttpGroup.serving();
                HttpGroup other = HttpGroup.serving();
                RegistryClient client =
                        RegistryClient.connect(
                                ClientSettings.of(own.url(), other.url())
                                        .withTimeout(Duration.ofSeconds(30)))) {
            other.whileDown(() -> client.put("k", "ours").orElseThrow());

            own.whileDown(
                    () ->
                            assertThat(client.withTimeout(Duration.ofSeconds(1)).get("k"))
                                    .isInstanceOf(Outcome.Rejected.class));

            assertThat(client.get("k").orElseThrow().orElseThrow().text()).isEqualTo("ours");
        }
    }
}
