package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RingfenceClientTest {
    private static final Config MEMBER =
            ConfigFactory.parseString(
                            """
                            akka.actor.provider = cluster
                            akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                            """)
                    .withFallback(ConfigFactory.load());

    /** Artery would drop such a command silently. */
    @Test
    void anEqualCodecGetsTheSameClientWhichRejectsACommandLargerThanAFrame() {
        ActorTestKit service = ActorTestKit.create(MEMBER);
        try {
            RingfenceClient client = RingfenceClient.get(service.system());
            var registry = client.group("registry", Registry.codec());
            assertThat(client.group("registry", Registry.codec())).isSameAs(registry);
            Outcome<RegistryReply> outcome =
                    registry.submit(new Put("k", new byte[200 * 1024]), Duration.ofSeconds(5))
                            .toCompletableFuture()
                            .join();
            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            o -> assertThat(o.rejection().toString()).contains("bytesMax=196608"));
        } finally {
            service.shutdownTestKit();
        }
    }

    /** A leader task is interrupted at any moment, also while a client's actor is starting. */
    @Test
    void aNewClientTakesTheRequestOfAnInterruptedThread() {
        ActorTestKit service = ActorTestKit.create(MEMBER);
        try {
            RingfenceClient client = RingfenceClient.get(service.system());
            for (int i = 0; i < 50; i++) {
                Thread.currentThread().interrupt();
                var outcome =
                        client.group("registry" + i, Registry.codec())
                                .submit(new Put("k", new byte[1]), Duration.ofMinutes(1));

                assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
                assertThat(outcome).isNotDone();
            }
        } finally {
            Thread.interrupted();
            service.shutdownTestKit();
        }
    }
}
