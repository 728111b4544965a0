package io.ringfence.statemachines;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.VersionStatus;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands on which a state machine fails, on three nodes that all cases share. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailingCommandsTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final List<String> GROUPS = List.of("events", "commands", "halting");

    /** Also for the first command, which waits for the cluster and an election. */
    private static final Duration WITHIN = TIMEOUT;

    private final Map<String, Disk> disks = new HashMap<>();
    private final List<Node> nodes = new ArrayList<>();

    private record Node(TestNode node, Map<String, GroupHandle<String, Long>> groups) {}

    @SuppressWarnings(
            "unchecked") // throws a checked exception without declaring it, as Kotlin does
    private static <X extends Throwable> long raise(Throwable thrown) throws X {
        throw (X) thrown;
    }

    private static long depth(long levels) {
        return levels == 0 ? 0 : 1 + depth(levels + 1);
    }

    /** What the command adds, unless it fails. */
    private static long amount(String command) {
        return switch (command) {
            case "assert" -> raise(new AssertionError("cannot happen"));
            case "checked" -> raise(new IOException("undeclared"));
            case "huge" -> raise(new IllegalStateException("no " + "x".repeat(2_200_000)));
            case "endless" -> depth(1);
            case "regex" -> "ab".repeat(100_000).matches("(a|b)*") ? 1 : 0;
            default -> Long.parseLong(command);
        };
    }

    private record Events() implements EventSourced<Long, String, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long state, Context context, String command) {
            if (command.equals("null")) return Decision.persist(1L, null);
            return Decision.persist(amount(command), state + amount(command));
        }

        @Override
        public Long apply(Long state, Long event) {
            return state + event;
        }

        @Override
        public Optional<Long> change(Long before, Context context, List<Long> events, Long after) {
            return Optional.of(after);
        }

        @Override
        public Function<Long, Optional<Long>> watched(String query) {
            if (query.startsWith("later ")) return sum -> Optional.of(amount(query.substring(6)));
            long least = amount(query);
            return sum -> Optional.of(sum).filter(each -> each >= least);
        }
    }

    /**
     * @param correctedFrom the index from which the corrected release rejects "endless"
     */
    private record Commands(long correctedFrom) implements StateMachine<Long, String, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, String command) {
            if (context.entryId().index().value() >= correctedFrom && command.equals("endless")) {
                throw new IllegalArgumentException("nested too deeply");
            }
            long sum = state + amount(command);
            return new Applied<>(sum, sum);
        }

        @Override
        public Codec<String, Long> codec() {
            return JsonCodec.of(String.class, Long.class);
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return JsonCodec.snapshots(Long.class);
        }
    }

    @BeforeAll
    void startThree() {
        start(Long.MAX_VALUE);
    }

    private void start(long correctedFrom) {
        for (String replica : VOTERS) nodes.add(start(replica, correctedFrom));
        for (Node each : nodes) each.node().join(nodes.get(0).node());
        for (Node each : nodes) each.node().awaitMembersUp(VOTERS.length);
    }

    private Node start(String replica, long correctedFrom) {
        Config config = ConfigFactory.parseString("ringfence.profile = default");
        for (String group : GROUPS) {
            config = config.withFallback(disk(group + replica).journal(group, replica));
        }
        TestNode node = TestNode.start(replica, disk(replica), new Counter(), config, VOTERS);
        Map<String, GroupHandle<String, Long>> groups = new HashMap<>();
        for (Group<Long, String, Long> group :
                List.of(
                        Group.of("events", new Events()),
                        Group.of("commands", new Commands(Long.MAX_VALUE)),
                        Group.of("halting", new Commands(correctedFrom)))) {
            groups.put(group.name(), Ringfence.get(node.system()).init(group.withVoters(VOTERS)));
        }
        return new Node(node, groups);
    }

    private Disk disk(String name) {
        return disks.computeIfAbsent(name, absent -> Disk.empty());
    }

    @AfterAll
    void stop() {
        TestNode.closeAll(nodes.stream().map(Node::node).toList());
        nodes.clear();
    }

    private GroupHandle<String, Long> group(String name) {
        return nodes.get(0).groups().get(name);
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** In a session, which sends a command again to the next leader. */
    private Outcome<Long> submit(String group, String command) {
        return get(group(group).session().submit(command, WITHIN));
    }

    private static String failure(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<?>) outcome).rejection();
        assertThat(rejection).isInstanceOf(Rejection.Failed.class);
        return rejection.reason();
    }

    private List<ReplicaStatus> replicas(String group) {
        return nodes.stream().map(each -> get(each.groups().get(group).status())).toList();
    }

    /** The group takes a write, and all three replicas apply it, with equal digests. */
    private void assertAllApply(String group, long sumBefore) {
        Outcome<Long> outcome = submit(group, "1");
        assertThat(outcome.orElseThrow()).isEqualTo(sumBefore + 1);
        long index = ((Outcome.Done<Long>) outcome).at().index().value();
        nodes.get(0)
                .node()
                .await(
                        () -> {
                            List<ReplicaStatus> all = replicas(group);
                            assertThat(all).allMatch(each -> each.appliedIndex() >= index);
                            assertThat(all.stream().map(ReplicaStatus::digest).distinct())
                                    .hasSize(1);
                        });
    }

    @ParameterizedTest
    @CsvSource({
        "events, assert, state machine error: java.lang.AssertionError",
        "events, checked, undeclared",
        "events, regex, state machine error: java.lang.StackOverflowError",
        "events, huge, no xxx",
        "events, null, state machine error: the reply is null",
        "commands, assert, state machine error: java.lang.AssertionError",
        "commands, checked, undeclared",
        "commands, huge, no xxx"
    })
    void theCommandIsRejectedAndTheGroupContinues(String group, String command, String message) {
        long sum = submit(group, "1").orElseThrow();
        assertThat(failure(submit(group, command)))
                .startsWith(message)
                .hasSizeLessThanOrEqualTo(1_000);
        assertThat(failure(get(group(group).query(command, WITHIN)))).isNotEmpty();
        assertAllApply(group, sum);
    }

    @ParameterizedTest
    @CsvSource({"assert", "checked", "endless", "later assert", "later checked", "later endless"})
    void aWatchOnWhichTheStateMachineFailsIsRejected(String query) {
        Index at = ((Outcome.Done<Long>) submit("events", "1")).at().index();
        assertThat(failure(get(group("events").changes(query, at, WITHIN)))).isNotEmpty();
        assertThat(get(group("events").changes("0", at, WITHIN)).orElseThrow().changes())
                .hasSize(1);
    }

    /** The steps of "Replicas differ or halt" in docs/state-machines/operation.md. */
    @Test
    void anEndlessRecursionInApplyHaltsItsGroupUntilAReleaseRejectsTheEntry() {
        assertThat(submit("halting", "7").orElseThrow()).isEqualTo(7);
        CompletionStage<Outcome<Long>> endless =
                group("halting").session().submit("endless", WITHIN);
        TestNode any = nodes.get(0).node();
        any.await(() -> assertThat(replicas("halting")).allMatch(s -> halted(s).isPresent()));
        long index = replicas("halting").get(0).appliedIndex() + 1;
        for (ReplicaStatus each : replicas("halting")) {
            assertThat(halted(each).orElseThrow())
                    .contains("/" + index + " on", "StackOverflowError", "-Xss")
                    .doesNotContain("later release");
        }
        assertAllApply("commands", submit("commands", "1").orElseThrow());

        stop();
        assertThat(get(endless)).isInstanceOf(Outcome.Unknown.class);
        start(index);
        assertAllApply("halting", 7);
        for (Node each : nodes) {
            GroupHandle<String, Long> replica = each.groups().get("halting");
            assertThat(get(replica.query("0", Consistency.LOCAL, WITHIN)).orElseThrow())
                    .isEqualTo(8);
        }
        assertThat(failure(submit("halting", "endless"))).isEqualTo("nested too deeply");
    }

    private static Optional<String> halted(ReplicaStatus status) {
        return status.versions().flatMap(VersionStatus::halted);
    }
}
