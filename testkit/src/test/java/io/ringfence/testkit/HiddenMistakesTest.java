package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Mistakes in types and logic are found although the generator only ever adds tea. */
@Tag("ci")
class HiddenMistakesTest {
    sealed interface Command {}

    record Add(String item, int pieces) implements Command {}

    record Remove(String item) implements Command {}

    record Counted(String item, int pieces) {}

    record State(Map<String, Integer> pieces, String first) {}

    /** A correct state machine with the default JSON. */
    static class Shop implements EventSourced<State, Command, Counted, Integer> {
        @Override
        public State empty() {
            return new State(Map.of(), "");
        }

        @Override
        public Decision<Counted, Integer> decide(State state, Context context, Command command) {
            if (command instanceof Add add) {
                return Decision.persist(new Counted(add.item, add.pieces), add.pieces);
            }
            return remove(state, (Remove) command);
        }

        Decision<Counted, Integer> remove(State state, Remove command) {
            return Decision.persist(new Counted(command.item, 0), 0);
        }

        @Override
        public State apply(State state, Counted event) {
            Map<String, Integer> pieces = new HashMap<>(state.pieces);
            pieces.put(event.item.strip(), event.pieces);
            return new State(pieces, "");
        }
    }

    /** Its apply throws a NullPointerException for a null item, which is a valid rejection. */
    @Test
    void aCorrectStateMachinePasses() {
        check(Shop::new);
    }

    interface Open {}

    record Opened(String item) implements Open {}

    static final class Hold {
        record Cancelled(int id) implements Ambiguous {}
    }

    static final class Booking {
        record Cancelled(int id) implements Ambiguous {}
    }

    sealed interface Ambiguous {}

    /** Never persists an event. */
    abstract static class Idle<E> implements EventSourced<Integer, Command, E, Integer> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<E, Integer> decide(Integer state, Context context, Command command) {
            return Decision.reply(state);
        }

