package io.ringfence;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.protocol.ReplicaId;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.PSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * Groups whose data the build c9f8fa4d writes and then cannot read, or reads as other values. This
 * class runs on that build too: see {@link StuckDataRecorder}.
 */
final class StuckGroups {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String LONG_NAME = "x".repeat(50_001);
    static final String HALF_EMOJI = "tea\ud83c\udf75".substring(0, 4);

    static final Group<?, Stock.Command, Integer> LONG_KEY =
            Group.of("long-key", new Stock()).withVoters("r1");
    static final Group<?, Stock.Command, Integer> HALF_KEY =
            Group.of("half-key", new Stock()).withVoters("r1");
    static final Group<?, Bank.Deposit, String> BANK =
            Group.of("bank", new Bank()).withVoters("r1");

    /** Each state holds the names that it was sent, in another type. */
    static final List<Group<?, Name, String>> GUEST_LISTS =
            List.of(
                    guests(
                            "set",
                            new InSet(HashTreePSet.empty()),
                            (s, name) -> new InSet(s.names().plus(name)),
                            s -> s.names().stream().sorted().toList()),
                    guests(
                            "sorted-map",
                            new InSortedMap(TreePMap.empty()),
                            (s, name) -> new InSortedMap(s.names().plus(name, 1)),
                            s -> List.copyOf(s.names().keySet())),
                    guests(
                            "sequence",
                            new InSequence(TreePVector.empty()),
                            (s, name) -> new InSequence(s.names().plus(name)),
                            InSequence::names),
                    guests(
                            "enum",
                            new InEnums(TreePVector.empty()),
                            (s, name) -> new InEnums(plus(s.names(), Regular.of(name))),
                            s -> s.names().stream().map(Regular::firstName).toList()),
                    guests(
                            "final-fields",
                            new InClasses(TreePVector.empty()),
                            (s, name) -> new InClasses(plus(s.names(), new Guest(name, 2))),
                            s -> s.names().stream().map(guest -> guest.name).toList()),
                    guests(
                            "record-key",
                            new InKeys(HashTreePMap.empty()),
                            (s, name) -> new InKeys(s.names().plus(new GuestId(name), 1)),
                            s -> s.names().keySet().stream().map(GuestId::name).sorted().toList()));

    private StuckGroups() {}

    /** The state machine of the tutorial, without reservations. */
    static final class Stock
            implements EventSourced<Stock.State, Stock.Command, Stock.Added, Integer> {
        sealed interface Command {}

        record Add(String item, int pieces) implements Command {}

        record Read(String item) implements Command {}

        record Added(String item, int pieces) {}

        record State(PMap<String, Integer> pieces) {}

        @Override
        public State empty() {
            return new State(HashTreePMap.empty());
        }

        @Override
        public Decision<Added, Integer> decide(State state, Context context, Command command) {
            if (command instanceof Add add) {
                return Decision.persist(new Added(add.item(), add.pieces()), add.pieces());
            }
            return Decision.reply(state.pieces().getOrDefault(((Read) command).item(), 0));
        }

        @Override
        public State apply(State state, Added event) {
            int sum = state.pieces().getOrDefault(event.item(), 0) + event.pieces();
            return new State(state.pieces().plus(event.item(), sum));
        }
    }

    /** Each event holds the new balance. A deposit of zero reads it. */
    static final class Bank
            implements EventSourced<Bank.Balance, Bank.Deposit, Bank.Balance, String> {
        record Deposit(BigDecimal amount) {}

        record Balance(BigDecimal sum) {}

        @Override
        public Balance empty() {
            return new Balance(BigDecimal.ZERO);
        }

        @Override
        public Decision<Balance, String> decide(Balance state, Context context, Deposit deposit) {
            if (deposit.amount().signum() == 0) return Decision.reply(state.sum().toPlainString());
            return Decision.persist(new Balance(state.sum().add(deposit.amount())), "deposited");
        }

        @Override
        public Balance apply(Balance state, Balance event) {
            return event;
        }
    }

    record Name(String name) {}

    record InSet(PSet<String> names) {}

