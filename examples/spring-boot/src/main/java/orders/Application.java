package orders;

import io.micrometer.core.instrument.MeterRegistry;
import io.ringfence.Group;
import io.ringfence.Readiness;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.nio.file.Path;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** A service with a replica of the counter that numbers its orders. */
@SpringBootApplication
@EnableConfigurationProperties(Application.Node.class)
public class Application {
    @ConfigurationProperties("orders")
    record Node(String replica, String address, String[] voters, String[] seeds) {}

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }

    @Bean
    ReplicaHost<CounterCommand, CounterReply> orders(Node node, MeterRegistry metrics)
            throws InterruptedException {
        var group = Group.of("orders", AtomicCounter.machine()).withVoters(node.voters());
        return ReplicaSetup.of(group, Path.of("data", node.replica()))
                .withNode(node.replica(), node.address())
                .withSeeds(node.seeds())
                .withMetrics(metrics)
                .withoutShutdownHook()
                .start();
    }

    @Bean
    HealthIndicator ringfence(ReplicaHost<?, ?> host) {
        return () -> {
            Readiness now = host.readiness().toCompletableFuture().join();
            Health.Builder health = now.ready() ? Health.up() : Health.outOfService();
            return health.withDetail("reason", now.reason()).build();
        };
    }
}
