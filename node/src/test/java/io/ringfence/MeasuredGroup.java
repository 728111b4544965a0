package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three nodes in this JVM, each with its PostgreSQL, for measurements. */
final class MeasuredGroup<C, R> implements AutoCloseable {
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    private final List<ReplicaHost<C, R>> hosts = new ArrayList<>();
    private final List<GroupHandle<C, R>> nodes = new ArrayList<>();

    /** With two CPUs, the default executor would start a thread for each request. */
    private final ExecutorService clients = Executors.newSingleThreadExecutor();

    /** Returns when each node takes requests. */
    static <S, C, R> MeasuredGroup<C, R> start(Group<S, C, R> group, Path root)
            throws IOException, InterruptedException {
        MeasuredGroup<C, R> started = new MeasuredGroup<>();
        List<Integer> ports = ports();
        for (int i = 0; i < VOTERS.length; i++) started.hosts.add(start(group, root, i, ports));
        for (ReplicaHost<C, R> host : started.hosts) {
            started.nodes.add(host.group().toCompletableFuture().join());
        }
        return started;
    }

    List<GroupHandle<C, R>> nodes() {
        return nodes;
    }

    @Override
    public void close() {
        hosts.forEach(ReplicaHost::close);
        clients.shutdown();
    }

    /** Sends requests to the nodes round-robin, with that many in flight. */
    double perSecond(int outstanding, Function<GroupHandle<C, R>, CompletionStage<Outcome<R>>> take)
            throws InterruptedException {
        long begun = System.nanoTime();
        AtomicLong asked = new AtomicLong();
        AtomicLong done = new AtomicLong();
        CountDownLatch ended = new CountDownLatch(outstanding);
        class Client {
            void next() {
                if (System.nanoTime() - begun > TURN.toNanos()) {
                    ended.countDown();
                    return;
                }
                int node = (int) (asked.getAndIncrement() % nodes.size());
                take.apply(nodes.get(node))
                        .whenCompleteAsync(
                                (outcome, failure) -> {
                                    if (outcome instanceof Outcome.Done) done.incrementAndGet();
                                    next();
                                },
                                clients);
            }
        }
        for (int i = 0; i < outstanding; i++) new Client().next();
        ended.await();
        double seconds = (System.nanoTime() - begun) / 1e9;
        assertThat(done.get()).isEqualTo(asked.get());
        return done.get() / seconds;
    }

    private static <S, C, R> ReplicaHost<C, R> start(
            Group<S, C, R> group, Path root, int number, List<Integer> ports)
            throws InterruptedException {
        Config settings =
                ConfigFactory.parseString(
                        """
                        ringfence.replica = %s
                        akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                        akka.cluster.seed-nodes = ["akka://ringfence@127.0.0.1:%d"]
                        """
                                .formatted(VOTERS[number], ports.get(number), ports.get(0)));
        return ReplicaHost.start(
                group.withVoters(VOTERS), root.resolve(group.name() + VOTERS[number]), settings);
    }

    static List<Integer> ports() {
        return Stream.generate(TestPorts::free).limit(VOTERS.length).toList();
    }
}