    record InSortedMap(TreePMap<String, Integer> names) {}

    record InSequence(PSequence<String> names) {}

    record InEnums(List<Regular> names) {}

    record InClasses(List<Guest> names) {}

    record InKeys(PMap<GuestId, Integer> names) {}

    /** Comparable, because that build writes no snapshot of a map with other keys. */
    record GuestId(String name) implements Comparable<GuestId> {
        @Override
        public int compareTo(GuestId other) {
            return name.compareTo(other.name);
        }
    }

    enum Regular {
        ANN {
            @Override
            String firstName() {
                return "ann";
            }
        },
        BOB {
            @Override
            String firstName() {
                return "bob";
            }
        };

        abstract String firstName();

        static Regular of(String name) {
            return name.equals("ann") ? ANN : BOB;
        }
    }

    /** Like a data class of Kotlin: final fields, and no constructor without parameters. */
    static final class Guest {
        final String name;
        final int nights;

        Guest(String name, int nights) {
            this.name = name;
            this.nights = nights;
        }
    }

    private record GuestList<S>(
            Class<S> type, S empty, BiFunction<S, String, S> add, Function<S, List<String>> names)
            implements StateMachine<S, Name, String> {
        @Override
        public Applied<S, String> apply(S state, Context context, Name command) {
            return new Applied<>(add.apply(state, command.name()), "added");
        }

        @Override
        public String query(S state, Name query) {
            return String.join(" ", names.apply(state));
        }

        @Override
        public Codec<Name, String> codec() {
            return JsonCodec.of(Name.class, String.class);
        }

        @Override
        public SnapshotCodec<S> snapshots() {
            return JsonCodec.snapshots(type);
        }
    }

    private static <S> Group<?, Name, String> guests(
            String group, S empty, BiFunction<S, String, S> add, Function<S, List<String>> names) {
        @SuppressWarnings("unchecked") // the states are records, which have no subclasses
        Class<S> type = (Class<S>) empty.getClass();
        return Group.of(group, new GuestList<>(type, empty, add, names)).withVoters("r1");
    }

    private static <T> List<T> plus(List<T> list, T element) {
        return TreePVector.from(list).plus(element);
    }

    /** All groups on one node. */
    static ReplicaHost<?, ?> start(Path directory) throws InterruptedException {
        ReplicaSetup<?, ?> setup = setup(directory).withGroup(HALF_KEY).withGroup(BANK);
        for (Group<?, ?, ?> group : GUEST_LISTS) setup = setup.withGroup(group);
        return ReplicaHost.start(setup);
    }

    static DirectoryDump dump(Path directory) {
        var config = RingfenceConfig.load(setup(directory).overrides());
        return new DirectoryDump(directory, LONG_KEY.name(), ReplicaId.of("r1"), config);
    }

    private static ReplicaSetup<?, ?> setup(Path directory) {
        String address = "127.0.0.1:" + TestPorts.free();
        String shortTail = "ringfence.snapshots { tail-entries = 1, tail-size = 1 }";
        return ReplicaSetup.of(LONG_KEY, directory)
                .withOverrides(
                        ConfigFactory.parseString(shortTail)
                                .withFallback(TestSettings.QUICK_CLUSTER))
                .withoutShutdownHook()
                .withNode("r1", address)
                .withSeeds(address);
    }

    static <R> Outcome.Done<R> done(CompletionStage<Outcome<R>> request) {
        Outcome<R> outcome = request.toCompletableFuture().join();
        if (outcome instanceof Outcome.Done<R> done) return done;
        throw new AssertionError(outcome);
    }

    static ReplicaStatus status(HostedGroup<?, ?> group) {
        return group.handle().thenCompose(GroupHandle::status).toCompletableFuture().join();
    }

    /** Returns when the snapshot is stored. */
    static void snapshot(ReplicaHost<?, ?> host, HostedGroup<?, ?> group) {
        var at = done(group.handle().thenCompose(handle -> handle.snapshot(TIMEOUT))).result();
        await(() -> assertThat(status(group).snapshot()).isEqualTo(at));
    }
}
