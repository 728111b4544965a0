package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.testkit.Depot.Part;
import java.io.Serializable;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A codec that loses only values which the generator never produces is found. */
@Tag("ci")
class LossyCodecTest {
    private interface Loss<T> extends UnaryOperator<T>, Serializable {}

    @Test
    void aLongStringThatIsTruncatedIsFound() {
        Loss<String> loss = name -> name.substring(0, Math.min(name.length(), 65_535));
        assertThat(failure(Part.EVENTS, "name", loss))
                .contains("Parcel.name = ", "70000 characters")
                .hasSizeLessThan(2_000);
    }

    @Test
    void aLoneSurrogateThatIsReplacedIsFound() {
        Loss<String> loss = name -> new String(name.getBytes(UTF_8), UTF_8);
        assertThat(failure(Part.SNAPSHOTS, "name", loss)).contains("tea\\ud83c", "tea?");
    }

    @Test
    void nonAsciiTextThatIsReplacedIsFound() {
        Loss<String> loss = name -> name.replace('茶', '?');
        assertThat(failure(Part.COMMANDS, "name", loss)).contains("茶", "?");
    }

    @Test
    void anEmptyStringThatBecomesADefaultIsFound() {
        Loss<String> loss = name -> name.isEmpty() ? "unnamed" : name;
        assertThat(failure(Part.REPLIES, "name", loss)).contains("Parcel.name = \"\"", "unnamed");
    }

    @Test
    void aZeroThatBecomesADefaultIsFound() {
        Loss<Long> loss = count -> count == 0 ? 10 : count;
        assertThat(failure(Part.COMMANDS, "count", loss)).contains("Parcel.count = 0", "10");
    }

    @Test
    void anExtremeNumberThatIsRoundedIsFound() {
        Loss<Long> loss = count -> (long) count.doubleValue();
        assertThat(failure(Part.EVENTS, "count", loss))
                .contains("9223372036854775806", "9223372036854775807");
    }

    @Test
    void aHugeBigDecimalThatIsRoundedIsFound() {
        Loss<BigDecimal> loss = price -> price.round(MathContext.DECIMAL128);
        assertThat(failure(Part.EVENTS, "price", loss)).contains("Parcel.price = 1234567890");
    }

    @Test
    void aNanThatBecomesZeroIsFound() {
        Loss<Double> loss = weight -> weight.isNaN() ? 0 : weight;
        assertThat(failure(Part.SNAPSHOTS, "weight", loss)).contains("NaN", "0.0");
    }

    @Test
    void aNegativeZeroThatLosesItsSignIsFound() {
        Loss<Double> loss = weight -> weight + 0.0;
        assertThat(failure(Part.REPLIES, "weight", loss)).contains("Parcel.weight = -0.0");
    }

    @Test
    void nanosecondsThatAreDroppedAreFound() {
        Loss<Instant> loss = sent -> sent.truncatedTo(ChronoUnit.MILLIS);
        assertThat(failure(Part.EVENTS, "sent", loss)).contains(".123456789Z", ".123Z");
    }

    @Test
    void anEmptyListThatGainsAnElementIsFound() {
        Loss<List<String>> loss = tags -> tags.isEmpty() ? List.of("") : tags;
        assertThat(failure(Part.COMMANDS, "tags", loss)).contains("Parcel.tags = []");
    }

    @Test
    void anUnusualElementThatIsChangedIsFound() {
        Loss<List<String>> loss = tags -> tags.stream().map(String::strip).toList();
        assertThat(failure(Part.COMMANDS, "tags", loss)).contains("Parcel.tags[0] = ");
    }

    @Test
    void aLinkedHashMapThatLosesItsOrderIsFound() {
        Loss<Map<String, Integer>> loss = TreeMap::new;
        assertThat(failure(Part.EVENTS, "stops", loss)).contains("zoe", "al");
    }

