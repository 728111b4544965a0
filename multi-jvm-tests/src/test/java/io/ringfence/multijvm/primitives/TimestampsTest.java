package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.primitives.Timestamps.Taken;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The checker of the stories of timestamps finds what it is there for. */
class TimestampsTest {
    private static Taken taken(long first, int count, long sent, long answered) {
        return new Taken(first, count, 1, sent, answered);
    }

    @Test
    void whatGrowsInTheOrderOfTheRequestsIsFine() {
        assertThat(
                        new Timestamps(
                                        List.of(
                                                taken(10, 5, 0, 10),
                                                taken(15, 1, 11, 20),
                                                taken(99, 1, 21, 30)))
                                .violation())
                .isEmpty();
    }

    @Test
    void requestsAtTheSameTimeMayBeGivenThemInAnyOrder() {
        assertThat(new Timestamps(List.of(taken(20, 1, 0, 10), taken(10, 1, 5, 15))).violation())
                .isEmpty();
    }

    @Test
    @DisplayName("C8 a smaller one after a greater one was given is found")
    void aSmallerOneLaterIsFound() {
        assertThat(new Timestamps(List.of(taken(20, 1, 0, 10), taken(10, 1, 11, 15))).violation())
                .hasValueSatisfying(found -> assertThat(found).startsWith("not greater"));
    }

    @Test
    @DisplayName("C8 a smaller one is found behind a long request that began before both")
    void aSmallerOneBehindALongRequestIsFound() {
        assertThat(
                        new Timestamps(
                                        List.of(
                                                taken(50, 1, 0, 100),
                                                taken(20, 1, 1, 10),
                                                taken(10, 1, 11, 15)))
                                .violation())
                .hasValueSatisfying(found -> assertThat(found).startsWith("not greater"));
    }

    @Test
    @DisplayName("C8 one that two requests were given is found, also of requests at the same time")
    void oneGivenTwiceIsFound() {
        assertThat(new Timestamps(List.of(taken(10, 5, 0, 10), taken(14, 1, 5, 15))).violation())
                .hasValueSatisfying(found -> assertThat(found).startsWith("given twice"));
    }
}
