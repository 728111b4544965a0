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
    void legacySettingNamesApply() {
        String earlier =
                """
                ringfence.http.actor-system.akka.http.server {
                  idle-timeout = infinite, linger-timeout = 2 s, max-connections = 7, backlog = 8
                  parsing.max-uri-length = 9k, server-header = mine
                }
                ringfence.http.client-memory = 1 MiB
                """;
        assertThat(of(earlier))
                .isEqualTo(
                        new ConnectionSettings(
                                Duration.ofDays(20),
                                Duration.ofSeconds(2),
                                7,
                                8,
                                9 * 1024,
                                "mine",
                                1 << 20));
    }

    @Test
    void clientMemoryIsAShareOfTheBudgetUnlessItWasRaised() {
        String budget = "ringfence.heap.budget = 100 MiB\n";
        assertThat(of(budget).memoryBytesMax()).isEqualTo(12 << 20);
        assertThat(of(budget + "ringfence.http.client-memory = 65 MiB").memoryBytesMax())
                .isEqualTo(65 << 20);
    }

    @Test
    void currentSettingNamesApply() {
        assertThat(of("ringfence.http.max-connections = 7").max()).isEqualTo(7);
        assertThat(of("").idle()).isEqualTo(Duration.ofSeconds(75));
    }
}
