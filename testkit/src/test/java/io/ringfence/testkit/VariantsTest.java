package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.type.TypeFactory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** The variants of a command reach every field, whatever it is nested in. */
class VariantsTest {
    record Page<T>(T content) {}

    record Nested(
            Optional<Instant> due,
            PMap<String, Page<Long>> pages,
            PSequence<Double> weights,
            TreePSet<String> names,
            String note) {}

    @Test
    void emptyContainersAndNullFieldsAreFilledAndVaried() {
        Nested empty =
                new Nested(
                        Optional.empty(),
                        HashTreePMap.empty(),
                        TreePVector.empty(),
                        TreePSet.empty(),
                        null);
        assertThat(descriptions(empty))
                .contains(
                        "Nested.due = 2031-10-26T02:30:59.123456789Z",
                        "Nested.pages[key] = \"\"",
                        "Nested.pages[value].content = " + Long.MIN_VALUE,
                        "Nested.weights[0] = NaN",
                        "Nested.names = [zoe, al, ]",
                        "Nested.note = \"\"");
    }

    record Positive(int count) {
        Positive {
            if (count < 1) throw new IllegalArgumentException("the count must be positive");
        }
    }

    @Test
    void aValueThatTheConstructorRejectsIsLeftOut() {
        assertThat(descriptions(new Positive(1)))
                .contains("Positive.count = " + Integer.MAX_VALUE)
                .doesNotContain("Positive.count = 0");
    }

    static final class DataClass {
        final String name;
        final int[] sizes;

        DataClass(String name, int[] sizes) {
            this.name = name;
            this.sizes = sizes;
        }
    }

    @Test
    void aClassWithFinalFieldsIsVariedThroughItsConstructor() {
        assertThat(descriptions(new DataClass("tea", new int[] {1})))
                .contains("DataClass.name = \"\"", "DataClass.sizes[0] = -1");
    }

    sealed interface Filter {}

    record All(List<Filter> filters) implements Filter {}

    record Either(Filter left, Filter right) implements Filter {}

    record Named(String name) implements Filter {}

    record Search(Filter filter) {}

    @Test
    void aRecursiveTypeHasABoundedNumberOfVariants() {
        assertThat(descriptions(new Search(new Named("tea"))))
                .anyMatch(each -> each.startsWith("Search.filter = All"))
                .anyMatch(each -> each.startsWith("Search.filter = Either"))
                .hasSizeLessThan(1_000);
    }

    private static List<String> descriptions(Object command) {
        var type = TypeFactory.defaultInstance().constructType(command.getClass());
        return Variants.of(command, type, new Samples(List.of(command))).stream()
                .map(Variant::description)
                .toList();
    }
}
