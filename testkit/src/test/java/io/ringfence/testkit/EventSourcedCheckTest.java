package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Event-sourced state machines with one bug each. */
class EventSourcedCheckTest {
    /** Uses one simulation run, because entry ids repeat across runs. */
    @Test
    void eachCommandIsDecidedOnceAndMayReadAClock() {
        MachineCheck.of(WrongStocks.DecidesOnce::new)
                .commands(Stock::any)
                .queries(Stock::any)
                .seeds(1)
                .run();
    }

    static Stream<Arguments> wrong() {
        return Stream.of(
                found(WrongStocks.DecidesOnItsState::new, Property.DECIDING_CHANGES_NOTHING),
                found(WrongStocks.AppliesByTheClock::new, Property.EVENTS_CLOCKLESS),
                found(WrongStocks.AppliesByChance::new, Property.EVENTS_REPEATABLE),
                found(WrongStocks.CountsInAField::new, Property.STATE_IS_ALL),
                found(WrongStocks.ChangesItsState::new, Property.STATE_IS_KEPT),
                found(
                        WrongStocks.ChangesItsStateThenThrows::new,
                        Property.EXCEPTIONS_CHANGE_NOTHING),
                found(WrongStocks.ChangesItsStateWhenAsked::new, Property.QUERIES_CHANGE_NOTHING),
                found(WrongStocks.LosesTheEventsQuantity::new, Property.EVENTS_SURVIVE),
                found(WrongStocks.LosesTheReceiptsId::new, Property.REPLIES_SURVIVE));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("wrong")
    void theViolatedPropertyIsNamed(
            EventSourcedSource<Stock.State, Stock.Order, Stock.Event, Stock.Receipt> machine,
            Property property) {
        AssertionError error =
                catchThrowableOfType(
                        AssertionError.class,
                        () ->
                                MachineCheck.of(machine)
                                        .commands(Stock::any)
                                        .queries(Stock::any)
                                        .seeds(2)
                                        .run());
        assertThat(error).hasMessageStartingWith("does not hold: " + property + "\n");
    }

    @Test
    @Tag("ci")
    void aDependencyOnTheJvmIsNamed() {
        theViolatedPropertyIsNamed(WrongStocks.FollowsSetOf::new, Property.JVMS_AGREE);
    }

    private static Arguments found(
            EventSourcedSource<Stock.State, Stock.Order, Stock.Event, Stock.Receipt> machine,
            Property property) {
        return Arguments.of(
                Named.of(machine.machine().getClass().getSimpleName(), machine), property);
    }
}
