package io.ringfence.hosts;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaHost;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import org.junit.jupiter.api.Test;

/** An actor system without a {@link ReplicaHost} creates no group on a network unasked either. */
class InitializeWithoutHostTest {
    /** Not a loopback address, although all traffic stays on loopback. */
    private static final Config NETWORK =
            ConfigFactory.parseString(
                    "akka.remote.artery.bind.hostname = \"0.0.0.0\", ringfence.trusted-network ="
                            + " on");

    @Test
    void theGroupWaitsForInitialize() {
        try (TestNode node = TestNode.start("r1", Disk.empty(), new Counter(), NETWORK, "r1")) {
            node.join(node);
            node.await(
                    () ->
                            assertThat(node.group().serving().toString())
                                    .contains("is not initialized", "r1 has no data"));

            assertThat(done(Ringfence.get(node.system()).initialize(TIMEOUT))).hasSize(1);
            assertThat(node.done("1")).isEqualTo(1);
        }
    }
}
