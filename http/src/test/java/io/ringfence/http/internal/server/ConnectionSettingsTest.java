package io.ringfence.http.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectionSettingsTest {
    private static ConnectionSettings of(String settings) {
        return ConnectionSettings.of(
                ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()).resolve());
    }

    @Test
    void clientMemoryIsAShareOfTheBudgetUnlessItWasRaised() {
        String budget = "ringfence.heap.budget = 100 MiB\n";
        assertThat(of(budget).memoryBytesMax()).isEqualTo(12 << 20);
        assertThat(of(budget + "ringfence.http.client-memory = 65 MiB").memoryBytesMax())
                .isEqualTo(65 << 20);
    }

    @Test
    void theSettingsApply() {
        assertThat(of("ringfence.http.max-connections = 7").max()).isEqualTo(7);
        assertThat(of("").idle()).isEqualTo(Duration.ofSeconds(75));
    }
}
