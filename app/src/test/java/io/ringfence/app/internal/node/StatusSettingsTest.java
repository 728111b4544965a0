package io.ringfence.app.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.app.internal.node.NodeSettings.HttpAddress;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The URL to which other nodes' status pages link. */
class StatusSettingsTest {
    private static NodeSettings settings(String host, String http) {
        return new NodeSettings(
                ReplicaId.of("r1"),
                List.of("r1"),
                new HostPort(host, 25520),
                Optional.empty(),
                List.of(new HostPort(host, 25520)),
                List.of(),
                new HttpAddress(http, 0),
                Protection.NONE,
                Path.of("data"),
                Optional.empty(),
                Optional.empty(),
                ConfigFactory.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, http://127.0.0.1:8081/",
        "10.0.0.4, 10.1.0.4, http://10.1.0.4:8081/",
        "10.0.0.4, 0.0.0.0, http://10.0.0.4:8081/",
        "10.0.0.4, 127.0.0.1, ''"
    })
    void onlyAReachableStatusPageIsAdvertised(String host, String http, String page) {
        assertThat(StatusSettings.of(settings(host, http), 8081).getString("ringfence.status.page"))
                .isEqualTo(page);
    }
}
