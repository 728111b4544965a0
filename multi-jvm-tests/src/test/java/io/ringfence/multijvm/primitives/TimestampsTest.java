package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.primitives.Timestamps.Taken;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The timestamp checker detects each kind of violation. */
class TimestampsTest {
    private static Taken taken(long first, int count, long sent, long answered) {
        return new Taken(first, count, 1, sent, answered);
    }

    @Test
    void increasingTimestampsPass() {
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
    void concurrentRequestsMayGetTimestampsInAnyOrder() {
        assertThat(new Timestamps(List.of(taken(20, 1, 0, 10), taken(10, 1, 5, 15))).violation())
                .isEmpty();
    }

    @Test
    @DisplayName("C8 a smaller timestamp after a greater one is found")
    void aSmallerOneLaterIsFound() {
        assertThat(new Timestamps(List.of(taken(20, 1, 0, 10), taken(10, 1, 11, 15))).violation())
                .hasValueSatisfying(found -> assertThat(found).startsWith("not greater"));
    }

    @Test
    @DisplayName("C8 a smaller timestamp is found behind a long request that started before both")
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
    @DisplayName("C8 a duplicate timestamp is found, even between concurrent requests")
    void aDuplicateIsFound() {
        assertThat(new Timestamps(List.of(taken(10, 5, 0, 10), taken(14, 1, 5, 15))).violation())
                .hasValueSatisfying(found -> assertThat(found).startsWith("given twice"));
    }
}
