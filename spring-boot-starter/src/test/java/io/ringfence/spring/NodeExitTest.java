package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.ringfence.ReplicaHost;
import io.ringfence.TestPorts;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.group.Poisoned;
import io.ringfence.protocol.MemberChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.ExitCodeEvent;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;

/** Two applications, which have addresses as their hosts and names as their seeds. */
@Tag("ci")
class NodeExitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final List<Integer> ports = List.of(TestPorts.free(), TestPorts.free());

    @TempDir private Path directory;

    static final class Total implements EventSourced<Long, Long, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long total, Context context, Long amount) {
            return Decision.persist(amount, total + amount);
        }

        @Override
        public Long apply(Long total, Long amount) {
            return total + amount;
        }
    }

    @ImportAutoConfiguration(RingfenceAutoConfiguration.class)
    static class Application {
        @Bean
        Total total() {
            return new Total();
        }
    }

    private final class Node implements AutoCloseable {
        private final List<Object> reported = new CopyOnWriteArrayList<>();
        private final CompletableFuture<List<Object>> closed = new CompletableFuture<>();
        private final ConfigurableApplicationContext context;
        private final ReplicaHost<?, ?> host;

        Node(int number) {
            context =
                    new SpringApplicationBuilder(Application.class)
                            .bannerMode(Banner.Mode.OFF)
                            .registerShutdownHook(false)
                            .properties(
                                    "ringfence.replica=r" + number,
                                    "ringfence.voters=r1,r2",
                                    "ringfence.node.host=127.0.0.1",
                                    "ringfence.node.port=" + ports.get(number - 1),
                                    "ringfence.node.seeds=localhost:"
                                            + ports.get(0)
                                            + ",localhost:"
                                            + ports.get(1),
                                    "ringfence.node.http-port=-1",
                                    "ringfence.node.data-dir=" + directory.resolve("r" + number),
                                    "akka.cluster.seed-node-timeout=500ms")
                            .run();
            host = context.getBean(ReplicaHost.class);
            context.addApplicationListener(this::onEvent);
        }

        private void onEvent(ApplicationEvent event) {
            if (event instanceof ExitCodeEvent exit) reported.add(exit.getExitCode());
            if (event instanceof AvailabilityChangeEvent<?> change
                    && change.getState() instanceof LivenessState liveness) {
                reported.add(liveness);
            }
            if (event instanceof ContextClosedEvent) closed.complete(reported);
        }

        @Override
        public void close() {
            context.close();
        }
    }

    @Test
    void anApplicationShutsDownWhenItsReplicaIsRemovedAndReportsExitCodeOneWhenItFails() {
        try (Node first = new Node(1);
                Node second = new Node(2)) {
            TestProbe.create(first.host.system())
                    .awaitAssert(
                            TIMEOUT,
                            () -> assertThat(remove(first, "r2")).isInstanceOf(Outcome.Done.class));

            assertThat(second.closed)
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(List.of(LivenessState.BROKEN));
            assertThat(first.closed).isNotDone();

            CoordinatedShutdown.get(first.host.system()).runAll(new Poisoned("total", "damaged"));

            assertThat(first.closed)
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(List.of(LivenessState.BROKEN, 1));
        }
    }

    private static Outcome<?> remove(Node at, String replica) {
        return at.host
                .group()
                .thenCompose(group -> group.change(MemberChange.remove(replica), TIMEOUT))
                .toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
