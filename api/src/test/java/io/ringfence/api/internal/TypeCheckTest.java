package io.ringfence.api.internal;

import static io.ringfence.api.internal.codec.Samples.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.codec.JsonValuesTest;
import io.ringfence.api.internal.codec.Samples.Account;
import io.ringfence.api.internal.codec.Samples.Box;
import io.ringfence.api.internal.codec.Samples.Cancellation;
import io.ringfence.api.internal.codec.Samples.Color;
import io.ringfence.api.internal.codec.Samples.Guest;
import io.ringfence.api.internal.codec.Samples.Operator;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.api.internal.codec.Samples.Shape;
import io.ringfence.api.internal.codec.TypeWalk;
import io.ringfence.protocol.EntryId;
import java.net.URI;
import java.time.Clock;
import java.util.AbstractMap;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Currency;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.PMap;

class TypeCheckTest {
    private static List<String> problems(TypeReference<?> type) {
        return TypeWalk.problems(json(type), "the state");
    }

    interface Owner {}

    record Reservation(Owner owner) {}

    record State(PMap<String, Reservation> holds) {}

    @Test
    void aProblemIsReportedWithItsPathAndARemedy() {
        assertThat(problems(new TypeReference<State>() {}))
                .containsExactly(
                        "State.holds → Reservation.owner: Owner is abstract and not sealed, so the"
                                + " JSON does not say which class to read. Make it sealed");
    }

    sealed interface Partly {}

    non-sealed interface Open extends Partly {}

    @SuppressWarnings("ClassCanBeStatic") // that is the mistake
    final class Inner {
        int number;
    }

    static final class Cached {
        final String text;
        final transient int length;

        Cached(String text) {
            this.text = text;
            this.length = text.length();
        }
    }

    static final class Identity {
        int number;
    }

    static final class Noise extends Random {
        private static final long serialVersionUID = 1L;
    }

    abstract static class Table extends AbstractMap<String, String> {}

    static Stream<Arguments> wrongTypes() {
        return Stream.of(
                Arguments.of(new TypeReference<Owner>() {}, "the state: Owner is abstract"),
                Arguments.of(new TypeReference<Box<Partly>>() {}, "Box.value: Open is not sealed"),
                Arguments.of(
                        new TypeReference<Cancellation>() {},
                        "both Booking.Cancelled and Hold.Cancelled"),
                Arguments.of(new TypeReference<Box<Map<String, Object>>>() {}, "Box.value: Object"),
                Arguments.of(new TypeReference<Box<Map<Object, String>>>() {}, "Box.value: Object"),
                Arguments.of(new TypeReference<Box<Optional<Number>>>() {}, "Box.value: Number"),
                Arguments.of(new TypeReference<Box<Runnable>>() {}, "Runnable is abstract"),
                Arguments.of(new TypeReference<Box<Clock>>() {}, "Box.value: Clock"),
                Arguments.of(new TypeReference<Box<BitSet>>() {}, "Box.value: BitSet has no JSON"),
                Arguments.of(new TypeReference<Box<Noise>>() {}, "Box.value: Noise cannot be"),
                Arguments.of(new TypeReference<Box<Inner>>() {}, "Inner is an inner class"),
                Arguments.of(new TypeReference<Box<Cached>>() {}, "Cached has fields that are not"),
                Arguments.of(new TypeReference<Box<Table>>() {}, "Box.value: Table cannot be"),
                Arguments.of(new TypeReference<Box<Map<Identity, Long>>>() {}, "has no equals"),
                Arguments.of(
                        new TypeReference<Box<Map<Reservation, Long>>>() {},
                        "Box.value → Reservation.owner"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("wrongTypes")
    void aTypeThatCannotWorkIsFound(TypeReference<?> type, String expected) {
        assertThat(problems(type)).singleElement().asString().contains(expected);
    }

    record Tree(List<Tree> children, Optional<Tree> next, byte[] data, Shape[] shapes) {}

    record Rare(
            URI uri,
            EntryId token,
            Locale locale,
            Currency currency,
            OptionalLong limit,
            Account account,
            EnumMap<Color, Guest> guests,
            EnumSet<Operator> operators,
            JsonValuesTest.Annotated annotated,
            CharSequence text) {}

    @Test
    void typesThatWorkHaveNoProblem() {
        assertThat(problems(new TypeReference<Pair<Tree, Rare>>() {})).isEmpty();
    }

    record Names(SortedSet<String> all) {}

    private static final class Register implements EventSourced<Names, String, Owner, Number> {
        @Override
        public Names empty() {
            return new Names(new TreeSet<>(Comparator.comparingInt(String::length)));
        }

        @Override
        public Decision<Owner, Number> decide(Names state, Context context, String command) {
            return Decision.reply(0);
        }

        @Override
        public Names apply(Names state, Owner event) {
            return state;
        }
    }

    @Test
    void allCodecsOfAMachineAndItsEmptyStateAreChecked() {
        assertThat(TypeCheck.problems(new EventSourcedMachine<>(new Register())))
                .satisfiesExactly(
                        first -> assertThat(first).contains("the empty state", "comparator"),
                        second -> assertThat(second).startsWith("the replies: Number"),
                        third -> assertThat(third).startsWith("the events: Owner"));
    }
}
