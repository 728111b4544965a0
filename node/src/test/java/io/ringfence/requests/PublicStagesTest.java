package io.ringfence.requests;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.coordination.lease.javadsl.LeaseProvider;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.Group;
import io.ringfence.GroupBackup;
import io.ringfence.GroupHandle;
import io.ringfence.Ledger;
import io.ringfence.ReplicaHost;
import io.ringfence.Ringfence;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import io.ringfence.entities.Shop;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.LeaseHolder;
import io.ringfence.machines.LeaseReply;
import io.ringfence.machines.WriterLease;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.requests.MetadataTest.Tracer;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nothing that a caller does to a returned stage affects Ringfence, or another caller. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PublicStagesTest {
    private static final int WINDOW = 16;
    private static final Pattern NOT_API =
            Pattern.compile(".*io/ringfence/(.*/)?(internal|protocol|persistence)/.*");
    private static final String FORGED = "forged";
    private static final List<Consumer<CompletableFuture<?>>> INTERFERENCES =
            List.of(
                    stage -> stage.cancel(true),
                    stage -> stage.orTimeout(0, TimeUnit.NANOSECONDS),
                    stage -> stage.complete(null),
                    stage -> stage.completeExceptionally(new IllegalStateException(FORGED)),
                    stage -> stage.obtrudeValue(null),
                    stage -> stage.obtrudeException(new IllegalStateException(FORGED)));

    private static final Ledger LEDGER = new Ledger();
    private static final Group<?, String, Long> TALLY =
            Group.of("tally", new Tally()).withVoters("r1");
    private static final Group<?, LeaseCommand, LeaseReply> LEASES =
            Group.of("leases", WriterLease.machine()).withVoters("r1");
    private static final Group<?, Ledger.Command, Ledger.Totals> PARTITIONED =
            Group.of("ledger", LEDGER).withPartitions(1).withVoters("r1");
    private static final List<String> SPANS = new CopyOnWriteArrayList<>();

    @TempDir static Path root;
    private static ReplicaHost<String, Long> host;
    private static GroupHandle<String, Long> handle;
    private static GroupClient<String, Long> service;
    private static PartitionedClient<Ledger.Command, Ledger.Totals> router;

    /** Counts its commands, and publishes one of them. */
    private static final class Tally implements EventSourced<Long, String, String, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<String, Long> decide(Long state, Context context, String command) {
            return switch (command) {
                case "get" -> Decision.reply(state);
                case "publish" -> Decision.publish("out").persist(command, state);
                default -> Decision.persist(command, state);
            };
        }

        @Override
        public Long apply(Long state, String event) {
            return state + 1;
        }
    }

    @BeforeAll
    static void start() throws InterruptedException {
        Config settings =
                ConfigFactory.parseString(
                        """
                        ringfence.sessions.replies = %d
                        ringfence.coordination.lease {
                          group = leases, machine = writer-lease, lease-operation-timeout = 60 s
                        }
                        """
                                .formatted(WINDOW));
        ObservationRegistry traces = ObservationRegistry.create();
        traces.observationConfig().observationHandler(new Tracer("r1", SPANS));
        host =
                TestHosts.alone(
                                TALLY,
                                root,
                                settings.withFallback(TestSettings.QUICK_CLUSTER)
                                        .withFallback(TestSettings.REPLICA))
                        .withGroup(LEASES)
                        .withGroup(PARTITIONED)
                        .withGroup(Shop.group().withVoters("r1"))
                        .withObservations(traces)
                        .start();
        handle = host.group().toCompletableFuture().join();
        RingfenceClient client = RingfenceClient.get(host.system());
        service = client.group("tally", Groups.machine(TALLY).codec());
        router = client.partitioned("ledger", LEDGER.codec(), Ledger.Command::account);
        done(router.query(new Ledger.Read("a"), TIMEOUT));
        done(host.partitioned(PARTITIONED).query(new Ledger.Read("a"), TIMEOUT));
    }

    @AfterAll
    static void stop() {
        host.close();
    }

    private static long applied() {
        return done(handle.query("get", TIMEOUT));
    }

    private static long transfers() {
        return done(router.query(new Ledger.Read("a"), TIMEOUT)).sent();
    }

    /** A command that kept its number would block all that are a window later. */
    private static void assertGoesOn(
            Supplier<CompletionStage<? extends Outcome<?>>> submit, LongSupplier applied) {
        long expected = applied.getAsLong() + INTERFERENCES.size();
        INTERFERENCES.forEach(each -> each.accept(submit.get().toCompletableFuture()));
        await(() -> assertThat(applied.getAsLong()).isEqualTo(expected));
        // Again, because the first commands have waited for the session to open.
        INTERFERENCES.forEach(each -> each.accept(submit.get().toCompletableFuture()));
        await(() -> assertThat(applied.getAsLong()).isEqualTo(expected + INTERFERENCES.size()));
        for (int i = 0; i <= WINDOW; i++) {
            await(
                    () ->
                            assertThat(submit.get())
                                    .succeedsWithin(TIMEOUT)
                                    .isInstanceOf(Outcome.Done.class));
        }
    }

    @Test
    void aSessionAppliesAbandonedCommandsAndGoesOn() {
        for (GroupSession<String, Long> session : List.of(handle.session(), service.session())) {
            assertGoesOn(() -> session.submit("add", TIMEOUT), PublicStagesTest::applied);
        }
        assertGoesOn(() -> host.submit("add", TIMEOUT), PublicStagesTest::applied);
        Ledger.Command transfer = new Ledger.Transfer("a", "b", 1);
        for (var client : List.of(router, host.partitioned(PARTITIONED))) {
            assertGoesOn(() -> client.submit(transfer, TIMEOUT), PublicStagesTest::transfers);
        }
    }

    @Test
    void theSpanOfACancelledCommandEnds() {
        OpenedSession session = done(handle.openSession(TIMEOUT));
        Tracer.TRACE.set("cancelled");
        try {
            cancel(handle.submit("add", TIMEOUT));
            cancel(handle.submit("add", new InSession(session.id(), 1, 1), TIMEOUT));
            cancel(handle.session().submit("add", TIMEOUT));
            cancel(host.submit("add", TIMEOUT));
            cancel(host.partitioned(PARTITIONED).submit(new Ledger.Note("a", ""), TIMEOUT));
        } finally {
            Tracer.TRACE.remove();
        }
        await(
                () ->
                        assertThat(SPANS)
                                .filteredOn(span -> span.startsWith("cancelled submit"))
                                .hasSize(5));
    }

    @Test
    void aCancelledSkipIsCarriedOut() {
        Outcome<Long> published = host.submit("publish", TIMEOUT).toCompletableFuture().join();
        await(() -> assertThat(waiting()).isOne());
        cancel(handle.skip("out", ((Outcome.Done<Long>) published).at(), TIMEOUT));
        await(() -> assertThat(waiting()).isZero());
    }

    private static long waiting() {
        return done(handle.outboxes(TIMEOUT)).stream().mapToLong(OutboxStatus::events).sum();
    }

    private static void cancel(CompletionStage<?> stage) {
        stage.toCompletableFuture().cancel(true);
    }

    /** The public methods of this module and of {@code api} that return a stage or a future. */
    static Stream<Method> methods() {
        return new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.matches(NOT_API))
                        .importPackages("io.ringfence")
                        .stream()
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaMethod::reflect)
                        .filter(method -> isStage(method.getReturnType()))
                        .sorted(Comparator.comparing(Method::toString));
    }

    private static boolean isStage(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type) || Future.class.isAssignableFrom(type);
    }

    /** Last, because it leaves requests behind. A new type or parameter fails until it is added. */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @MethodSource("methods")
    void otherCallersGetTheirOwnResults(Method method) throws ReflectiveOperationException {
        List<CompletableFuture<?>> others = new ArrayList<>();
        for (Object receiver : receivers(method)) {
            others.add(call(method, receiver));
            for (var interference : INTERFERENCES) interference.accept(call(method, receiver));
            others.add(call(method, receiver));
        }
        assertThat(others).as("add a receiver for this method").isNotEmpty();
        for (CompletableFuture<?> other : others) {
            if (method.getName().equals("whenEnded")) assertThat(other).isNotDone();
            else assertThat(other).succeedsWithin(TIMEOUT).isNotNull();
        }
    }

    private static List<?> receivers(Method method) {
        Class<?> type = method.getDeclaringClass();
        if (type == GroupBackup.class) {
            GroupBackup backup =
                    done(host.group(LEASES).handle().thenCompose(it -> it.backup(TIMEOUT)));
            return List.of(backup);
        }
        if (type == LeaseHolder.class) return List.of(holder(method.getName()));
        Stream<Object> all =
                Stream.of(
                        host,
                        Ringfence.get(host.system()),
                        host.group(TALLY),
                        host.partitioned(PARTITIONED),
                        handle,
                        handle.session(),
                        service,
                        service.session(),
                        router,
                        host.entities(Shop.Stock.class),
                        LeaseProvider.get(host.system())
                                .getLease("akka", "ringfence.coordination.lease", "a"));
        return all.filter(type::isInstance).toList();
    }

    private static LeaseHolder<LeaseReply> holder(String lease) {
        var wanted = new LeaseCommand.Acquire(lease, "a", 600_000);
        LeaseHolder<LeaseReply> holder = LeaseHolder.of(host.group(LEASES)::submit, wanted);
        done(holder.acquire(TIMEOUT));
        return holder;
    }

    private static CompletableFuture<?> call(Method method, Object receiver)
            throws ReflectiveOperationException {
        Object[] arguments =
                Stream.of(method.getParameterTypes())
                        .map(type -> argument(type, method, receiver))
                        .toArray();
        return (CompletableFuture<?>) method.invoke(receiver, arguments);
    }

    private static Object argument(Class<?> type, Method method, Object receiver) {
        if (type == Object.class) {
            if (receiver instanceof EntityClient) return new Shop.Stock.Add("a", 1);
            return receiver instanceof PartitionedClient ? new Ledger.Read("a") : "get";
        }
        // A watch without changes takes all its time.
        if (type == Duration.class) {
            return method.getName().equals("changes") ? Duration.ZERO : TIMEOUT.dividedBy(4);
        }
        Consumer<Object> callback = any -> {};
        Predicate<Object> condition = any -> true;
        BiPredicate<Object, Object> withReply = (reply, state) -> true;
        return Stream.of(
                        "r1",
                        0,
                        Map.of(),
                        Optional.empty(),
                        host.groups(),
                        callback,
                        condition,
                        withReply,
                        Consistency.LINEARIZABLE,
                        EntryId.of(1, 1),
                        Index.of(1),
                        new InSession(EntryId.of(1, 1), 1, 1),
                        new MemberChange.Demote(ReplicaId.of("r9")))
                .filter(each -> type.isInstance(each) || (type == int.class && each.equals(0)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add an argument of " + type));
    }
}
