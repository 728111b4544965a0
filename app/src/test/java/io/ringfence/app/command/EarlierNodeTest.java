package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.api.Change;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.WatchEnded;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.EntityOutbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A service without a replica is the seed, and outlives two changes of the number of partitions.
 */
@Tag("ci")
class EarlierNodeTest {
    private static final int ARTICLES = 12;

    @TempDir Path root;

    private final Terminal terminal = new Terminal();
    private final int seed = TestPorts.free();
    private final ActorSystem<Void> service = startService();
    private final EntityClient<Long, Stock.Command, Long> stock =
            RingfenceClient.get(service).entities("shop", new Stock());
    private final List<ReplicaHost<?, ?>> hosts = new ArrayList<>();
    private ReplicaHost<?, ?> host;
    private OperatorHttp http;

    @AfterEach
    void stopAll() {
        http.close();
        hosts.forEach(ReplicaHost::close);
        service.terminate();
        assertThat(service.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }

    @Test
    void theServiceLearnsEachNumberAndTheFrozenNodeThatReturnsTakesNothing() throws Exception {
        serve(start("r1", 1));
        assertThat(each(n -> stock.submit(new Stock.Add("a" + n, 10), TIMEOUT))).containsOnly(10L);

        change("n1", 3, false);
        assertThat(each(n -> stock.submit(new Stock.Add("a" + n, 10), TIMEOUT))).containsOnly(20L);

        ReplicaHost<?, ?> frozen = start("r1", 1);
        for (int round = 1; round <= 5; round++) order(round);
        assertThat(frozen.system().getWhenTerminated()).succeedsWithin(TIMEOUT);
        awaitStatus("The node r1 at", "belongs to an earlier group named shop");

        List<CompletableFuture<?>> earlierWatches = watch(15, -1);
        change("m1", 2, true);
        List<CompletableFuture<?>> watches = watch(15, 16);
        assertThat(each(n -> stock.submit(new Stock.Add("a" + n, 1), TIMEOUT))).containsOnly(16L);
        for (var watch : watches) assertThat(watch).succeedsWithin(TIMEOUT);
        for (var watch : earlierWatches) {
            assertThat(watch)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(WatchEnded.class);
        }
    }

    /** Each order sends a message to its stock, which sends one back. */
    private void order(int round) {
        var orders = host.entities(Order.class);
        assertThat(
                        each(
                                n ->
                                        orders.submitAndAwait(
                                                new Order.Place(round + "/" + n, "a" + n, 1),
                                                TIMEOUT,
                                                order -> order.status() != Order.Status.PLACED)))
                .allMatch(order -> order.status() == Order.Status.FILLED);
        assertThat(each(n -> host.entities(Stock.class).state("a" + n, TIMEOUT)))
                .containsOnly(20L - round);
        assertThat(each(n -> stock.state("a" + n, TIMEOUT))).containsOnly(20L - round);
    }

    /** Returns when each watch has seen the first number. A watch ends at the second. */
    private List<CompletableFuture<?>> watch(long first, long last) {
        List<CompletableFuture<?>> ends = new ArrayList<>();
        List<CompletableFuture<Long>> starts = new ArrayList<>();
        for (int n = 0; n < ARTICLES; n++) {
            CompletableFuture<Long> start = new CompletableFuture<>();
            starts.add(start);
            ends.add(
                    stock.watch("a" + n)
                            .map(Change::what)
                            .wireTap(start::complete)
                            .takeWhile(items -> items != last)
                            .runWith(Sink.ignore(), service)
                            .toCompletableFuture());
        }
        for (var start : starts) assertThat(start).succeedsWithin(TIMEOUT).isEqualTo(first);
        return ends;
    }

    private static <T> List<T> each(IntFunction<CompletionStage<Outcome<T>>> request) {
        return IntStream.range(0, ARTICLES).mapToObj(request).toList().stream()
                .map(outcome -> done(outcome))
                .toList();
    }

    /** A frozen node that keeps running stops when the later group serves. */
    private void change(String node, int partitions, boolean keepsRunning)
            throws IOException, InterruptedException {
        String backup = root.resolve("for-" + node).toString();
        online("backup", "--freeze", backup);
        http.close();
        ActorSystem<?> frozen = host.system();
        if (!keepsRunning) host.close();
        run(
                "restore",
                backup,
                "--partitions=" + partitions,
                "--replica=" + node,
                "--voters=" + node,
                "--data-dir=" + root.resolve(node));
        serve(start(node, partitions));
        assertThat(frozen.getWhenTerminated()).succeedsWithin(TIMEOUT);
    }

    private ReplicaHost<?, ?> start(String node, int partitions) throws InterruptedException {
        Group<?, ?, ?> group = Shop.group().withPartitions(partitions).withVoters(node);
        ReplicaHost<?, ?> started =
                ReplicaSetup.of(group, root.resolve(node))
                        .withOutbox(
                                group,
                                EntityOutbox.each(
                                        "orders",
                                        Order.Moved.class,
                                        (id, next) -> Optional.empty()))
                        .withOverrides(TestSettings.INSPECTED)
                        .withNode(node, "127.0.0.1:" + TestPorts.free())
                        .withSeeds("127.0.0.1:" + seed)
                        .start();
        hosts.add(started);
        return started;
    }

    private void serve(ReplicaHost<?, ?> next) throws IOException {
        host = next;
        http = OperatorHttp.start(host, "127.0.0.1", 0);
    }

    private ActorSystem<Void> startService() {
        Map<String, Object> own =
                Map.of(
                        "akka.remote.artery.canonical.port",
                        seed,
                        "akka.cluster.seed-nodes",
                        List.of("akka://ringfence@127.0.0.1:" + seed));
        return ActorSystem.create(
                Behaviors.empty(),
                "ringfence",
                ConfigFactory.parseMap(own).withFallback(TestSettings.service("service")));
    }

    private void awaitStatus(String... texts) {
        await(() -> assertThat(online("status")).contains(texts));
    }

    private String online(String... words) {
        Stream<String> node = Stream.of("--url=http://127.0.0.1:" + http.port(), "--timeout=30s");
        return run(Stream.concat(Stream.of(words), node).toArray(String[]::new));
    }

    private String run(String... words) {
        assertThat(terminal.run(Map.of(), words)).as(terminal::err).isEqualTo(Exit.OK);
        return terminal.out();
    }
}
