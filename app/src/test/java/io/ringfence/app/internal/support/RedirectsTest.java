package io.ringfence.app.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.client.HttpResponse;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which redirects take a command, and its token, to another node. Nothing is sent. */
class RedirectsTest {

    private static final String HERE = "https://r1.example/groups/g-1";

    private static Optional<URI> target(String from, int status, String location) {
        return Redirects.target(
                URI.create(from),
                new HttpResponse(status, Map.of("Location", location), new byte[0]));
    }

    @Test
    void theSamePartitionIsFollowedAlsoBehindAPrefix() {
        assertThat(target(HERE, 307, "https://r2.example/rf/groups/g-1/v1/x?a=/groups/g-2/"))
                .contains(URI.create("https://r2.example/rf/groups/g-1"));
    }

    @Test
    void noOtherRedirectIsFollowed() {
        assertThat(target(HERE, 302, "https://r2.example/groups/g-1/v1/status")).isEmpty();
        assertThat(target(HERE, 307, "https://r2.example/groups/g-2/v1/status")).isEmpty();
        assertThat(target(HERE, 307, "https://login.example/?to=/groups/g-1/v1/status")).isEmpty();
        assertThat(target("https://r1.example", 307, "https://r2.example/groups/g-1/")).isEmpty();
    }

    @Test
    void theTokenKeepsItsTlsAndStaysAwayFromTheOperatorsOwnMachine() {
        assertThatThrownBy(() -> target(HERE, 307, "http://r2.example/groups/g-1/v1/status"))
                .hasMessageContaining("does not use TLS");
        for (String host : new String[] {"localhost", "127.0.0.1", "[::1]"}) {
            assertThatThrownBy(() -> target(HERE, 307, "https://" + host + ":1/groups/g-1/v1/x"))
                    .hasMessageContaining("only on its own machine");
        }
    }
}
