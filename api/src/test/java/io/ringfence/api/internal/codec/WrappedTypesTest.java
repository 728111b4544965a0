package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.ReleaseTypes.EVENTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.ringfence.api.internal.codec.ReleaseTypesTest.Release;
import io.ringfence.api.internal.codec.ReleaseTypesTest.V1;
import io.ringfence.api.internal.codec.ReleaseTypesTest.V2;
import io.ringfence.api.internal.codec.Samples.Box;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Changes from and to classes with a {@code JsonValue}, and types without a shape. */
class WrappedTypesTest {
    record Euros(@JsonValue BigDecimal euros) {}

    record Cents(@JsonValue long cents) {}

    record Small(@JsonValue int cents) {}

    record Price(@JsonValue Cents cents) {}

    record Sku(@JsonValue String text) {}

    record Tags(@JsonValue List<String> tags) {}

    record Tree(@JsonValue List<Tree> children) {}

    record Seats(@JsonValue List<V1.Seat> seats) {}

    record LaterSeats(@JsonValue List<V2.Seat> seats) {}

    record Primitive(long value) {}

    record Custom(@JsonDeserialize(as = ArrayList.class) List<String> value) {}

    private static Release of(Type type) {
        return new Release(JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type), Set.of());
    }

    private static Release boxed(Class<?> content) {
        return of(
                JsonMappers.PLAIN
                        .current(JsonForm.WHOLE, MissingFields.UNSHAPED)
                        .getTypeFactory()
                        .constructParametricType(Box.class, content));
    }

    private static void assertRefusedBothWays(Release one, Release other) {
        assertThat(one.refusalsAfter(other)).hasSize(1);
        assertThat(other.refusalsAfter(one)).hasSize(1);
    }

    @Test
    void centsDoNotBecomeEuros() {
        assertThat(boxed(Euros.class).refusalsAfter(of(Primitive.class)))
                .singleElement()
                .asString()
                .startsWith(
                        "the field Primitive.value was changed from long to java.math.BigDecimal in"
                                + " a @JsonValue");
        assertRefusedBothWays(boxed(Euros.class), of(Primitive.class));
        assertRefusedBothWays(boxed(Euros.class), boxed(Cents.class));
    }

    @Test
    void aValueMayBeWrappedAndUnwrapped() {
        Map.of(String.class, Sku.class, Long.class, Cents.class, Cents.class, Price.class)
                .forEach(
                        (plain, wrapper) -> {
                            assertThat(boxed(wrapper).refusalsAfter(boxed(plain))).isEmpty();
                            assertThat(boxed(plain).refusalsAfter(boxed(wrapper))).isEmpty();
                        });
    }

    @Test
    void aValueThatIsLeftOutWouldBeReadAsNull() {
        assertRefusedBothWays(boxed(Cents.class), of(Primitive.class));
        assertRefusedBothWays(
                boxed(Tags.class), of(new TypeReference<Box<List<String>>>() {}.getType()));
    }

    @Test
    void whatIsNewWithinAValueWaits() {
        Release before = boxed(Seats.class);
        Release after = boxed(LaterSeats.class);
        assertThat(after.refusalsAfter(before)).isEmpty();
        assertThat(before.refusalsAfter(after)).hasSize(1);
        for (boolean aisle : List.of(false, true)) {
            Object seats = new Box<>(new LaterSeats(List.of(new V2.Seat(1, "a", aisle))));
            assertThat(after.waitsFor(before, seats).isPresent()).isEqualTo(aisle);
        }

        Release wide = boxed(Price.class);
        assertThat(wide.refusalsAfter(boxed(Small.class))).isEmpty();
        for (long cents : List.of(1L, 1L << 40)) {
            Optional<String> what =
                    wide.waitsFor(boxed(Small.class), new Box<>(new Price(new Cents(cents))));
            assertThat(what.isPresent()).isEqualTo(cents > 1);
        }
    }

    @Test
    void aCustomTypeMatchesOnlyACustomType() {
        assertRefusedBothWays(of(Custom.class), boxed(Tags.class));
        assertRefusedBothWays(of(Custom.class), boxed(String.class));
    }

    interface Open {}

    @Test
    void aTypeThatCouldNotBeStoredMayBeCorrected() {
        assertThat(boxed(V1.Event.class).refusalsAfter(boxed(Open.class))).isEmpty();
    }

    record Order(Euros price, Map<Sku, Cents> parts, Seats seats, Tree tree, Custom notes) {}

    /** What the builds of data format 5 have stored for that class. */
    private static final TypeShape OF_FORMAT_5 =
            new TypeShape(
                    """
                    (missing) record
                    @ record
                     commands Order
                     events Order
                     replies Order
                     state java.lang.Long
                    Custom record
                     value ?
                    Order record
                     notes Custom
                     parts Order.parts[]
                     price ?
                     seats ?
                     tree ?
                    Order.parts[] map
                     key ?
                     value ?
                    """);

    @Test
    void aShapeOfDataFormat5AcceptsTheSameTypesAndHoldsNothingUp() {
        ReleaseTypes types = of(Order.class).types();
        assertThat(types.refusals(OF_FORMAT_5)).isEmpty();
        assertThat(types.additions(OF_FORMAT_5)).isEmpty();
        assertThat(types.gate(List.of(OF_FORMAT_5)).isOpen(EVENTS)).isTrue();
        TypeShape active = TypeComparison.activated(types.shape(), OF_FORMAT_5);
        assertThat(Rollback.is(OF_FORMAT_5, active)).isFalse();
        assertThat(types.missingFields(active)).isEqualTo(types.missingFields(OF_FORMAT_5));
    }

    record Unwrapped(long price, Map<Sku, Cents> parts, Seats seats, Tree tree, Custom notes) {}

    @Test
    void aShapeOfDataFormat5DoesNotSayThatAPlainTypeFits() {
        assertThat(of(Unwrapped.class).types().refusals(OF_FORMAT_5))
                .singleElement()
                .asString()
                .contains("Order.price was changed from a type whose shape was not recorded");
    }
}
