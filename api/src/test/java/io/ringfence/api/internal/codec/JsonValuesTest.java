package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.Samples.bytes;
import static io.ringfence.api.internal.codec.Samples.json;
import static io.ringfence.api.internal.codec.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.JsonMapping;
import io.ringfence.api.internal.codec.Samples.Account;
import io.ringfence.api.internal.codec.Samples.Booking;
import io.ringfence.api.internal.codec.Samples.Box;
import io.ringfence.api.internal.codec.Samples.Cancellation;
import io.ringfence.api.internal.codec.Samples.Circle;
import io.ringfence.api.internal.codec.Samples.Closed;
import io.ringfence.api.internal.codec.Samples.Color;
import io.ringfence.api.internal.codec.Samples.Guest;
import io.ringfence.api.internal.codec.Samples.GuestId;
import io.ringfence.api.internal.codec.Samples.Hold;
import io.ringfence.api.internal.codec.Samples.Operator;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.api.internal.codec.Samples.Seat;
import io.ringfence.api.internal.codec.Samples.Shape;
import io.ringfence.api.internal.codec.Samples.Square;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.AmortizedPQueue;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.PBag;
import org.pcollections.PMap;
import org.pcollections.PQueue;
import org.pcollections.PSequence;
import org.pcollections.PSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** A value is read back as it was written, or it is rejected when it is encoded. */
public class JsonValuesTest {
    /** Also checks that what is read is written as the same bytes, as digests need it. */
    private static <T> T back(TypeReference<Box<T>> type, T value) {
        JsonSnapshots<Box<T>> codec = new JsonSnapshots<>(json(type));
        Box<T> box = new Box<>(value);
        Box<T> read = codec.decode(codec.encode(box));
        assertThat(text(codec.encode(read).next())).isEqualTo(text(codec.encode(box).next()));
        codec.verify(box, codec.encode(box));
        return read.value();
    }

    private static <T> void comesBack(TypeReference<Box<T>> type, T value) {
        assertThat(back(type, value)).isEqualTo(value);
    }

    static Stream<String> oddKeys() {
        return Stream.of(
                "x".repeat(50_001),
                "tea🍵".substring(0, 4),
                "",
                "\0\"\\\uFFFD",
                "{a",
                "\0null",
                "\0\0null");
    }

    @ParameterizedTest(name = "key {index}")
    @MethodSource("oddKeys")
    void anyTextIsAKey(String key) {
        comesBack(
                new TypeReference<Box<PMap<String, String>>>() {},
                HashTreePMap.singleton(key, key));
        comesBack(new TypeReference<Box<Map<GuestId, Integer>>>() {}, Map.of(new GuestId(key), 1));
    }

    @Test
    void nullIsAKey() {
        PMap<String, Integer> pieces =
                HashTreePMap.<String, Integer>singleton(null, 1).plus("\0null", 2).plus("null", 3);
        comesBack(new TypeReference<Box<PMap<String, Integer>>>() {}, pieces);
        comesBack(
                new TypeReference<Box<Map<Seat, Long>>>() {}, Collections.singletonMap(null, null));
        comesBack(new TypeReference<Box<PMap<Color, Long>>>() {}, HashTreePMap.singleton(null, 1L));
    }

    @Test
    void numbersOfAnyLengthRoundTripWithTheirScale() {
        BigDecimal sum = BigDecimal.ONE.add(new BigDecimal("1E+2000"));
        comesBack(new TypeReference<>() {}, sum);
        comesBack(new TypeReference<>() {}, new BigDecimal("1.500"));
        comesBack(new TypeReference<>() {}, BigInteger.TEN.pow(5_000));
    }

    @Test
    void aDoubleHasTheSameBytesOnEveryJdk() {
        var type = json(new TypeReference<Map<Double, Double>>() {});
        assertThat(text(type.write(Map.of(Samples.TWO_E23, Samples.TWO_E23))))
                .isEqualTo("{'2.0E23':2.0E23}");
    }

    @Test
    void persistentCollectionsRoundTrip() {
        comesBack(new TypeReference<Box<PSet<String>>>() {}, HashTreePSet.from(List.of("a", "b")));
        comesBack(new TypeReference<Box<PBag<String>>>() {}, HashTreePBag.from(List.of("a", "a")));
        comesBack(new TypeReference<Box<TreePMap<String, Long>>>() {}, TreePMap.singleton("a", 1L));
        comesBack(new TypeReference<Box<PSequence<Long>>>() {}, TreePVector.from(List.of(2L, 1L)));
        PQueue<Long> queue = AmortizedPQueue.<Long>empty().plus(2L).plus(1L);
        assertThat(back(new TypeReference<Box<PQueue<Long>>>() {}, queue)).containsExactly(2L, 1L);
    }

