package io.ringfence.requests;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.VersionStatus;
import io.ringfence.api.Applied;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.WatchEnded;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What r3 answers after its replica of one group has halted, and that of another has failed. */
class StoppedReplicaAnswersTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Counter COUNTER = new Counter();
    private static final String CAUSE = "r3 cannot add seven";
    private static final Disk FAILING = Disk.empty();
    private static final List<TestNode> NODES = new ArrayList<>();
    private static final Map<Stop, Stopped> GROUPS = new EnumMap<>(Stop.class);

    /** How the replica stops. */
    enum Stop {
        HALTS,
        FAILS;

        String cause() {
            return this == HALTS ? CAUSE : "CorruptRecord";
        }

        String group() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param before the last change that r3 applied
     * @param missed the entry at which it stopped
     * @param waiting a watch that began before that
     */
    private record Stopped(
            GroupHandle<String, Long> r3,
            EntryId before,
            EntryId missed,
            CompletionStage<Outcome<Changes<Long>>> waiting) {}

    @BeforeAll
    static void start() {
        for (String voter : VOTERS) {
            NODES.add(TestNode.start(voter, Disk.empty(), COUNTER, journals(voter), VOTERS));
        }
        NODES.forEach(node -> node.join(NODES.get(0)));
        for (Stop stop : Stop.values()) GROUPS.put(stop, stopped(stop));
    }

    @AfterAll
    static void stop() {
        TestNode.closeAll(NODES);
    }

    private static Config journals(String replica) {
        Config settings =
                ConfigFactory.parseString(
                        "ringfence { profile = default, snapshots.every-entries = 1000 }");
        for (Stop stop : Stop.values()) {
            Disk disk = stop == Stop.FAILS && replica.equals("r3") ? FAILING : Disk.empty();
            settings = settings.withFallback(disk.journal(stop.group(), replica));
        }
        return settings;
    }

    private static Stopped stopped(Stop stop) {
        GroupHandle<String, Long> r1 = init(0, stop, new Picky(Optional.empty()));
        init(1, stop, new Picky(Optional.empty()));
        GroupHandle<String, Long> r3 = init(2, stop, new Picky(Optional.of(stop)));
        NODES.get(0)
                .await(
                        () ->
                                assertThat(join(r1.status()).versions().map(VersionStatus::version))
                                        .contains(1));
        join(r1.transfer("r1", TIMEOUT)).orElseThrow();
        EntryId before = at(r1.session().submit("1", TIMEOUT));
        join(r3.query("get", Consistency.atLeast(before), TIMEOUT)).orElseThrow();
        var waiting = r3.changes("get", before.index().next(), TIMEOUT);
        if (stop == Stop.FAILS) {
            FAILING.failPermanently();
            // An entry without a change, which r3 fails to write.
            join(r1.session().submit("no number", TIMEOUT));
            NODES.get(2)
                    .await(
                            () ->
                                    assertThat(r3.serving())
                                            .isInstanceOf(ServingState.Poisoned.class));
        }
        return new Stopped(r3, before, at(r1.session().submit("7", TIMEOUT)), waiting);
    }

    private static GroupHandle<String, Long> init(int node, Stop stop, Picky machine) {
        return Ringfence.get(NODES.get(node).system())
                .init(Group.of(stop.group(), machine).withVoters(VOTERS));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private static EntryId at(CompletionStage<Outcome<Long>> outcome) {
        assertThat(join(outcome)).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<Long>) join(outcome)).at();
    }

    private static void assertNamesTheCause(
            Stop stop, CompletionStage<? extends Outcome<?>> outcome) {
        assertThat(outcome).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<?>) join(outcome)).rejection();
        assertThat(rejection).isInstanceOf(Rejection.NotServing.class);
        assertThat(rejection.reason()).contains(stop.cause());
    }

    @ParameterizedTest
    @EnumSource
    void watchesAreRejectedWithTheCause(Stop stop) {
        Stopped group = GROUPS.get(stop);
        assertNamesTheCause(stop, group.waiting());
        assertNamesTheCause(stop, group.r3().changes("get", group.missed().index(), Duration.ZERO));
    }

    @ParameterizedTest
    @EnumSource
    void aStreamOfThatNodeDeliversWhatWasAppliedAndThenFails(Stop stop) {
        Stopped group = GROUPS.get(stop);
        List<EntryId> seen = new ArrayList<>();
        var stream =
                group.r3()
                        .watch("get", Index.of(1))
                        .runForeach(change -> seen.add(change.at()), NODES.get(2).system());

        assertThat(stream)
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(WatchEnded.class)
                .withMessageContaining(stop.cause());
        assertThat(seen).containsExactly(group.before());
    }

    /** The client is on r3's own node, whose gateway is the first to answer it. */
    @ParameterizedTest
    @EnumSource
    void aServiceWatchesAtAnotherNode(Stop stop) {
        EntryId missed = GROUPS.get(stop).missed();
        var system = NODES.get(2).system();
        var client = RingfenceClient.get(system).group(stop.group(), COUNTER.codec());

        assertThat(client.watch("get", missed.index()).runWith(Sink.head(), system))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(new Change<>(missed, 8L));
    }

    @ParameterizedTest
    @EnumSource
    void readsAndBackupsAreRejectedWithTheCause(Stop stop) {
        Stopped group = GROUPS.get(stop);
        Duration longer = TIMEOUT.multipliedBy(2);
        assertNamesTheCause(
                stop, group.r3().query("get", Consistency.atLeast(group.missed()), longer));
        assertNamesTheCause(stop, group.r3().query("get", Consistency.LOCAL, longer));
        assertNamesTheCause(stop, group.r3().backup(group.missed().index(), longer));
    }

    /** A counter that halts at the command 7, if that is how it stops. */
    private record Picky(Optional<Stop> stop)
            implements StateMachine<Long, String, Long>, Codec<String, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, String command) {
            return COUNTER.apply(state, context, command);
        }

        private boolean stops(Stop how, String command) {
            return command.equals("7") && stop.equals(Optional.of(how));
        }

        @Override
        public Long query(Long state, String query) {
            return state;
        }

        @Override
        public Optional<Long> change(
                Long before, Context context, String command, Applied<Long, Long> applied) {
            return Optional.of(applied.state());
        }

        @Override
        public Function<Long, Optional<Long>> watched(String query) {
            return Optional::of;
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return COUNTER.snapshots();
        }

        @Override
        public Codec<String, Long> codec() {
            return this;
        }

        @Override
        public byte[] encodeCommand(String command) {
            return COUNTER.codec().encodeCommand(command);
        }

        @Override
        public String decodeCommand(byte[] bytes) {
            String command = COUNTER.codec().decodeCommand(bytes);
            if (stops(Stop.HALTS, command)) throw new IllegalArgumentException(CAUSE);
            return command;
        }

        @Override
        public byte[] encodeReply(Long reply) {
            return COUNTER.codec().encodeReply(reply);
        }

        @Override
        public Long decodeReply(byte[] bytes) {
            return COUNTER.codec().decodeReply(bytes);
        }
    }
}
