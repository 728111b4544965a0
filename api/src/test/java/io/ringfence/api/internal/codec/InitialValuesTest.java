package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.ReleaseTypes.EVENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import io.ringfence.api.internal.codec.ReleaseTypesTest.Release;
import io.ringfence.api.internal.values.ReadBackFailure;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeComparison;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Java classes that read a missing field as a value of their own, and classes with builders. */
class InitialValuesTest {
    record Bare(String id) {}

    record Plain(String id, String coupon) {}

    static final class Bean {
        String id;
        String coupon;
    }

    static final class Initialized {
        String id;
        String coupon = "WELCOME";
    }

    static final class Changed {
        String id;
        String coupon = "SPRING";
    }

    record Substituting(String id, String coupon) {
        Substituting {
            requireNonNull(id);
            if (coupon == null) coupon = "SPRING";
        }
    }

    static final class Created {
        final String id;
        final String coupon;

        @JsonCreator
        Created(@JsonProperty("id") String id, @JsonProperty("coupon") String coupon) {
            this.id = id;
            this.coupon = coupon == null ? "SPRING" : coupon;
        }
    }

    /** What Lombok generates for {@code @Value @Builder @Jacksonized} with a default. */
    @JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        final String id;
        final String coupon;

        Built(String id, String coupon) {
            this.id = requireNonNull(id);
            this.coupon = coupon;
        }

        @JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private String id;
            private String couponValue;
            private boolean couponSet;

            Builder id(String value) {
                id = value;
                return this;
            }

            Builder coupon(String value) {
                couponValue = value;
                couponSet = true;
                return this;
            }