        @Override
        public Integer apply(Integer state, E event) {
            return state;
        }
    }

    @Test
    void anInterfaceThatIsNotSealedIsFound() {
        assertThat(failure(Property.TYPES_WORK, () -> check(() -> new Idle<Open>() {})))
                .contains("Open", "sealed");
    }

    @Test
    void twoPermittedTypesWithOneNameAreFound() {
        assertThat(failure(Property.TYPES_WORK, () -> check(() -> new Idle<Ambiguous>() {})))
                .contains("Cancelled");
    }

    record Order(@JsonInclude(JsonInclude.Include.NON_EMPTY) String item) {}

    /** A state machine whose log has commands. */
    static class Orders implements StateMachine<Integer, Order, Integer> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Applied<Integer, Integer> apply(Integer state, Context context, Order order) {
            return new Applied<>(state + 1, state);
        }

        @Override
        public Codec<Order, Integer> codec() {
            return JsonCodec.of(Order.class, Integer.class);
        }

        @Override
        public SnapshotCodec<Integer> snapshots() {
            return JsonCodec.snapshots(Integer.class);
        }
    }

    @Test
    void aJacksonAnnotationThatLosesAValueIsFound() {
        var check = MachineCheck.of(Orders::new).commands(random -> new Order("tea"));
        assertThat(failure(Property.COMMANDS_SURVIVE, () -> check.seeds(1).run()))
                .contains("Order.item is written as \"\" and read back as null");
    }

    static final class SplitsAtCommas extends Shop {
        @Override
        public EventCodec<Counted> events() {
            return new EventCodec<>() {
                @Override
                public byte[] encode(Counted event) {
                    if (!UTF_8.newEncoder().canEncode(event.item)) {
                        throw new IllegalArgumentException("the item is not Unicode text");
                    }
                    return (event.item + "," + event.pieces).getBytes(UTF_8);
                }

                @Override
                public Counted decode(byte[] bytes) {
                    String[] fields = new String(bytes, UTF_8).split(",", 2);
                    return new Counted(fields[0], Integer.parseInt(fields[1]));
                }
            };
        }
    }

    @Test
    void bytesThatCannotBeDecodedAreFound() {
        assertThat(failure(Property.EVENTS_SURVIVE, () -> check(SplitsAtCommas::new)))
                .contains("Add.item = ", "NumberFormatException");
    }

    static final class IgnoresCase extends Shop {
        @Override
        public State apply(State state, Counted event) {
            Map<String, Integer> pieces = new TreeMap<>((a, b) -> a.compareToIgnoreCase(b));
            pieces.putAll(state.pieces);
            pieces.put(event.item, event.pieces);
            return new State(pieces, "");
        }

        @Override
        public SnapshotCodec<State> snapshots() {
            return sorted(super.snapshots());
        }
    }

    /** Writes the keys in their natural order, as the digests of replicas require. */
    private static SnapshotCodec<State> sorted(SnapshotCodec<State> json) {
        return new SnapshotCodec<>() {
            @Override
            public Iterator<byte[]> encode(State state) {
                State inOrder = new State(new TreeMap<>(Map.copyOf(state.pieces)), state.first);
                return Digests.records(json, inOrder, 1).iterator();
            }

            @Override
            public State decode(Iterator<byte[]> records) {
                return json.decode(records);
            }
        };
    }

    @Test
    void aComparatorThatIsNotRestoredIsFound() {
        assertThat(failure(Property.SNAPSHOTS_RESTORE, () -> check(IgnoresCase::new)))
                .contains("pieces", "comparator");
    }

    static final class FollowsItsHashMap extends Shop {
        @Override
        public State apply(State state, Counted event) {
            Map<String, Integer> pieces = super.apply(state, event).pieces;
            return new State(pieces, pieces.keySet().iterator().next());
        }
    }

    @Test
    void anApplyThatDependsOnHashOrderIsFound() {
        assertThat(failure(Property.RESTORED_GOES_ON, () -> check(FollowsItsHashMap::new)))
                .contains("first", "HashMap");
    }

    static final class DecidesNull extends Shop {
        @Override
        Decision<Counted, Integer> remove(State state, Remove command) {
            return null;
        }
    }

    @Test
    void aDecideThatReturnsNullIsFound() {
        assertThat(failure(Property.NO_NULL_RESULT, () -> check(DecidesNull::new)))
                .contains("Remove[item=tea]", "decide returned null");
    }

    static final class RepliesNull extends Shop {
        @Override
        Decision<Counted, Integer> remove(State state, Remove command) {
            return Decision.persist(new Counted("tea", 0), null);
        }
    }

    @Test
    void aNullReplyIsFound() {
        assertThat(failure(Property.NO_NULL_RESULT, () -> check(RepliesNull::new)))
                .contains("Remove[item=tea]", "null reply");
    }

    static final class SupportsNullReplies extends Shop {
        @Override
        public Decision<Counted, Integer> decide(State state, Context context, Command command) {
            return Decision.persistAll(super.decide(state, context, command).events(), null);
        }

        @Override
        public Codec<Command, Integer> codec() {
            Codec<Command, Integer> json = super.codec();
            return new Codec<>() {
                @Override
                public byte[] encodeCommand(Command command) {
                    return json.encodeCommand(command);
                }

                @Override
                public Command decodeCommand(byte[] bytes) {
                    return json.decodeCommand(bytes);
                }

                @Override
                public byte[] encodeReply(Integer reply) {
                    return new byte[0];
                }

                @Override
                public Integer decodeReply(byte[] bytes) {
                    return null;
                }
            };
        }
    }

    @Test
    void aNullReplyPassesIfTheCodecSupportsIt() {
        check(SupportsNullReplies::new);
    }

    static final class AppliesNull extends Shop {
        @Override
        public State apply(State state, Counted event) {
            return event.pieces < 0 ? null : super.apply(state, event);
        }
    }

    @Test
    void anApplyThatReturnsNullIsFound() {
        assertThat(failure(Property.NO_NULL_RESULT, () -> check(AppliesNull::new)))
                .contains("Add.pieces = -", "apply returned null");
    }

    static final class ExpectsKnownItems extends Shop {
        @Override
        Decision<Counted, Integer> remove(State state, Remove command) {
            return Decision.reply(state.pieces.get(command.item) - 1);
        }
    }

    @Test
    void aNullPointerExceptionIsFound() {
        assertThat(failure(Property.NO_PROGRAMMING_ERROR, () -> check(ExpectsKnownItems::new)))
                .contains(
                        "decide threw java.lang.NullPointerException", "ExpectsKnownItems.remove");
    }

    static final class ForgetsACommand extends Shop {
        @Override
        Decision<Counted, Integer> remove(State state, Remove command) {
            throw new AssertionError("cannot happen");
        }
    }

    @Test
    void anAssertionErrorIsFound() {
        assertThat(failure(Property.NO_PROGRAMMING_ERROR, () -> check(ForgetsACommand::new)))
                .contains("Remove[item=tea]", "cannot happen");
    }

    static final class MatchesRecursively extends Shop {
        @Override
        public State apply(State state, Counted event) {
            if (event.item.matches("([a-z]|--)+")) return super.apply(state, event);
            throw new IllegalArgumentException("invalid item");
        }
    }

    @Test
    void aStackOverflowIsFound() {
        assertThat(failure(Property.NO_PROGRAMMING_ERROR, () -> check(MatchesRecursively::new)))
                .contains("apply threw java.lang.StackOverflowError", "0000 characters");
    }

    static final class ReturnsNull extends Orders {
        @Override
        public Applied<Integer, Integer> apply(Integer state, Context context, Order order) {
            return null;
        }
    }

    @Test
    void aStateMachineThatReturnsNullIsFound() {
        var check = MachineCheck.of(ReturnsNull::new).commands(random -> new Order("tea"));
        assertThat(failure(Property.NO_NULL_RESULT, () -> check.seeds(1).run()))
                .contains("apply returned null");
    }

    /** Like the tutorial's state machine, it does not check an item for null. */
    static class KeepsNullItems extends Shop {
        @Override
        public State apply(State state, Counted event) {
            Map<String, Integer> pieces = new HashMap<>(state.pieces);
            pieces.put(event.item, event.pieces);
            return new State(pieces, "");
        }
    }

    @Test
    void aNullKeyIsNoMistakeWithTheDefaultJson() {
        Watchdog.DEFAULT.run(varied(new KeepsNullItems()));
    }

    static final class SortsNullItems extends KeepsNullItems {
        @Override
        public SnapshotCodec<State> snapshots() {
            return sorted(super.snapshots());
        }
    }

    @Test
    void aNullFieldThatPreventsSnapshotsIsFound() {
        assertThat(failure(Property.SNAPSHOTS_RESTORE, () -> check(SortsNullItems::new)))
                .contains(".item = null");
    }

    static final class FailsToAnswer extends Shop {
        @Override
        public Integer query(State state, Context context, Command query) {
            return ((Add) query).item.isEmpty() ? state.pieces.get("?") + 1 : 0;
        }
    }

    @Test
    void queriesAreVariedToo() {
        var check =
                MachineCheck.of(FailsToAnswer::new)
                        .commands(random -> new Add("tea", 1))
                        .queries(random -> new Add("tea", 1));
        assertThat(failure(Property.NO_PROGRAMMING_ERROR, () -> check.seeds(1).run()))
                .contains("Add.item = \"\"", "query threw java.lang.NullPointerException");
    }

    static final class LoopsOnAnEmptyItem extends Shop {
        @Override
        Decision<Counted, Integer> remove(State state, Remove command) {
            while ("".equals(command.item) && !Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
            }
            return Decision.reply(0);
        }
    }

    @Test
    void aCommandThatNeverFinishesIsFound() {
        var check = varied(new LoopsOnAnEmptyItem());
        assertThatThrownBy(() -> new Watchdog(Duration.ofSeconds(1)).run(check))
                .hasMessageStartingWith(Property.COMMANDS_FINISH + "\n")
                .hasMessageContaining("Remove.item = ");
    }

    /** Only the varied commands, without a simulation and other JVMs. */
    private static VariedCheck<State, Command, Integer> varied(Shop shop) {
        var clients = new Generators<Command>(random -> new Add("tea", 1), Optional.empty());
        return new VariedCheck<>(new EventSourcedMachine<>(shop), clients, 1);
    }

    private static <S, E> void check(EventSourcedSource<S, Command, E, Integer> source) {
        MachineCheck.of(source)
                .commands(random -> new Add("tea", random.nextInt(1, 5)))
                .seeds(1)
                .run();
    }

    private static String failure(Property property, Executable check) {
        String message = assertThrows(AssertionError.class, check).getMessage();
        assertThat(message).startsWith("does not hold: " + property + "\n");
        return message;
    }
}
