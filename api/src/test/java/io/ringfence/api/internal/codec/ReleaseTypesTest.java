package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.ReleaseTypes.EVENTS;
import static io.ringfence.api.internal.codec.ReleaseTypes.REPLIES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.HashTrieMap;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.Samples.Box;
import io.ringfence.api.internal.codec.Samples.Cancellation;
import io.ringfence.api.internal.codec.Samples.Either;
import io.ringfence.api.internal.codec.Samples.Operator;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.lang.reflect.Type;
import java.time.Clock;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePVector;

/** The shapes of types, their differences, and the values that have to wait for an upgrade. */
class ReleaseTypesTest {
    /** The types of one release. */
    interface V1 {
        sealed interface Event {}

        record Added(String item, int pieces) implements V1.Event {}

        record Tree(int value, List<V1.Tree> children) {}

        record Seat(int row, String name) {}

        record Guest(String name) {}

        enum Color {
            RED
        }
    }

    /** Those of the next. */
    interface V2 {
        sealed interface Event {}

        record Added(String item, long pieces, Optional<String> note) implements V2.Event {}

        record Closed() implements V2.Event {}

        record Tree(int value, List<V2.Tree> children, String label) {}

        record Seat(int row, String name, boolean aisle) {}

        record Guest(String name, String hotel) {}

        enum Color {
            RED,
            BLUE
        }
    }

    /** A release with that type as its commands, events and replies. */
    record Release(JsonType<Object> type, Set<String> retired)
            implements EventSourced<Long, Object, Object, Object> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Object, Object> decide(Long state, Context context, Object command) {
            return Decision.persist(command, command);
        }

        @Override
        public Long apply(Long state, Object event) {
            return state;
        }

        @Override
        public Codec<Object, Object> codec() {
            return new JsonCommands<>(type, type);
        }

        @Override
        public EventCodec<Object> events() {
            return new JsonEvents<>(type);
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            return new JsonSnapshots<>(Samples.json(new TypeReference<Long>() {}));
        }

        ReleaseTypes types() {
            return MachineFormats.types(new EventSourcedMachine<>(this));
        }

        TypeShape shape() {
            return types().shape();
        }

        List<String> refusalsAfter(Release earlier) {
            return types().refusals(earlier.shape());
        }

