package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashedPagesTest {
    /** Small entities reach the end of a page, and large ones exceed a page. */
    @ParameterizedTest
    @CsvSource({"0, 1", "1, 10", "2, 10", "20000, 3", "300, 20000"})
    void findsEachEntityAndNoOther(int entities, int valueBytesMax) {
        Random random = new Random(entities);
        Map<String, byte[]> expected = new HashMap<>();
        EntityMap state = EntityMap.empty();
        for (int n = 0; n < entities; n++) {
            byte[] value = new byte[1 + random.nextInt(valueBytesMax)];
            random.nextBytes(value);
            expected.put(id(2 * n), value);
            state = state.with(id(2 * n), value);
        }
        List<byte[]> pages = pagesOf(state);

        HashedPages hashed = new HashedPages(pages, entities);

        for (int n = 0; n <= 2 * entities; n++) {
            assertThat(hashed.find(EntityPages.key(id(n)))).isEqualTo(expected.get(id(n)));
        }
    }

    private static String id(int number) {
        return "é/" + number;
    }

    private static List<byte[]> pagesOf(EntityMap state) {
        Iterator<byte[]> records = state.records();
        EntityPages.count(records.next());
        List<byte[]> pages = new ArrayList<>();
        records.forEachRemaining(pages::add);
        return pages;
    }
}
