package io.ringfence.api.internal.values;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.codec.Samples.Account;
import io.ringfence.api.internal.codec.Samples.Box;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DifferenceTest {
    private static Set<String> ordered(String... names) {
        return new LinkedHashSet<>(List.of(names));
    }

    @Test
    void anotherOrderIsADifferenceOnlyWhereTheOrderIsDefined() {
        Box<Set<String>> written = new Box<>(ordered("zoe", "al"));
        Box<Set<String>> read = new Box<>(ordered("al", "zoe"));
        assertThat(Difference.between(written, read))
                .contains(
                        "Box.value is written with the keys [\"zoe\", \"al\"] and read back with"
                                + " [\"al\", \"zoe\"]");
        assertThat(Difference.ignoringOrder(written, read)).isEmpty();
        assertThat(Difference.between(new HashSet<>(written.value()), read.value())).isEmpty();
        assertThat(Difference.ignoringOrder(List.of(1, 2), List.of(2, 1))).isPresent();
    }

    @Test
    void arraysAndClassesWithoutEqualsAreComparedByTheirContents() {
        assertThat(Difference.between(new Box<>(new byte[] {1}), new Box<>(new byte[] {1})))
                .isEmpty();
        assertThat(Difference.between(new Box<>(new byte[] {1}), new Box<>(new byte[] {2})))
                .contains("Box.value[0] is written as 1 and read back as 2");
        Account sent = new Account();
        assertThat(Difference.between(sent, new Account())).isEmpty();
        sent.quota = 0;
        assertThat(Difference.between(sent, new Account()))
                .contains("Account.quota is written as 0 and read back as 10");
    }

    @Test
    void aLongTextIsShownWhereItDiffers() {
        String start = "x".repeat(100_000);
        assertThat(Difference.between(start + "\uD83C", start + "?").orElseThrow())
                .contains("x\\uD83C\" and read back as \"...x", "x?\"")
                .hasSizeLessThan(200);
    }

    static final class Link {
        Link next = this;
        int number;
    }

    @Test
    void aCycleIsComparedOnce() {
        Link other = new Link();
        assertThat(Difference.between(new Link(), other)).isEmpty();
        other.number = 1;
        assertThat(Difference.between(new Link(), other).orElseThrow()).hasSizeLessThan(200);
    }
}