    @Test
    void aDescendingTreeMapThatLosesItsOrderIsFound() {
        Loss<SortedMap<String, Integer>> loss = ranks -> new TreeMap<>(Map.copyOf(ranks));
        assertThat(failure(Part.SNAPSHOTS, "ranks", loss)).contains("Parcel.ranks = {zoe=");
    }

    @Test
    void anEnumConstantThatBecomesAnotherIsFound() {
        Loss<Parcel.Size> loss = size -> size == Parcel.Size.BULKY ? Parcel.Size.LARGE : size;
        assertThat(failure(Part.EVENTS, "size", loss)).contains("BULKY", "LARGE");
    }

    @Test
    void aPermittedSubtypeThatBecomesAnotherIsFound() {
        Loss<Parcel.Payment> loss = payment -> new Parcel.Cash();
        assertThat(failure(Part.COMMANDS, "payment", loss)).contains("Card", "Cash");
    }

    @Test
    void anAcceptedStateThatCannotBeEncodedIsFound() {
        assertThat(failure(Part.SNAPSHOTS, "name", (Loss<String>) LossyCodecTest::latinOnly))
                .contains("only Latin-1 is supported");
    }

    @Test
    void anEventEncoderMayRejectAValue() {
        check(Part.EVENTS, "name", (Loss<String>) LossyCodecTest::latinOnly);
    }

    record JsonDepot() implements EventSourced<List<Parcel>, Parcel, Parcel, Parcel> {
        @Override
        public List<Parcel> empty() {
            return List.of();
        }

        @Override
        public Decision<Parcel, Parcel> decide(List<Parcel> state, Context context, Parcel parcel) {
            return Decision.persist(parcel, parcel);
        }

        @Override
        public List<Parcel> apply(List<Parcel> state, Parcel event) {
            return List.of(event);
        }
    }

    @Test
    void theDefaultJsonLosesNoVariedValue() {
        MachineCheck.of(JsonDepot::new).commands(Parcel::tame).seeds(1).run();
    }

    @Test
    void aFailureIsTheSameInEachRun() {
        Loss<Long> loss = count -> (long) count.byteValue();
        assertThat(failure(Part.EVENTS, "count", loss))
                .isEqualTo(failure(Part.EVENTS, "count", loss))
                .endsWith("-Dtest=LossyCodecTest -Dringfence.seed=1");
    }

    private static String latinOnly(String name) {
        if (ISO_8859_1.newEncoder().canEncode(name)) return name;
        throw new IllegalArgumentException("only Latin-1 is supported");
    }

    private static <T> String failure(Part part, String field, Loss<T> loss) {
        Property property =
                switch (part) {
                    case COMMANDS -> Property.COMMANDS_SURVIVE;
                    case EVENTS -> Property.EVENTS_SURVIVE;
                    case REPLIES -> Property.REPLIES_SURVIVE;
                    case SNAPSHOTS -> Property.SNAPSHOTS_RESTORE;
                };
        String message =
                assertThrows(AssertionError.class, () -> check(part, field, loss)).getMessage();
        assertThat(message)
                .startsWith("does not hold: " + property + "\n")
                .contains("Parcel." + field, property.advice());
        return message;
    }

    private static <T> void check(Part part, String field, Loss<T> loss) {
        MachineCheck.of(() -> new Depot(part, parcel -> changed(parcel, field, loss)))
                .commands(Parcel::tame)
                .seeds(1)
                .run();
    }

    @SuppressWarnings("unchecked") // each test names a field of the type that its loss takes
    private static <T> Parcel changed(Parcel parcel, String field, Loss<T> loss) {
        RecordComponent[] components = Parcel.class.getRecordComponents();
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = components[i].getAccessor().invoke(parcel);
                if (components[i].getName().equals(field)) values[i] = loss.apply((T) values[i]);
            }
            return (Parcel) Parcel.class.getDeclaredConstructors()[0].newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot copy a parcel", e);
        }
    }
}
