package io.ringfence.statemachines;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupSession;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Groups whose leader decides on commands, and whose log has events. Each test has its own item.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventSourcedTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    private final Map<String, Disk> disks = new HashMap<>();
    private final List<TestNode> nodes = new ArrayList<>();
    private final List<GroupHandle<Order, Long>> stocks = new ArrayList<>();

    /** The states in which a leader or a replica has answered a {@link Count}. */
    private static final List<State> COUNTED = new CopyOnWriteArrayList<>();

    sealed interface Order {}

    record Put(String sku, long amount) implements Order {}

    record Take(String sku, long amount) implements Order {}

    record Count(String sku) implements Order {}

    record Changed(String sku, long left, long atNanos) {}

    record State(Map<String, Long> left) {}

    /** Each release has another limit, and stamps what it decides with its own clock. */
    private record Stock(long limit) implements EventSourced<State, Order, Changed, Long> {
        @Override
        public State empty() {
            return new State(Map.of());
        }

        @Override
        public Decision<Changed, Long> decide(State state, Context context, Order order) {
            if (order instanceof Count c) {
                COUNTED.add(state);
                return Decision.reply(left(state, c.sku()));
            }
            long sum =
                    order instanceof Put p
                            ? left(state, p.sku()) + p.amount()
                            : left(state, ((Take) order).sku()) - ((Take) order).amount();
            String sku = order instanceof Put p ? p.sku() : ((Take) order).sku();
            if (sum < 0) throw new IllegalStateException("only " + left(state, sku) + " left");
            if (sum > limit) throw new IllegalStateException("at most " + limit);
            return Decision.persist(new Changed(sku, sum, System.nanoTime()), sum);
        }

        private static long left(State state, String sku) {
            return state.left().getOrDefault(sku, 0L);
        }

        @Override
        public State apply(State state, Changed event) {
            Map<String, Long> left = new TreeMap<>(state.left());
            left.put(event.sku(), event.left());
            return new State(left);
        }
    }

    private void start(long limit) {
        nodes.clear();
        stocks.clear();
        for (String replica : VOTERS) start(replica, limit);
        for (TestNode node : nodes) node.join(nodes.get(0));
        for (TestNode node : nodes) node.awaitMembersUp(VOTERS.length);
    }

    private void start(String replica, long limit) {
        Disk own = disks.computeIfAbsent(replica, name -> Disk.empty());
        Disk counter = disks.computeIfAbsent(replica + " counter", name -> Disk.empty());
        Config journal = own.journal("stock", replica);
        TestNode node = TestNode.start(replica, counter, new Counter(), journal, VOTERS);
        nodes.add(node);
        stocks.add(
                Ringfence.get(node.system())
                        .init(Group.of("stock", new Stock(limit)).withVoters(VOTERS)));
    }

    @BeforeAll
    void startThree() {
        start(100);
    }

    @AfterAll
    void stop() {
        TestNode.closeAll(nodes);
    }

    private Outcome<Long> submit(int node, Order order) {
        return outcome(stocks.get(node).submit(order, TestNode.TIMEOUT));
    }

    private static Outcome<Long> outcome(CompletionStage<Outcome<Long>> outcome) {
        return outcome.toCompletableFuture().join();
    }

    private static String failure(Outcome<Long> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Rejection.Failed) ((Outcome.Rejected<Long>) outcome).rejection()).message();
    }

    private void awaitEqual() {
        nodes.get(0)
                .await(
                        () ->
                                assertThat(
                                                stocks.stream()
                                                        .map(s -> s.status().toCompletableFuture())
                                                        .map(s -> s.join())
                                                        .map(s -> s.digest() + s.appliedIndex())
                                                        .distinct())
                                        .hasSize(1));
    }

    @Test
    @DisplayName("E3 what one release decided stays as it was when the next decides otherwise")
    @org.junit.jupiter.api.Order(Integer.MAX_VALUE) // it leaves the next release running
    void aDecisionSurvivesAReleaseThatDecidesDifferently() {
        assertThat(submit(0, new Put("tea", 90)).orElseThrow()).isEqualTo(90);
        assertThat(submit(1, new Take("tea", 10)).orElseThrow()).isEqualTo(80);
        assertThat(failure(submit(2, new Put("tea", 30)))).isEqualTo("at most 100");
        assertThat(failure(submit(2, new Take("rice", 1)))).isEqualTo("only 0 left");
        awaitEqual();

        stop();
        start(10);
        assertThat(outcome(stocks.get(2).query(new Count("tea"), TestNode.TIMEOUT)).orElseThrow())
                .isEqualTo(80);
        assertThat(failure(submit(0, new Put("rice", 30)))).isEqualTo("at most 10");
        assertThat(submit(0, new Take("tea", 75)).orElseThrow()).isEqualTo(5);
        awaitEqual();
    }

    @Test
    @DisplayName("E8 the leader and its local replica share one state, instead of having two")
    void theLeaderAndItsLocalReplicaShareOneState() {
        // After the entry of a session, the replica computes the first write's state itself.
        for (int i = 0; i < 2; i++) submit(0, new Put("oil", 1)).orElseThrow();
        COUNTED.clear();
        submit(0, new Count("oil")).orElseThrow();
        State ofTheLeader = COUNTED.remove(0);

        stocks.forEach(stock -> outcome(stock.query(new Count("oil"), TestNode.TIMEOUT)));
        assertThat(COUNTED).anySatisfy(state -> assertThat(state).isSameAs(ofTheLeader));
    }

    @Test
    void concurrentCommandsAreDecidedInSequence() {
        List<CompletionStage<Outcome<Long>>> all = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            all.add(stocks.get(i % 3).submit(new Put("salt", 1), TestNode.TIMEOUT));
        }
        List<Long> counts = new ArrayList<>();
        int refused = 0;
        for (CompletionStage<Outcome<Long>> each : all) {
            if (outcome(each) instanceof Outcome.Done<Long> done) counts.add(done.result());
            else refused++;
        }
        assertThat(counts).hasSize(100).doesNotHaveDuplicates();
        assertThat(refused).isEqualTo(200);
        awaitEqual();
    }

    @Test
    void aCommandOfASessionIsDecidedOnce() {
        GroupSession<Order, Long> session = stocks.get(1).session();
        assertThat(outcome(session.submit(new Put("flour", 3), TestNode.TIMEOUT)).orElseThrow())
                .isEqualTo(3);
        assertThat(failure(outcome(session.submit(new Take("flour", 4), TestNode.TIMEOUT))))
                .isEqualTo("only 3 left");
        assertThat(outcome(session.submit(new Put("flour", 1), TestNode.TIMEOUT)).orElseThrow())
                .isEqualTo(4);
        awaitEqual();
    }
}
