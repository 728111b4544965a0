package jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.support.Console;
import io.ringfence.client.RegistryClient;
import io.ringfence.http.OperatorHttp;
import io.ringfence.spring.RingfenceTest;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

@RingfenceTest(properties = "jobs.database=target/database-${random.uuid}")
class OtherModulesTest {
    @Autowired OperatorHttp http;

    @Test
    void theClientAndTheCommandsReachANode() {
        String url = "http://127.0.0.1:" + http.port();
        try (RegistryClient client = RegistryClient.connect(url)) {
            assertThat(client.get("key").toString()).contains("/v1/");
        }
        var console = new Console(System.out, System.err);
        assertThat(Execution.run(console, Map.of(), "outbox", "list", "--url", url)).isZero();
    }
}
