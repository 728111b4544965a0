package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import akka.stream.ThrottleMode;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.EntityMessage;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.internal.node.partition.NodePartitions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits and streams that outlive leaders, replicas and actor systems. */
@Tag("ci")
class WaitFaultsTest {
    private static final Duration LONG = TIMEOUT.multipliedBy(3);
    private static final int IMPORTED = 50;
    private static final Stock.Add ONE = new Stock.Add("tea", 1);

    @TempDir Path root;

    private final List<Long> tested = new CopyOnWriteArrayList<>();
    private Group<?, ?, ?> shop;
    private TestHosts hosts;

    @AfterEach
    void stop() {
        hosts.crashAll();
    }

    private void start(String... nodes) {
        shop = Shop.group().withVoters(nodes);
        hosts = new TestHosts(root, TestSettings.PARTITIONS, shop.voters());
        for (String node : nodes) hosts.start(node, shop);
    }

    private NodePartitions<?, ?> partitions(String node) {
        return Internals.of(hosts.host(node).partitioned(shop)).current().orElseThrow();
    }

    /** Returns once the wait has seen the state after its command. */
    private CompletionStage<Outcome<Long>> waitAt(String node, Predicate<Long> condition) {
        var wait =
                hosts.host(node)
                        .entities(Stock.class)
                        .submitAndAwait(ONE, LONG, n -> tested.add(n) && condition.test(n));
        await(() -> assertThat(tested).isNotEmpty());
        return wait;
    }

    private String leaderSeenBy(String node) {
        List<String> seen = new ArrayList<>();
        await(() -> seen.add(partitions(node).view().leader(0).orElseThrow()));
        return seen.get(0);
    }

    /** Takes a second, so that it is in flight during what follows. */
    private static CompletionStage<ImportProgress> importing(
            EntityClient<Long, ?, ?> stock, ActorSystem<?> system) {
        return Source.range(1, IMPORTED)
                .throttle(IMPORTED, Duration.ofSeconds(1), 1, ThrottleMode.shaping())
                .map(n -> ImportedEntity.of("in/" + n, 1L).withSequence(n))
                .via(stock.importFlow())
                .runWith(Sink.last(), system);
    }

    @Test
    void noChangeIsMissedThroughAMoveAndAFailover() throws InterruptedException {
        start("r1", "r2", "r3", "r4");
        done(hosts.host("r1").entities(Stock.class).state("tea", TIMEOUT));
        String drained = leaderSeenBy("r1");
        ReplicaHost<?, ?> host = hosts.host(drained);
        var stock = host.entities(Stock.class);
        var wait = waitAt(drained, n -> n == 0);
        List<Long> streamed = new CopyOnWriteArrayList<>();
        stock.watch("tea").runForeach(each -> streamed.add(each.what()), host.system());
        await(() -> assertThat(streamed).isNotEmpty());

        await(() -> done(partitions(drained).drain(drained, true, TIMEOUT)));
        await(
                () -> {
                    done(stock.submit(ONE, TIMEOUT));
                    assertThat(partitions(drained).replica(0)).isEmpty();
                });
        await(() -> assertThat(leaderSeenBy(drained)).isNotEqualTo(drained));
        ReplicaHost<?, ?> leader = hosts.host(leaderSeenBy(drained));
        var imported = importing(stock, host.system());
        leader.system().terminate();
        long last = 0;
        for (int i = 0; i < 20; i++) last = done(stock.submit(ONE, TIMEOUT));
        done(stock.submit(new Stock.Add("tea", -last), TIMEOUT));

        List<Long> all =
                LongStream.concat(LongStream.rangeClosed(1, last), LongStream.of(0))
                        .boxed()
                        .toList();
        assertThat(done(wait)).isZero();
        assertThat(tested).isEqualTo(all);
        await(() -> assertThat(streamed).isEqualTo(all));
        assertThat(imported)
                .succeedsWithin(LONG)
                .matches(totals -> totals.imported() + totals.unchanged() == IMPORTED);
        assertThat(done(stock.count("in/", TIMEOUT))).isEqualTo(IMPORTED);
    }

    @Test
    void aWaitOutlivesTheActorSystemAndEndsWithTheHost() throws InterruptedException {
        start("r1");
        ReplicaHost<?, ?> host = hosts.host("r1");
        var stock = host.entities(Stock.class);
        var wait = waitAt("r1", n -> n == 2);
        var firstRef = stock.ref();
        ActorSystem<?> first = host.system();
        Cluster cluster = Cluster.get(first);
        cluster.manager().tell(new Down(cluster.selfMember().address()));
        assertThat(first.getWhenTerminated()).succeedsWithin(TIMEOUT);

        done(stock.submit(ONE, TIMEOUT));
        TestProbe<Outcome<Long>> probe = TestProbe.create(host.system());
        assertThat(stock.ref()).isNotEqualTo(firstRef);
        stock.ref().tell(new EntityMessage.Submit<>(ONE, TIMEOUT, probe.ref()));
        assertThat(probe.receiveMessage(TIMEOUT).orElseThrow()).isEqualTo(3);
        assertThat(done(wait)).isEqualTo(2);

        tested.clear();
        var endless = waitAt("r1", any -> false);
        host.close();
        assertThat(endless).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Unknown.class);
        var local = ConfigFactory.parseString("akka.actor.provider = local");
        ActorSystem<Void> other = ActorSystem.create(Behaviors.empty(), "other", local);
        try {
            assertThat(importing(stock, other))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("the entity \"in/1\" cannot be imported")
                    .withRootCauseInstanceOf(NotDone.class);
        } finally {
            other.terminate();
        }
    }
}
