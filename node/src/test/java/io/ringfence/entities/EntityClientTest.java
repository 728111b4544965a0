package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.ActorAttributes;
import akka.stream.Supervision;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Consistency;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.WatchEnded;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Order.Status;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.EntityMessage;
import io.ringfence.entity.EntityResult;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.entity.internal.EntityReply;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.client.KindClient;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clients of three kinds, in two partitions on one node. */
class EntityClientTest {
    private static final int WAITS_MAX = 2_000;
    private static final int MORE_THAN_KEPT = 1_500;
    private static final String SETTINGS =
            "ringfence { client.requests = " + WAITS_MAX + ", watches.kept-size = 600 KiB }";
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Stock(), new Order(), new Basket())
                    .withPartitions(2)
                    .withVoters("r1");

    @TempDir static Path root;
    private static TestHosts hosts;
    private static ReplicaHost<?, ?> host;
    private static EntityClient<Long, Stock.Command, Long> stock;
    private static EntityClient<Order.State, Order.Command, Status> orders;

    /** Passes a client's calls on to the host. It counts the polls, and can hold them back. */
    private static final class Polls {
        final CompletableFuture<Void> released = new CompletableFuture<>();
        final AtomicInteger inFlight = new AtomicInteger();
        final AtomicInteger most = new AtomicInteger();
        private final Map<Object, Object> partitions = new ConcurrentHashMap<>();

        @SuppressWarnings("unchecked") // each group of entities has these types
        <S, C, R> EntityClient<S, C, R> client(Entity<S, C, ?, R> kind) {
            PartitionedClient<Object, EntityReply> observed =
                    proxy(
                            PartitionedClient.class,
                            (self, method, arguments) -> {
                                var result =
                                        (CompletionStage<?>)
                                                method.invoke(host.partitioned(SHOP), arguments);
                                return method.getName().equals("forKey")
                                        ? released.thenCombine(
                                                result,
                                                (none, real) ->
                                                        partitions.computeIfAbsent(
                                                                real, this::counting))
                                        : result;
                            });
            return new KindClient<>("shop", Kind.of(kind), observed, host::system, () -> false);
        }

        private Object counting(Object real) {
            return proxy(
                    GroupClient.class,
                    (self, method, arguments) -> {
                        Object result = method.invoke(real, arguments);
                        if (!(result instanceof CompletionStage<?> poll)) return result;
                        most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
                        return poll.whenComplete((outcome, none) -> inFlight.decrementAndGet());
                    });
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        Config settings = ConfigFactory.parseString(SETTINGS).withFallback(TestSettings.PARTITIONS);
        hosts = new TestHosts(root, settings, SHOP.voters());
        host = hosts.start("r1", SHOP);
        stock = host.entities(Stock.class);
        orders = host.entities(Order.class);
        done(stock.submit(new Stock.Add("tea", 1_000), TIMEOUT));
    }

    @AfterAll
    static void stop() {
        hosts.close();
    }

    private static Predicate<Order.State> is(Status status) {
        return state -> state.status() == status;
    }

    private static void move(String order, Status to) {
        done(orders.submit(new Order.Move(order, to), TIMEOUT));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
    }

    private static Rejection rejection(CompletionStage<? extends Outcome<?>> request) {
        return ((Outcome.Rejected<?>) join(request)).rejection();
    }

    private static String unknown(CompletionStage<? extends Outcome<?>> request) {
        return ((Outcome.Unknown<?>) join(request)).reason();
    }

    /** Adds one item for each number, in portions that a session takes. */
    private static void add(int count, IntFunction<String> article) {
        for (int from = 0; from < count; from += 500) {
            IntStream.range(from, Math.min(count, from + 500))
                    .mapToObj(n -> stock.submit(new Stock.Add(article.apply(n), 1), TIMEOUT))
                    .toList()
                    .forEach(TestMember::done);
        }
    }

    @Test
    void eachKindHasItsOwnStateForAKey() {
        assertThat(done(stock.submit(new Stock.Add("same", 3), TIMEOUT))).isEqualTo(3);
        assertThat(done(stock.state("same", TIMEOUT))).isEqualTo(3);
        assertThat(done(orders.state("same", TIMEOUT))).isEqualTo(new Order().empty());
        assertThat(host.entities(SHOP, Stock.class)).isSameAs(stock);
    }

    @Test
    void aQueryOfAnyConsistencyRepliesAndWritesNothing() {
        var baskets = host.entities(Basket.class);
        var put = baskets.submit(new Basket.Put("asked", List.of("tea", "milk")), TIMEOUT);
        assertThat(done(put)).isEqualTo(2);
        EntryId written = ((Outcome.Done<Integer>) join(put)).at();
        Basket.Size size = new Basket.Size("asked");
        List<Consistency> levels =
                List.of(
                        Consistency.LINEARIZABLE,
                        Consistency.LEASE,
                        Consistency.atLeast(written),
                        Consistency.LOCAL);

        for (Consistency level : levels) {
            assertThat(done(baskets.query(size, level, TIMEOUT))).isEqualTo(2);
            assertThat(done(baskets.queryIfExists(size, level, TIMEOUT))).contains(2);
        }
        assertThat(rejection(baskets.query(new Basket.Length("asked", 2), TIMEOUT)))
                .isEqualTo(new Rejection.Failed("no such item"));
        assertThat(rejection(baskets.query(new Basket.Clear("asked"), TIMEOUT)).toString())
                .contains("submit it");
        assertThat(rejection(baskets.query(new Basket.Size(""), TIMEOUT)))
                .isInstanceOf(Rejection.BadRequest.class);
        assertThat(done(baskets.find("asked", TIMEOUT)))
                .contains(new Basket.State(List.of("tea", "milk")));

        // Other tests leave timers and messages behind, which may add a few entries.
        int many = 100;
        for (int i = 0; i < many; i++) done(baskets.query(size, TIMEOUT));
        var last = (Outcome.Done<Integer>) join(baskets.query(size, TIMEOUT));
        assertThat(last.at().index().value()).isLessThan(written.index().value() + many);
    }

    @Test
    void anActorQueriesAndTellsAnAbsentEntityFromAnEmptyOne() {
        var baskets = host.entities(Basket.class);
        Basket.Size size = new Basket.Size("empty");
        TestProbe<Outcome<Integer>> replies = TestProbe.create(host.system());
        TestProbe<Outcome<Optional<Integer>>> sizes = TestProbe.create(host.system());
        TestProbe<Outcome<Optional<Basket.State>>> states = TestProbe.create(host.system());
        for (Basket.Command command :
                List.of(
                        new Basket.Remind("empty"),
                        new Basket.Clear("empty"),
                        new Basket.Close("empty"))) {
            done(baskets.submit(command, TIMEOUT));
            boolean exists = command instanceof Basket.Clear;

            baskets.ref().tell(new EntityMessage.Query<>(size, TIMEOUT, replies.ref()));
            baskets.ref().tell(new EntityMessage.QueryIfExists<>(size, TIMEOUT, sizes.ref()));
            baskets.ref().tell(new EntityMessage.Find<>("empty", TIMEOUT, states.ref()));

            assertThat(replies.receiveMessage(TIMEOUT).orElseThrow()).isZero();
            assertThat(sizes.receiveMessage(TIMEOUT).orElseThrow())
                    .isEqualTo(Optional.of(0).filter(any -> exists));
            assertThat(states.receiveMessage(TIMEOUT).orElseThrow())
                    .isEqualTo(Optional.of(new Basket().empty()).filter(any -> exists));
        }
    }

    @Test
    void theHostReportsTheStatusOfItsEntities() {
        assertThat(host.status().toCompletableFuture().join()).hasSize(SHOP.partitions());
    }

    @Test
    void aKindThatIsNotHostedIsNamed() {
        interface Other extends Entity<Long, String, Long, Long> {}
        assertThatThrownBy(() -> host.entities(Other.class))
                .hasMessageContaining("Other is not hosted");
    }

    @Test
    void aRetryGetsTheSameResult() {
        done(stock.submit(new Stock.Add("once", 2), TIMEOUT));
        Order.Place place = new Order.Place("retried", "once", 1);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(done(orders.submitAndAwait(place, TIMEOUT, is(Status.FILLED))))
                    .isEqualTo(new Order.State(Status.FILLED, "once"));
        }
        assertThat(done(stock.state("once", TIMEOUT))).isOne();
    }

    @Test
    void eachCallWithAnIdempotencyKeyIsAppliedOnce() {
        Stock.Add add = new Stock.Add("茶".repeat(512), 1);
        String key = "k".repeat(255);
        Map<String, String> user = Map.of("user", "ann");
        var waiting = stock.submitAndAwait(add, key, TIMEOUT, n -> n > 1);
        assertThat(done(stock.submit(add, key, TIMEOUT))).isOne();
        assertThat(done(stock.submit(add, "another", user, TIMEOUT))).isEqualTo(2);

        assertThat(done(waiting)).isEqualTo(2);
        assertThat(done(stock.submit(add, key, user, TIMEOUT))).isOne();
        assertThat(done(stock.submitAndAwait(add, key, user, TIMEOUT, any -> true))).isEqualTo(2);
        assertThat(
                        List.of(
                                stock.submitAndAwaitWithReply(add, key, TIMEOUT, (r, s) -> true),
                                stock.submitAndAwaitWithReply(
                                        add, key, user, TIMEOUT, (r, s) -> true)))
                .map(TestMember::done)
                .containsOnly(new EntityResult<>(1L, 2L));
        assertThat(rejection(stock.submit(new Stock.Add(add.article(), 2), key, TIMEOUT)))
                .isInstanceOf(Rejection.Failed.class)
                .asString()
                .contains("already used for another command");
    }

    @Test
    void anInvalidIdempotencyKeyIsABadRequest() {
        Stock.Add add = new Stock.Add("never", 1);
        for (String key : Arrays.asList(null, "", "k".repeat(256))) {
            assertThat(
                            List.of(
                                    stock.submit(add, key, TIMEOUT),
                                    stock.submitAndAwait(add, key, TIMEOUT, any -> true),
                                    stock.submitAndAwaitWithReply(
                                            add, key, TIMEOUT, (r, s) -> true)))
                    .map(EntityClientTest::rejection)
                    .hasOnlyElementsOfType(Rejection.BadRequest.class);
        }
        assertThat(done(stock.find("never", TIMEOUT))).isEmpty();
    }

    @Test
    void aWaitSeesEachStateFromItsCommandOnAndNoEarlierOne() {
        Polls polls = new Polls();
        var held = polls.client(new Order());
        List<Status> first = new CopyOnWriteArrayList<>();
        List<Status> second = new CopyOnWriteArrayList<>();
        move("brief", Status.NONE);
        var early =
                held.submitAndAwait(
                        new Order.Move("brief", Status.PLACED),
                        TIMEOUT,
                        s -> first.add(s.status()) && s.status() == Status.NONE);
        move("brief", Status.FILLED);
        var late =
                held.submitAndAwait(
                        new Order.Move("brief", Status.EXPIRED),
                        TIMEOUT,
                        s -> second.add(s.status()) && s.status() == Status.CLOSED);
        done(orders.submit(new Order.Close("brief"), TIMEOUT));
        polls.released.complete(null);

        assertThat(done(early)).isEqualTo(new Order().empty());
        assertThat(done(late).status()).isEqualTo(Status.CLOSED);
        assertThat(first)
                .containsExactly(
                        Status.PLACED, Status.FILLED, Status.EXPIRED, Status.CLOSED, Status.NONE);
        assertThat(second).containsExactly(Status.EXPIRED, Status.CLOSED);
    }

    @Test
    void aCommandWithoutEventsSeesAStateThatEndsRightAfterIt() {
        move("passing", Status.PLACED);
        var wait = orders.submitAndAwait(new Order.Expire("passing", 0), TIMEOUT, any -> true);
        assertThat(done(wait).status()).isEqualTo(Status.PLACED);
        done(orders.await("passing", TIMEOUT, is(Status.EXPIRED)));
    }

    @Test
    void aReplyThatRefusesEndsTheWaitAndIsReturned() {
        move("taken", Status.EXPIRED);
        BiPredicate<Status, Order.State> over =
                (reply, order) -> reply != Status.PLACED || order.status() == Status.FILLED;

        assertThat(
                        done(
                                orders.submitAndAwaitWithReply(
                                        new Order.Place("taken", "tea", 1), TIMEOUT, over)))
                .isEqualTo(new EntityResult<>(Status.EXPIRED, new Order.State(Status.EXPIRED, "")));
        assertThat(
                        done(
                                orders.submitAndAwaitWithReply(
                                        new Order.Place("free", "tea", 1), TIMEOUT, over)))
                .isEqualTo(
                        new EntityResult<>(Status.PLACED, new Order.State(Status.FILLED, "tea")));
    }

    @Test
    void aRejectedCommandIsRejectedAlthoughTheConditionHolds() {
        assertThat(
                        rejection(
                                stock.submitAndAwait(
                                        new Stock.Take("tea", -1, "o"), TIMEOUT, any -> true)))
                .isEqualTo(new Rejection.Failed("a negative number of items"));
    }

    @Test
    void aTimeoutAfterTheCommandIsUnknown() {
        add(1, n -> "slow");
        assertThat(
                        unknown(
                                stock.submitAndAwait(
                                        new Stock.Add("slow", 1),
                                        Duration.ofSeconds(2),
                                        n -> n == 1)))
                .contains("the command was applied at", "within 2000 ms");
    }

    @Test
    void aConditionThatThrowsOrBlocksAffectsOnlyItsOwnWait() {
        CompletableFuture<Boolean> verdict = new CompletableFuture<>();
        Stock.Add one = new Stock.Add("shared", 1);
        var blocking = stock.submitAndAwait(one, TIMEOUT, n -> n == 3 && verdict.join());
        var throwing = stock.submitAndAwait(one, TIMEOUT, n -> 1 / (3 - n) < 0);
        var other = stock.submitAndAwait(one, TIMEOUT, n -> n == 4);
        assertThat(unknown(throwing))
                .contains("was applied", "condition threw", "ArithmeticException");
        done(stock.submit(one, TIMEOUT));
        assertThat(done(other)).isEqualTo(4);
        verdict.complete(true);
        assertThat(done(blocking)).isEqualTo(3);
    }

    @Test
    void behindTheKeptChangesAWaitContinuesAndAStreamFails() {
        Polls polls = new Polls();
        var held = polls.client(new Stock());
        var stream = held.watch("busy").runWith(Sink.queue(), host.system());
        assertThat(join(stream.pull()).map(Change::what)).contains(0L);
        var behind = held.submitAndAwait(new Stock.Add("busy", 0), TIMEOUT, n -> n > 0);
        add(MORE_THAN_KEPT, n -> "busy");
        var recent = held.submitAndAwait(new Stock.Add("busy", 1), TIMEOUT, any -> true);
        add(1, n -> "busy");
        polls.released.complete(null);

        assertThat(done(behind)).isEqualTo(MORE_THAN_KEPT + 2);
        assertThat(done(recent)).isEqualTo(MORE_THAN_KEPT + 1);
        assertThatThrownBy(() -> join(stream.pull())).hasCauseInstanceOf(WatchEnded.class);
    }

    @Test
    void thousandsOfWaitsShareFewPollsAndOneMoreIsNotSubmitted() {
        Polls polls = new Polls();
        polls.released.complete(null);
        var counted = polls.client(new Stock());
        AtomicInteger tested = new AtomicInteger();
        Predicate<Long> added = n -> tested.incrementAndGet() > 0 && n == 1;
        var waits =
                IntStream.range(0, WAITS_MAX)
                        .mapToObj(n -> counted.await("w" + n, TIMEOUT, added))
                        .toList();
        Stock.Add extra = new Stock.Add("extra", 1);
        assertThat(rejection(counted.submitAndAwait(extra, TIMEOUT, any -> true)))
                .isInstanceOf(Rejection.Overloaded.class);
        await(() -> assertThat(tested).hasValue(WAITS_MAX));

        add(WAITS_MAX, n -> "w" + n);
        assertThat(waits).map(TestMember::done).containsOnly(1L);
        assertThat(polls.most).hasValueBetween(1, WAITS_MAX / 10);
        assertThat(done(counted.submitAndAwait(extra, TIMEOUT, any -> true))).isOne();
        await(() -> assertThat(polls.inFlight).hasValue(0));
    }

    @Test
    void aStreamStartsWithTheCurrentState() {
        move("followed", Status.PLACED);
        var stream =
                orders.watch("followed")
                        .map(each -> each.what().status())
                        .take(4)
                        .runWith(Sink.queue(), host.system());
        assertThat(join(stream.pull())).contains(Status.PLACED);
        done(orders.submit(new Order.Expire("followed", 600_000), TIMEOUT));
        move("followed", Status.FILLED);
        done(orders.submit(new Order.Close("followed"), TIMEOUT));
        for (Status next : List.of(Status.FILLED, Status.CLOSED, Status.NONE)) {
            assertThat(join(stream.pull())).contains(next);
        }
    }

    @Test
    void theChangesOfAKeyWithTheSameHashAreDropped() {
        assertThat("stock/AaAa").hasSameHashCodeAs("stock/BBBB");
        var wait = stock.submitAndAwait(new Stock.Add("AaAa", 0), TIMEOUT, n -> n > 0);
        add(3, List.of("BBBB", "AaBB", "BBAa")::get);
        done(stock.submit(new Stock.Add("AaAa", 7), TIMEOUT));
        assertThat(done(wait)).isEqualTo(7);
    }

    @Test
    void anInvalidKeyIsABadRequest() {
        for (String key : Arrays.asList(null, "", "k".repeat(513), "\ud800")) {
            Stock.Add add = new Stock.Add(key, 1);
            assertThat(
                            List.of(
                                    stock.submit(add, TIMEOUT),
                                    stock.submit(add, "valid", TIMEOUT),
                                    stock.state(key, TIMEOUT),
                                    stock.submitAndAwait(add, TIMEOUT, any -> true),
                                    stock.await(key, TIMEOUT, any -> true)))
                    .map(EntityClientTest::rejection)
                    .hasOnlyElementsOfType(Rejection.BadRequest.class);
            assertThatThrownBy(() -> join(stock.watch(key).runWith(Sink.head(), host.system())))
                    .hasCauseInstanceOf(WatchEnded.class);
        }
    }

    @Test
    void anActorSubmitsReadsWaitsAndWatches() {
        TestProbe<Outcome<Long>> probe = TestProbe.create(host.system());
        TestProbe<Outcome<Changes<Long>>> watcher = TestProbe.create(host.system());
        stock.ref().tell(new EntityMessage.Watch<>("actor", Index.ZERO, TIMEOUT, watcher.ref()));
        Changes<Long> first = watcher.receiveMessage(TIMEOUT).orElseThrow();
        assertThat(first.changes()).map(Change::what).containsExactly(0L);

        List<EntityMessage<Long, Stock.Command, Long>> requests =
                List.of(
                        new EntityMessage.Submit<>(new Stock.Add("actor", 1), TIMEOUT, probe.ref()),
                        new EntityMessage.GetState<>("actor", TIMEOUT, probe.ref()),
                        new EntityMessage.Await<>("actor", TIMEOUT, n -> n > 0, probe.ref()),
                        new EntityMessage.SubmitAndAwait<>(
                                new Stock.Add("actor", 0), TIMEOUT, n -> n > 0, probe.ref()));
        for (var request : requests) {
            stock.ref().tell(request);
            assertThat(probe.receiveMessage(TIMEOUT).orElseThrow()).isOne();
        }
        stock.ref().tell(new EntityMessage.Watch<>("actor", first.next(), TIMEOUT, watcher.ref()));
        assertThat(watcher.receiveMessage(TIMEOUT).orElseThrow().changes())
                .map(Change::what)
                .containsExactly(1L, 1L);
    }

    private static <S> ImportProgress imported(
            EntityClient<S, ?, ?> client, List<ImportedEntity<S>> all) {
        return join(Source.from(all).via(client.importFlow()).runWith(Sink.last(), host.system()));
    }

    @Test
    void anImportKeepsTheLatestElementOfAKeyAndUndoesNoWrite() {
        var all =
                LongStream.range(0, 1_000)
                        .mapToObj(n -> ImportedEntity.of("in/" + n / 2, n).withSequence(n % 2))
                        .toList();
        assertThat(imported(stock, List.of())).isEqualTo(new ImportProgress(0, 0));
        assertThat(imported(stock, all)).isEqualTo(new ImportProgress(1_000, 0));
        assertThat(done(stock.submit(new Stock.Add("in/3", 100), TIMEOUT))).isEqualTo(107);

        assertThat(imported(stock, all.subList(0, 9))).isEqualTo(new ImportProgress(0, 9));
        assertThat(done(stock.state("in/3", TIMEOUT))).isEqualTo(107);
        assertThat(done(stock.count("in/", TIMEOUT))).isEqualTo(500);
    }

    @Test
    void anImportOutlastsAFreezeShowsProgressAndCancelsItsSource() {
        join(host.partitioned(SHOP).freeze(TIMEOUT)).forEach(Outcome::orElseThrow);
        var running =
                Source.single(ImportedEntity.of("open", 1L))
                        .concat(Source.never())
                        .watchTermination(Keep.right())
                        .via(stock.importFlow())
                        .toMat(Sink.queue(), Keep.both())
                        .run(host.system());
        var frozen = join(running.second().pull());
        join(host.partitioned(SHOP).unfreeze(TIMEOUT)).forEach(Outcome::orElseThrow);

        assertThat(frozen).contains(new ImportProgress(0, 0));
        await(() -> assertThat(join(running.second().pull())).contains(new ImportProgress(1, 0)));
        running.second().cancel();
        assertThat(running.first()).succeedsWithin(TIMEOUT);
    }

    @Test
    void anImportFailsWithTheKeyAndTheReasonEvenInAStreamThatResumes() {
        var resumes = ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider());
        Map.of("t", "does not override onTimer", "t".repeat(257), "the limit is 256")
                .forEach(
                        (timer, reason) -> {
                            var bad = ImportedEntity.of("bad", 1L).withTimer(timer, Instant.EPOCH);
                            var all = Source.single(bad).via(stock.importFlow());
                            var end =
                                    all.addAttributes(resumes).runWith(Sink.last(), host.system());
                            assertThatThrownBy(() -> join(end))
                                    .cause()
                                    .hasMessageStartingWith("the entity \"bad\" cannot be imported")
                                    .hasMessageContaining(reason);
                        });
    }

    @Test
    void aServiceHasOneClientForAKindWhoseWaitsEndWithIt() {
        Config config =
                TestSettings.service("service")
                        .withValue(
                                "akka.cluster.seed-nodes",
                                ConfigValueFactory.fromIterable(hosts.seeds()));
        ActorSystem<Void> service = ActorSystem.create(Behaviors.empty(), "ringfence", config);
        CompletionStage<Outcome<Order.State>> endless;
        try {
            var client = RingfenceClient.get(service).entities("shop", new Order());
            assertThat(RingfenceClient.get(service).entities("shop", new Order())).isSameAs(client);
            Order.Place place = new Order.Place("remote", "tea", 1);
            endless = client.submitAndAwait(place, Duration.ofDays(1), any -> false);
            assertThat(done(client.submitAndAwait(place, TIMEOUT, is(Status.FILLED))).article())
                    .isEqualTo("tea");
            Order.Place keyed = new Order.Place("keyed", "tea", 1);
            done(orders.submitAndAwait(keyed, "k", TIMEOUT, is(Status.FILLED)));
            assertThat(done(client.submit(keyed, "k", TIMEOUT))).isEqualTo(Status.PLACED);
            var due = ImportedEntity.of("due", new Order.State(Status.PLACED, "tea"));
            assertThat(imported(client, List.of(due.withTimer("expiry", Instant.EPOCH))))
                    .isEqualTo(new ImportProgress(1, 0));
            assertThat(done(client.await("due", TIMEOUT, is(Status.EXPIRED))).article())
                    .isEqualTo("tea");
            // A repeated order only replies.
            assertThat(done(client.queryIfExists(place, TIMEOUT))).contains(Status.FILLED);
            assertThat(done(client.find("never placed", TIMEOUT))).isEmpty();
        } finally {
            join(CoordinatedShutdown.get(service).runAll(CoordinatedShutdown.unknownReason()));
        }
        assertThat(unknown(endless)).contains("was applied", "stops");
    }
}
