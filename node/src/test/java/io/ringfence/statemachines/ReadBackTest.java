package io.ringfence.statemachines;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.PSet;
import org.pcollections.TreePMap;

/**
 * Three nodes with their PostgreSQL and the default JSON: each replica has what was acknowledged,
 * from the log and after a restart behind a snapshot.
 */
@Tag("ci")
class ReadBackTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Duration WITHIN = Duration.ofMinutes(2);

    /** The test keeps the handles of each node's first actor system. */
    private static final Config KEEPS_ITS_ACTOR_SYSTEM =
            ConfigFactory.parseString(
                            """
                            akka.cluster {
                              failure-detector.acceptable-heartbeat-pause = 1 minute
                              shutdown-after-unsuccessful-join-seed-nodes = 10 minutes
                            }
                            """)
                    .withFallback(TestSettings.QUICK_CLUSTER);

    record GuestId(String name) {}

    enum Meal {
        TEA {
            @Override
            int price() {
                return 3;
            }
        };

        abstract int price();
    }

    static final class Account {
        int quota = 10;
    }

    static final class Room {
        private final long number;

        Room(long number) {
            this.number = number;
        }
    }

    /** Part of the command, the event and the state alike. */
    record Stay(
            PMap<String, Integer> items,
            BigDecimal sum,
            PSet<Meal> meals,
            TreePMap<String, Room> rooms,
            PSequence<Instant> visits,
            Map<GuestId, Account> accounts,
            Map<String, Double> line,
            SortedMap<String, Optional<Duration>> descending) {}

    /** Without a stay it is a query. */
    record Request(Optional<Stay> stay) {}

    private static final Request READ = new Request(Optional.empty());

    record Hotel(Optional<Stay> stay, List<String> served) {}

    private record Reception() implements EventSourced<Hotel, Request, Stay, String> {
        @Override
        public Hotel empty() {
            return new Hotel(Optional.empty(), List.of());
        }

        @Override
        public Decision<Stay, String> decide(Hotel state, Context context, Request request) {
            return Decision.persistAll(request.stay().stream().toList(), describe(state));
        }

        @Override
        public Hotel apply(Hotel state, Stay event) {
            return new Hotel(Optional.of(event), List.copyOf(event.line().keySet()));
        }
    }

    /** Shows values and their order without the JSON that is under test. */
    private static String describe(Hotel hotel) {
        if (hotel.stay().isEmpty()) return "empty";
        Stay stay = hotel.stay().get();
        return List.of(
                        stay.items().keySet().stream().map(String::hashCode).sorted().toList(),
                        stay.sum().precision(),
                        stay.meals().stream().map(Meal::price).toList(),
                        stay.rooms().get("a").number,
                        stay.visits(),
                        stay.accounts().get(new GuestId("ann")).quota,
                        stay.line(),
                        stay.descending(),
                        hotel.served())
                .toString();
    }

    private static Stay stay() {
        Account account = new Account();
        account.quota = 0;
        Map<String, Double> line = new LinkedHashMap<>();
        line.put("zoe", Double.parseDouble("2e23"));
        line.put("al", -0.0);
        TreeMap<String, Optional<Duration>> descending = new TreeMap<>(Comparator.reverseOrder());
        descending.put("al", Optional.empty());
        descending.put("zoe", Optional.of(Duration.ofNanos(1)));
        return new Stay(
                HashTreePMap.singleton("x".repeat(50_001), 1).plus("tea🍵".substring(0, 4), 2),
                BigDecimal.ONE.add(new BigDecimal("1E+2000")),
                HashTreePSet.singleton(Meal.TEA),
                TreePMap.singleton("a", new Room(7)),
                ConsPStack.singleton(Instant.EPOCH).plus(Instant.MAX),
                Map.of(new GuestId("ann"), account),
                line,
                descending);
    }

    sealed interface Cancellation {}

    sealed interface Hold extends Cancellation {
        record Cancelled(long id) implements Hold {}
    }

    sealed interface Booking extends Cancellation {
        record Cancelled(long id) implements Booking {}
    }

    /** The command {@code hold} persists a cancelled hold, any other a cancelled booking. */
    private abstract static class Orders<E> implements EventSourced<String, String, E, String> {
        abstract E event(String command);

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<E, String> decide(String state, Context context, String command) {
            return Decision.persist(event(command), state);
        }

        @Override
        public String apply(String state, E event) {
            return state + (event instanceof Hold ? "H" : "B");
        }

        @Override
        public String query(String state, Context context, String query) {
            return state;
        }
    }

    private static final class FirstRelease extends Orders<Booking> {
        @Override
        Booking event(String command) {
            return new Booking.Cancelled(7);
        }
    }

    /** Adds an event whose name is taken. */
    private static final class SecondRelease extends Orders<Cancellation> {
        @Override
        Cancellation event(String command) {
            return command.equals("hold") ? new Hold.Cancelled(7) : new Booking.Cancelled(7);
        }
    }

    private record Node(
            ReplicaHost<Request, String> host,
            GroupHandle<Request, String> hotel,
            GroupHandle<String, String> orders) {}

    @TempDir Path root;

    private TestHosts hosts;

    @AfterEach
    void stop() {
        hosts.close();
    }

    @Test
    void everyReplicaHasWhatWasAcknowledged() throws Exception {
        String expected = describe(new Hotel(Optional.of(stay()), List.of("zoe", "al")));
        List<Node> nodes = startAll(new FirstRelease());
        EntryId written =
                at(nodes.get(0).hotel().session().submit(new Request(Optional.of(stay())), WITHIN));
        at(nodes.get(0).orders().session().submit("booking", WITHIN));
        for (Node node : nodes) {
            assertThat(read(node.hotel(), READ, written)).isEqualTo(expected);
        }
        EntryId snapshot = at(nodes.get(0).hotel().snapshot(WITHIN));
        for (Node node : nodes) awaitSnapshot(node, snapshot);

        hosts.stopAll();
        nodes = startAll(new SecondRelease());
        Outcome<String> hold =
                nodes.get(0).orders().session().submit("hold", WITHIN).toCompletableFuture().join();
        assertThatThrownBy(hold::orElseThrow).hasMessageContaining("is read back as another value");
        assertThat(hold).isInstanceOf(Outcome.Rejected.class);
        EntryId booked = at(nodes.get(0).orders().session().submit("booking", WITHIN));
        for (Node node : nodes) {
            assertThat(read(node.hotel(), READ, snapshot)).isEqualTo(expected);
            assertThat(read(node.orders(), "", booked)).isEqualTo("BB");
        }
    }

    private static EntryId at(CompletionStage<? extends Outcome<?>> request) {
        Outcome<?> outcome = request.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<?>) outcome).at();
    }

    /** From the node's own replica. */
    private static <C> String read(GroupHandle<C, String> group, C query, EntryId atLeast) {
        return group.query(query, Consistency.atLeast(atLeast), WITHIN)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private static void awaitSnapshot(Node node, EntryId at) {
        await(
                () ->
                        assertThat(node.hotel().status().toCompletableFuture().join().snapshot())
                                .isEqualTo(at));
    }

    private List<Node> startAll(Orders<?> orders) {
        hosts = new TestHosts(root, KEEPS_ITS_ACTOR_SYSTEM, List.of(VOTERS));
        List<ReplicaHost<Request, String>> started = new ArrayList<>();
        Group<String, String, String> group = Group.of("orders", orders).withVoters(VOTERS);
        for (String node : VOTERS) {
            var hotel = Group.of("hotel", new Reception()).withVoters(VOTERS);
            started.add(hosts.start(hosts.setup(node, hotel).withGroup(group)));
        }
        return started.stream()
                .map(
                        host ->
                                new Node(
                                        host,
                                        host.group().toCompletableFuture().join(),
                                        host.group(group).handle().toCompletableFuture().join()))
                .toList();
    }
}
