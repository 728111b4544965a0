package io.ringfence.entity.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.Partition;
import io.ringfence.protocol.Payload;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntityMergeTest {
    /** Replicas compare the digests of their snapshots, so the pages have to be the same. */
    @ParameterizedTest
    @CsvSource({"1, 4, 3000", "6, 2, 3000", "3, 5, 3000", "7, 7, 3", "2, 1, 0"})
    void eachNewPartitionHasThePagesThatItsReplicaWouldWrite(int former, int count, int entities) {
        for (int p = 0; p < count; p++) {
            int number = p;
            List<Iterator<byte[]>> saved =
                    IntStream.range(0, former)
                            .mapToObj(each -> partition(each, former, entities).records())
                            .toList();

            Iterator<byte[]> merged =
                    EntityMerge.records(saved, id -> Partition.of(id, count) == number);

            assertThat(pages(merged)).isEqualTo(pages(partition(p, count, entities).records()));
            assertThat(saved).noneMatch(Iterator::hasNext);
        }
    }

    /** Some entities are larger than a page. */
    private static EntityMap partition(int number, int count, int entities) {
        EntityMap all = EntityMap.empty();
        for (int n = 0; n < entities; n++) {
            String id = "kind/" + List.of("a", "ü", "😀", "ｚ").get(n % 4) + n;
            byte[] value = id.repeat(n % 500 == 0 ? 2_000 : 5).getBytes(StandardCharsets.UTF_8);
            if (Partition.of(id, count) == number) all = all.with(id, value);
        }
        return all;
    }

    private static List<Payload> pages(Iterator<byte[]> records) {
        EntityPages.count(records);
        List<Payload> pages = new ArrayList<>();
        records.forEachRemaining(page -> pages.add(Payload.wrap(page)));
        return pages;
    }
}