    @Test
    void aPersistentCollectionGrowsAsBeforeAlsoWhenItWasEmpty() {
        var maps = new TypeReference<Box<PMap<String, Long>>>() {};
        PMap<String, Long> descending = TreePMap.empty(Comparator.<String>reverseOrder());
        assertThat(back(maps, descending).plus("al", 1L).plus("zoe", 1L).keySet())
                .containsExactly("zoe", "al");
        assertThat(back(maps, OrderedPMap.empty())).isInstanceOf(OrderedPMap.class);
        assertThat(back(maps, TreePMap.<String, Long>empty())).isInstanceOf(TreePMap.class);
        var stack = back(new TypeReference<Box<PSequence<Long>>>() {}, ConsPStack.singleton(1L));
        assertThat(stack.plus(2L)).containsExactly(2L, 1L);
    }

    @Test
    void orderedMapsAndSetsKeepTheirOrder() {
        Map<String, Integer> seats = new LinkedHashMap<>();
        List.of("zoe", "al", "max").forEach(name -> seats.put(name, 1));
        var maps = new TypeReference<Box<Map<String, Integer>>>() {};
        assertThat(back(maps, Collections.unmodifiableMap(seats))).containsExactlyEntriesOf(seats);
        assertThat(back(new TypeReference<Box<Set<String>>>() {}, seats.keySet()))
                .containsExactly("zoe", "al", "max");
        var sorted = new TypeReference<Box<NavigableMap<String, Integer>>>() {};
        NavigableMap<String, Integer> read = back(sorted, new TreeMap<>(seats).descendingMap());
        read.put("pia", 1);
        assertThat(read.keySet()).containsExactly("zoe", "pia", "max", "al");
    }

    @Test
    void aSetStaysASetWhereAnyCollectionIsDeclared() {
        var type = new TypeReference<Box<Collection<String>>>() {};
        comesBack(type, Set.of("a", "b"));
        comesBack(type, Set.of());
        comesBack(type, List.of("a", "a"));
    }

    @Test
    void nullAndEmptyStayDistinct() {
        comesBack(new TypeReference<Box<List<String>>>() {}, null);
        comesBack(new TypeReference<Box<List<String>>>() {}, List.of());
    }

    @Test
    void anEnumWithBodiesRoundTripsAndReadsWhatWasWrittenWithoutThem() {
        comesBack(new TypeReference<>() {}, Operator.MINUS);
        comesBack(
                new TypeReference<Box<Map<Operator, Operator>>>() {},
                Map.of(Operator.PLUS, Operator.MINUS));
        assertThat(json(new TypeReference<Operator>() {}).read(bytes("'PLUS'")).apply(2, 1))
                .isEqualTo(3);
    }

    @Test
    void kotlinClassesRoundTrip() {
        comesBack(new TypeReference<>() {}, new Guest("ann", 2, List.of("tea")));
        comesBack(new TypeReference<>() {}, new Guest(null, 0, List.of()));
        assertThat(back(new TypeReference<Box<Shape>>() {}, Closed.INSTANCE))
                .isSameAs(Closed.INSTANCE);
    }

    abstract static sealed class Payment {
        int fee = 1;
    }

    static final class Cash extends Payment {
        private final long cents;

        Cash(long cents) {
            this.cents = cents;
        }
    }

    @Test
    void aSealedClassRoundTripsWithItsInheritedFields() {
        EventCodec<Payment> events = JsonCodec.events(Payment.class);
        assertThat(events.decode(events.encode(new Cash(5))))
                .isInstanceOfSatisfying(Cash.class, cash -> assertThat(cash.cents).isEqualTo(5))
                .returns(1, payment -> payment.fee);
    }

    @Test
    void anInitializerDoesNotReplaceWhatWasSent() {
        Account sent = new Account();
        sent.quota = 0;
        sent.open = false;
        sent.plan = null;
        sent.roles = List.of();
        sent.notes = List.of();
        assertThat(back(new TypeReference<Box<Account>>() {}, sent))
                .usingRecursiveComparison()
                .isEqualTo(sent);
    }

