package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveryTest {
    private static final URI NODE = URI.create("http://one.example:8081");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://node_2:8081",
                "http://a b:8081",
                "http://",
                "https://two.example",
                "http://localhost:8081"
            })
    void anAddressThatTheClientCannotUseIsSkipped(String page) {
        assertThat(Discovery.isUsable(page, NODE)).isFalse();
    }

    @Test
    void anAddressWithTheSameSchemeIsUsed() {
        assertThat(Discovery.isUsable("http://two.example:8081", NODE)).isTrue();
    }
}