        /** Also checks that the earlier release reads exactly the events that need not wait. */
        Optional<String> waitsFor(Release earlier, Object event) {
            Optional<String> what =
                    types().gate(List.of(earlier.shape())).unreadable(EVENTS, event);
            byte[] bytes = type.writeChecked(event);
            Throwable failure = catchThrowable(() -> earlier.type.read(bytes));
            assertThat(what.isPresent()).as("%s: %s", event, failure).isEqualTo(failure != null);
            return what;
        }
    }

    private static Release of(Type type, String... retired) {
        return new Release(
                JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type), Set.of(retired));
    }

    private static Release of(TypeReference<?> type) {
        return of(type.getType());
    }

    private static void assertAlike(Release one, Release other) {
        assertThat(one.refusalsAfter(other)).isEmpty();
        assertThat(other.refusalsAfter(one)).isEmpty();
    }

    /** Such a command is one of a later release, and not a wrong one. */
    private static Optional<String> unknownTo(Release earlier, Release later, Object command) {
        byte[] bytes = later.type.write(command);
        return TypeGate.unknownName(catchThrowable(() -> earlier.type.read(bytes)));
    }

    record Order(
            @JsonProperty("größe in %") int size,
            Map<V1.Guest, Set<V1.Color>> wishes,
            Pair<Box<V1.Event>, Box<byte[]>> both,
            OptionalLong due,
            Order[] parts) {}

    @Test
    void theTextIsFixed() {
        TypeShape shape = of(Order.class).shape();
        assertThat(shape.text())
                .isEqualTo(
                        """
                        (missing) record
                        @ record
                         commands Order
                         events Order
                         replies Order
                         state java.lang.Long
                        Added record
                         item java.lang.String
                         pieces int
                        Box record
                         value Event
                        Box#2 record
                         value bytes
                        Color enum
                         RED ?
                        Event choice
                         Added Added
                        Guest record
                         (String) ?
                         name java.lang.String
                        Order record
                         both Pair
                         due java.lang.Long
                         größe%20in%20%25 int
                         parts Order.parts[]
                         wishes Order.wishes[]
                        Order.parts[] array
                         value Order
                        Order.wishes[] map
                         key Guest
                         value Order.wishes[][]
                        Order.wishes[][] set
                         value Color
                        Pair record
                         first Box
                         second Box#2
                        """);
        TypeGraph graph = TypeGraph.parse(shape.text());
        assertThat(graph.text()).isEqualTo(shape.text());
        assertThat(graph.types().get("Order").members()).containsKey("größe in %");
    }

    @Test
    void aDamagedTextIsRejected() {
        for (String text : List.of(" item int", "Order", "Order thing", "<<<<<<< HEAD")) {
            assertThatIllegalArgumentException().isThrownBy(() -> TypeGraph.parse(text));
        }
    }

    @Test
    void onlyValuesThatUseWhatIsNewWait() {
        Release before = of(V1.Event.class);
        Release after = of(V2.Event.class);
        assertThat(after.refusalsAfter(before)).isEmpty();
        assertThat(after.types().additions(before.shape()))
                .containsExactly(
                        "the field Added.note",
                        "the field Added.pieces as long",
                        "the kind Event.Closed");
        for (long fits : List.of(0L, (long) Integer.MIN_VALUE, (long) Integer.MAX_VALUE)) {
            assertThat(after.waitsFor(before, new V2.Added("a", fits, Optional.empty()))).isEmpty();
        }
        Map<V2.Event, String> waiting =
                Map.of(
                        new V2.Closed(), "the kind Event.Closed",
                        new V2.Added("a", 1, Optional.of("")), "the field Added.note",
                        new V2.Added("a", 1L << 31, Optional.empty()),
                                "the field Added.pieces as long",
                        new V2.Added("a", -(1L << 31) - 1, Optional.empty()),
                                "the field Added.pieces as long");
        waiting.forEach(
                (event, what) -> {
                    assertThat(after.waitsFor(before, event)).contains(what);
                    assertThat(unknownTo(before, after, event)).as(what).isPresent();
                });
    }

    @Test
    void aRefusalHasTheNameAndTheRemedy() {
        assertThat(of(V1.Event.class, "Added.note").refusalsAfter(of(V2.Event.class)))
                .containsExactly(
                        "the field Added.pieces was changed from long to int: keep its type, and"
                            + " add the new type under another name. If no stored data contains it"
                            + " any more, list \"Added.pieces\" in retired()",
                        "the kind Event.Closed was removed or renamed: keep a class with that name."
                                + " If no stored data contains it any more, list \"Event.Closed\""
                                + " in retired()");
    }

    @Test
    void numbersWidenInOptionalsContainersAndKeys() {
        Release before = of(new TypeReference<Pair<OptionalInt, Map<Short, int[]>>>() {});
        Release after = of(new TypeReference<Pair<OptionalLong, Map<Integer, long[]>>>() {});
        assertThat(after.refusalsAfter(before)).isEmpty();
        assertThat(before.refusalsAfter(after)).hasSize(3);
        OptionalLong none = OptionalLong.empty();
        Map<Integer, long[]> small = Map.of(-5, new long[] {7});
        assertThat(after.waitsFor(before, new Pair<>(OptionalLong.of(5), small))).isEmpty();
        for (Object large :
                List.of(
                        new Pair<>(OptionalLong.of(1L << 40), small),
                        new Pair<>(none, Map.of(1 << 15, new long[0])),
                        new Pair<>(none, Map.of(1, new long[] {0, 1L << 40})))) {
            assertThat(after.waitsFor(before, large)).isPresent();
            assertThat(unknownTo(before, after, large)).as("%s", large).isPresent();
        }
    }

    @Test
    void aRecursiveTypeIsSearchedToItsLeaves() {
        V2.Tree leaf = new V2.Tree(1, List.of(), "new");
        Release after = of(V2.Tree.class);
        assertThat(after.waitsFor(of(V1.Tree.class), tree(tree(tree(), leaf))))
                .contains("the field Tree.label");
        assertThat(after.waitsFor(of(V1.Tree.class), tree(tree(tree())))).isEmpty();
    }

    private static V2.Tree tree(V2.Tree... children) {
        return new V2.Tree(0, List.of(children), null);
    }

    @Test
    void theArgumentsOfGenericTypesCount() {
        Release before = of(new TypeReference<Either<Box<V1.Color>, Box<String>>>() {});
        Release after = of(new TypeReference<Either<Box<V2.Color>, Box<String>>>() {});
        assertThat(after.waitsFor(before, new Samples.Left<>(new Box<>(V2.Color.BLUE))))
                .contains("the constant Color.BLUE");
        assertThat(after.waitsFor(before, new Samples.Right<>(new Box<>("BLUE")))).isEmpty();
        assertThat(
                        of(new TypeReference<Either<Box<V1.Color>, Box<Long>>>() {})
                                .refusalsAfter(before))
                .singleElement()
                .asString()
                .contains("was changed from java.lang.String to java.lang.Long");
    }

    @Test
    void theContentOfAnIterableCounts() {
        Release before = of(new TypeReference<Box<Iterable<V1.Color>>>() {});
        Release after = of(new TypeReference<Box<Iterable<V2.Color>>>() {});
        assertThat(after.waitsFor(before, new Box<>(List.of(V2.Color.RED)))).isEmpty();
        assertThat(after.waitsFor(before, new Box<>(List.of(V2.Color.BLUE)))).isPresent();
    }

    /** Its keys are written as plain texts. */
    record Seat(int row, String name) {
        Seat(String text) {
            this(1, text);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Test
    void theKeysOfMapsCount() {
        Release before = of(new TypeReference<Map<V1.Seat, Map<V1.Color, Long>>>() {});
        Release after = of(new TypeReference<Map<V2.Seat, Map<V2.Color, Long>>>() {});
        V2.Seat old = new V2.Seat(1, "a", false);
        assertThat(after.waitsFor(before, Map.of(old, Map.of(V2.Color.RED, 1L)))).isEmpty();
        for (Object map :
                List.of(
                        Map.of(old, Map.of(V2.Color.BLUE, 1L)),
                        Map.of(new V2.Seat(1, "a", true), Map.of()))) {
            assertThat(after.waitsFor(before, map)).isPresent();
            assertThat(after.types().gate(List.of(before.shape())).unreadable(REPLIES, map))
                    .isPresent();
            assertThat(unknownTo(before, after, map)).isPresent();
        }
    }

    @Test
    void aKeyThatLosesItsTextIsRefusedAndOneThatGainsItWaits() {
        assertThat(
                        of(new TypeReference<Map<V2.Guest, Long>>() {})
                                .refusalsAfter(of(new TypeReference<Map<V1.Guest, Long>>() {})))
                .singleElement()
                .asString()
                .startsWith("Guest is the key of a map, and has lost its constructor");
        assertThat(
                        of(new TypeReference<Map<Seat, Long>>() {})
                                .waitsFor(
                                        of(new TypeReference<Map<V1.Seat, Long>>() {}),
                                        Map.of(new Seat("a"), 1L)))
                .isPresent();
    }

    @Test
    void aNewFieldOfAReplyWaitsForNothing() {
        TypeGate gate = of(V2.Event.class).types().gate(List.of(of(V1.Event.class).shape()));
        assertThat(gate.unreadable(REPLIES, new V2.Added("a", 1, Optional.of("b")))).isEmpty();
        assertThat(gate.unreadable(REPLIES, new V2.Closed())).contains("the kind Event.Closed");
    }

    record Chair(@JsonProperty("row") int line, Optional<String> name) {}

    enum Paint {
        @JsonProperty("RED")
        CRIMSON
    }

    @Test
    void namesAndContainersThatAreNotInTheJsonMayChange() {
        assertAlike(
                of(new TypeReference<Pair<List<V1.Seat>, Map<String, V1.Color>>>() {}),
                of(new TypeReference<Pair<TreePVector<Chair>, HashTrieMap<String, Paint>>>() {}));
    }

    /** An empty list is left out, and a missing array is null. */
    @Test
    void aListIsNeitherASetNorAnArray() {
        Release list = of(new TypeReference<Box<List<String>>>() {});
        assertThat(of(new TypeReference<Box<Set<String>>>() {}).refusalsAfter(list))
                .singleElement()
                .asString()
                .startsWith("the field Box.value was changed from a list to a set");
        assertThat(of(new TypeReference<Box<String[]>>() {}).refusalsAfter(list))
                .singleElement()
                .asString()
                .startsWith("the field Box.value was changed from a list to an array");
    }

    sealed interface Renamed {
        @JsonTypeName("Added")
        record Stocked(String item, int pieces) implements Renamed {}
    }

    @JsonSubTypes(@JsonSubTypes.Type(value = Listed.Stocked.class, name = "Added"))
    sealed interface Listed {
        record Stocked(String item, int pieces) implements Listed {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    sealed interface ByProperty {
        record Added(String item, int pieces) implements ByProperty {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    sealed interface ByClass {
        record Added(String item, int pieces) implements ByClass {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    @JsonSubTypes(@JsonSubTypes.Type(Unnamed.Added.class))
    interface Unnamed {
        record Added(String item, int pieces) implements Unnamed {}
    }

    @Test
    void aKindHasTheNameThatItsJsonHas() {
        Release before = of(V1.Event.class);
        byte[] old = before.type.write(new V1.Added("tea", 1));
        for (Class<?> type :
                List.of(
                        Renamed.class,
                        Listed.class,
                        ByProperty.class,
                        ByClass.class,
                        Unnamed.class)) {
            boolean reads = catchThrowable(() -> of(type).type.read(old)) == null;
            assertThat(of(type).refusalsAfter(before).isEmpty()).as("%s", type).isEqualTo(reads);
        }
        assertAlike(before, of(Listed.class));
    }

    static sealed class Animal permits Cat {
        int legs;
    }

    static final class Cat extends Animal {
        String name;
    }

    @Test
    void aClassThatIsItsOwnKindIsAChoiceInEachField() {
        TypeGraph graph =
                TypeGraph.parse(of(new TypeReference<Pair<Animal, Animal>>() {}).shape().text());
        assertThat(graph.types().get("Pair").members().values()).containsOnly("Animal");
        assertThat(graph.types().get("Animal").members())
                .containsOnlyKeys("ReleaseTypesTest$Animal", "Cat");
    }

    enum Sign {
        PLUS,
        MINUS {}
    }

    @Test
    void anEnumWithBodiesMayBeRenamed() {
        Release before = of(Operator.class);
        Release after = of(Sign.class);
        assertAlike(before, after);
        assertThat(after.type.read(before.type.write(Operator.MINUS))).isEqualTo(Sign.MINUS);
        assertThat(after.waitsFor(before, Sign.MINUS)).isEmpty();
        assertThat(after.type.shape()).as("digests differ").isNotEqualTo(before.type.shape());
    }

    @Test
    void aTypeThatAModuleWritesMatchesNoTypeWithAShape() {
        SimpleModule module =
                new SimpleModule().addSerializer(Seat.class, ToStringSerializer.instance);
        JsonMappers mappers = new JsonMappers(List.of(module));
        Type type = new TypeReference<Box<Seat>>() {}.getType();
        Release custom = new Release(JsonType.of(mappers, JsonForm.WITHOUT_EMPTY, type), Set.of());
        assertThat(custom.shape().text()).contains("Box record\n value (custom)\n");
        Release text = of(new TypeReference<Box<String>>() {});
        assertThat(text.refusalsAfter(custom)).hasSize(1);
        assertThat(custom.refusalsAfter(text))
                .singleElement()
                .asString()
                .contains("Box.value was changed from java.lang.String to a type without a shape");
    }

    interface Open {}

    final class Inner {
        ReleaseTypesTest outer() {
            return ReleaseTypesTest.this;
        }
    }

    record Twice(@JsonProperty("a") int one, @JsonProperty("a") int other) {}

    sealed interface Expression<T> {
        record Text(String text) implements Expression<String> {}

        record Sum(long sum) implements Expression<Long> {}
    }

    @Test
    void aTypeThatCannotWorkStillHasAShape() {
        List<TypeReference<?>> types =
                List.of(
                        new TypeReference<Box<Open>>() {},
                        new TypeReference<Box<Inner>>() {},
                        new TypeReference<Pair<Object, Number>>() {},
                        new TypeReference<Pair<Clock, BitSet>>() {},
                        new TypeReference<Map<Open, Cancellation>>() {},
                        new TypeReference<Map<int[], TreeMap<?, ?>>>() {},
                        new TypeReference<Box<Enum<?>>>() {},
                        new TypeReference<Box<Twice>>() {},
                        new TypeReference<Box<Expression<Long>>>() {});
        for (TypeReference<?> type : types) {
            String text = of(type).shape().text();
            assertThat(TypeGraph.parse(text).text()).isEqualTo(text);
        }
    }

    @Test
    void aNewFieldIsFoundAnywhereInRandomTypes() {
        for (long seed = 1; seed <= 150; seed++) {
            RandomTypes.Drawn drawn = new RandomTypes(seed).root();
            Release release = of(drawn.type());
            TypeShape shape = release.shape();
            assertThat(of(drawn.type()).shape()).as("seed %d", seed).isEqualTo(shape);
            if (!drawn.supported()) continue;
            TypeShape without = new TypeShape(shape.text().replace(" size int\n", ""));
            Object value = drawn.values().get();
            TypeGate gate = release.types().gate(List.of(without));
            boolean uses = Samples.text(release.type.write(value)).matches("(?s).*size\\\\*':.*");
            assertThat(gate.unreadable(EVENTS, value).isPresent())
                    .as("seed %d", seed)
                    .isEqualTo(uses);
        }
    }
}