    @Test
    void valuesCanBeMapKeys() {
        var guests = json(new TypeReference<Map<GuestId, Integer>>() {});
        assertThat(text(guests.writeChecked(Map.of(new GuestId("ann"), 1)))).isEqualTo("{'ann':1}");
        comesBack(
                new TypeReference<Box<Map<Seat, Long>>>() {},
                Map.of(new Seat(1, "a"), 1L, new Seat(0, null), 2L));
        comesBack(
                new TypeReference<Box<Map<Shape, Long>>>() {},
                Map.of(new Circle(1), 1L, new Square(1), 2L));
    }

    @Test
    void timesAndOptionalsRoundTrip() {
        var type = json(new TypeReference<Pair<Instant, Optional<Duration>>>() {});
        Instant instant = Instant.ofEpochSecond(0, 1);
        assertThat(text(type.writeChecked(new Pair<>(instant, Optional.of(Duration.ofDays(1))))))
                .isEqualTo("{'first':'1970-01-01T00:00:00.000000001Z','second':'PT24H'}");
        assertThat(text(type.writeChecked(new Pair<>(null, Optional.empty())))).isEqualTo("{}");
    }

    @Test
    void aCommandThatWouldBeReadAsAnotherIsRejected() {
        var codec = JsonCodec.of(Cancellation.class, Long.class);
        assertThatThrownBy(() -> codec.encodeCommand(new Hold.Cancelled(7)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Hold$Cancelled")
                .hasMessageContaining("Booking$Cancelled");
        Cancellation other = new Booking.Cancelled(7);
        assertThat(codec.decodeCommand(codec.encodeCommand(other))).isEqualTo(other);
    }

    @Test
    void aLongThatWouldBeReadAsAnIntegerIsRejected() {
        var type = json(new TypeReference<Box<Map<String, Object>>>() {});
        assertThatThrownBy(() -> type.writeChecked(new Box<>(Map.of("n", 5L))))
                .hasMessage(
                        "Box.value[\"n\"] is written as 5 (java.lang.Long) and read back as 5"
                                + " (java.lang.Integer)");
        assertThat(text(type.writeChecked(new Box<>(Map.of("n", "five")))))
                .isEqualTo("{'value':{'n':'five'}}");
    }

    @Test
    void aComparatorThatWouldBeLostIsRejected() {
        var type = json(new TypeReference<Box<SortedSet<String>>>() {});
        SortedSet<String> byLength = new TreeSet<>(Comparator.comparingInt(String::length));
        assertThatThrownBy(() -> type.writeChecked(new Box<>(byLength)))
                .hasMessageContaining("Box.value is written with a comparator");
    }

    @Test
    void bytesThatAreNotUtf8AreRejected() {
        byte[] broken = {'"', (byte) 0xff, '"'};
        assertThatThrownBy(() -> json(new TypeReference<String>() {}).read(broken))
                .hasMessage("the JSON is not valid UTF-8");
    }

    record Search(BitSet flags) {}

    private static final class BitsModule extends SimpleModule {
        BitsModule() {
            addSerializer(BitSet.class, new StdDelegatingSerializer(BitSet.class, new ToLongs()));
            addDeserializer(BitSet.class, new StdDelegatingDeserializer<>(new FromLongs()));
        }
    }

    private static final class ToLongs extends StdConverter<BitSet, long[]> {
        @Override
        public long[] convert(BitSet bits) {
            return bits.toLongArray();
        }
    }

    private static final class FromLongs extends StdConverter<long[], BitSet> {
        @Override
        public BitSet convert(long[] words) {
            return BitSet.valueOf(words);
        }
    }

    @Test
    void aModuleAddsAType() {
        Search search = new Search(BitSet.valueOf(new long[] {5}));
        assertThatThrownBy(() -> JsonCodec.of(Search.class, Long.class).encodeCommand(search))
                .isInstanceOf(IllegalArgumentException.class);
        Codec<Search, Long> codec =
                JsonMapping.with(new BitsModule()).codec(Search.class, Long.class);
        assertThat(text(codec.encodeCommand(search))).isEqualTo("{'flags':[5]}");
        assertThat(codec)
                .isEqualTo(JsonMapping.with(new BitsModule()).codec(Search.class, Long.class));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Renamed.class, name = "renamed"))
    public interface Annotated {}

    record Renamed(
            @JsonProperty("n") Set<String> names,
            @JsonInclude(JsonInclude.Include.ALWAYS) int count)
            implements Annotated {}

    @Test
    void jacksonAnnotationsApply() {
        var type = json(new TypeReference<List<Annotated>>() {});
        assertThat(text(type.writeChecked(List.of(new Renamed(Set.of("b", "a"), 0)))))
                .isEqualTo("[{'type':'renamed','count':0,'n':['a','b']}]");
    }
}