            Built build() {
                return new Built(id, couponSet ? couponValue : "SPRING");
            }
        }
    }

    private static final List<Class<?>> OF_SPRING =
            List.of(Changed.class, Substituting.class, Created.class, Built.class);

    private static Release of(Class<?> type) {
        return new Release(JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, type), Set.of());
    }

    /** The active shape after those releases, each of which has to be accepted. */
    private static TypeShape after(Class<?>... releases) {
        TypeShape active = TypeShape.NONE;
        for (Class<?> each : releases) {
            assertThat(of(each).types().refusals(active)).as("%s", each).isEmpty();
            active = TypeComparison.activated(of(each).shape(), active);
        }
        return active;
    }

    /** The value that the release reads in a group with that shape, as JSON with all fields. */
    private static String read(Class<?> release, TypeShape active, String json) {
        MissingFields missing = of(release).types().missingFields(active);
        JsonType<Object> type = of(release).type().with(() -> missing);
        return Samples.text(type.whole().write(type.read(json.replace('\'', '"').getBytes(UTF_8))));
    }

    @Test
    void anExistingFieldCannotGainOrLoseAnInitialValue() {
        for (Class<?> without : List.of(Plain.class, Bean.class)) {
            for (Class<?> with : OF_SPRING) {
                String name = "the field " + with.getSimpleName() + ".coupon";
                assertThat(of(with).types().refusals(after(without)))
                        .singleElement()
                        .asString()
                        .startsWith(name + " has gained an initial value");
                assertThat(of(without).types().refusals(after(with)))
                        .singleElement()
                        .asString()
                        .contains(".coupon has lost its initial value");
            }
        }
    }

    record Numbers(boolean newsletter, int credit) {}

    static final class Generous {
        boolean newsletter = true;
        int credit = 50;
    }

    @Test
    void falseAndZeroAreStoredValuesToo() {
        assertThat(of(Generous.class).types().refusals(after(Numbers.class))).hasSize(2);
    }

    @Test
    void dataFromBeforeAFieldKeepsTheInitialValueWithWhichTheFieldWasAdded() {
        for (Class<?> later : OF_SPRING) {
            TypeShape active = after(Bare.class, Initialized.class, later);
            assertThat(read(later, active, "{'id':'a'}"))
                    .as("%s", later)
                    .isEqualTo("{'coupon':'WELCOME','id':'a'}");
            assertThat(read(later, active, "{'coupon':'X','id':'a'}")).contains("'X'");
            assertThat(read(Initialized.class, after(later, Initialized.class), "{'id':'a'}"))
                    .contains("SPRING");
        }
    }

    record Listed(List<String> tags, Map<String, Long> sums) {}

    record Copying(List<String> tags, Map<String, Long> sums) {
        Copying {
            tags = List.copyOf(tags);
            sums = Map.copyOf(sums);
        }
    }

    static final class Nulls {
        List<String> tags;
        Map<String, Long> sums = Map.of();
    }

    static final class Empties {
        List<String> tags = new ArrayList<>();
        Map<String, Long> sums = Map.of();
    }

    @Test
    void anEmptyCollectionIsNotNull() {
        after(Listed.class, Copying.class, Empties.class, Listed.class);
        assertThat(of(Nulls.class).types().refusals(after(Listed.class)))
                .singleElement()
                .asString()
                .startsWith("the field Nulls.tags would be null where stored data has it empty");
        assertThat(of(Empties.class).types().refusals(after(Nulls.class)))
                .singleElement()
                .asString()
                .startsWith("the field Empties.tags would be empty where stored data has null");
    }

    record Validating(String id, String coupon) {
        Validating {
            requireNonNull(coupon);
        }
    }

    record Deriving(String id, String coupon) {
        Deriving {
            if (coupon == null) coupon = id.toUpperCase(Locale.ROOT);
        }
    }

    @Test
    void aFieldThatCouldNotBeMissingMayGetASubstitute() {
        TypeShape active = after(Validating.class, Deriving.class);
        assertThat(read(Deriving.class, active, "{'id':'x'}")).contains("'coupon':'X'");
        assertThat(of(Deriving.class).types().refusals(after(Plain.class))).hasSize(1);
    }

    record Nested(Bare owner, UUID key, Instant at, List<Bare> others, String coupon) {}

    record Strict(Bare owner, UUID key, Instant at, List<Bare> others, String coupon) {
        Strict {
            requireNonNull(owner.id());
            requireNonNull(key);
            requireNonNull(at);
            requireNonNull(others.get(0));
            if (coupon == null) coupon = "SPRING";
        }
    }

    @Test
    void aSubstituteIsFoundInAClassThatRequiresItsOtherFields() {
        assertThat(of(Strict.class).types().refusals(after(Nested.class))).hasSize(1);
    }

    static final class Drawn {
        String id;
        String coupon = UUID.randomUUID().toString();
    }

    @Test
    void aFieldWhoseInitialValueVariesMayExistButCannotBeAdded() {
        assertThat(after(Drawn.class, Drawn.class).defaults()).isEmpty();
        assertThat(of(Drawn.class).types().refusals(after(Bare.class)))
                .singleElement()
                .asString()
                .startsWith("the new field Drawn.coupon has an initial value that is not known");
    }

    static final class Dated {
        String id;
        long day = System.currentTimeMillis() / 86_400_000;
    }

    @Test
    void aCoarseClockIsNoConstant() {
        assertThat(of(Dated.class).types().refusals(after(Bare.class)))
                .singleElement()
                .asString()
                .contains("Dated.day", "currentTimeMillis");
    }

    record Renamed(String id, String voucher) {}

    @Test
    void aClassWithABuilderHasAShape() {
        assertThat(of(Built.class).types().refusals(after(Renamed.class)))
                .singleElement()
                .asString()
                .startsWith("the field Renamed.voucher was removed or renamed");
        assertThat(of(Renamed.class).types().refusals(after(Built.class)))
                .singleElement()
                .asString()
                .startsWith("the field Built.coupon was removed or renamed");
        assertThat(of(Built.class).waitsFor(of(Bare.class), new Built("a", "X")))
                .contains("the field Built.coupon");
    }

    @Test
    void nullIsWrittenWhereABuilderHasADefault() {
        JsonType<Object> type = of(Built.class).type();
        Built none = new Built("a", null);
        assertThat(Samples.text(type.writeChecked(none))).isEqualTo("{'coupon':null,'id':'a'}");
        assertThat(of(Built.class).waitsFor(of(Bare.class), none)).isPresent();

        JsonCommands<Object, Object> codec = new JsonCommands<>(type, type);
        assertThat(codec.remembered(none)).isEqualTo(type.write(none));
        assertThatThrownBy(() -> type.writeCheckedDespiteBuilders(none))
                .as("as the replicas of earlier builds remember it")
                .isInstanceOf(ReadBackFailure.class);
    }

    record Both(Initialized bean, Built built) {}

    @Test
    void aShapeOfDataFormat4AcceptsTheSameTypesAndHoldsNothingUp() {
        TypeShape earlier =
                new TypeShape(
                        """
                        @ record
                         commands Both
                         events Both
                         replies Both
                         state java.lang.Long
                        Both record
                         bean Initialized
                         built ?
                        Initialized record
                         coupon java.lang.String
                         id java.lang.String
                        """);
        ReleaseTypes types = of(Both.class).types();
        assertThat(types.refusals(earlier)).isEmpty();
        assertThat(types.gate(List.of(earlier)).isOpen(EVENTS)).isTrue();
        assertThat(TypeComparison.of(types.shape(), earlier).gaps()).isEmpty();
        TypeShape active = TypeComparison.activated(types.shape(), earlier);
        assertThat(active.defaults()).containsOnlyKeys("Initialized.coupon", "Built.coupon");
        assertThat(types.missingFields(active)).isEqualTo(types.missingFields(earlier));
    }

    record Money(@JsonValue long cents) {}

    record Priced(Money price, @JsonDeserialize(as = ArrayList.class) List<Bare> owners) {}

    @Test
    void whatHasNoShapeIsNamed() {
        assertThat(of(Priced.class).types().withoutShape())
                .containsExactly("the field Priced.owners");
        assertThat(of(Both.class).types().withoutShape()).isEmpty();
    }
}
