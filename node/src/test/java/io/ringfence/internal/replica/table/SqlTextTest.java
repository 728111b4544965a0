package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlTextTest {
    @Test
    void eachKeyComesBackFromItsColumn() {
        List<String> keys = new ArrayList<>(List.of(""));
        for (int n = 0; keys.get(n).length() < 5; n++) {
            String key = keys.get(n);
            assertThat(SqlText.key(key)).doesNotContain("\0");
            assertThat(SqlText.keyOf(SqlText.key(key))).isEqualTo(key);
            for (String next : List.of("\0", "\uFFFF", "0", "1")) keys.add(key + next);
        }
    }

    @Test
    void onlyWhatPostgresRefusesChangesInJson() {
        String valid = "{\"1e99999\\\\\":[\"\\uD83D\\uDE00\\\"\\\\u0000\",-1.5E+999,true,false]}";
        assertThat(SqlText.json(valid)).isEqualTo(valid);
        assertThat(SqlText.json("[\"\\uDE00\\uD83D\\uD83D\\uDE00\\uD83D\",-1e-99999]"))
                .isEqualTo("[\"\uFFFD\uFFFD\\uD83D\\uDE00\uFFFD\",\"-1e-99999\"]");
    }
}
