package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.testkit.Corpus.Row;
import io.ringfence.testkit.CorpusClass.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What has been stored in the classes of the {@link Corpus}, and so has to be read. */
final class CorpusLedger {
    record Entry(Row row, int release, String key, Map<String, String> fields) {}

    final List<Entry> entries = new ArrayList<>();

    /** Returns the key of the value. */
    String add(Row row, int release, Sample sample, Object value)
            throws ReflectiveOperationException {
        String key = Corpus.key(row, release, sample);
        entries.add(new Entry(row, release, key, row.release(release).describe(value)));
        return key;
    }

    /** An added field has the default of the release that added it, whatever later ones declare. */
    void check(int release, Function<String, Object> read) throws ReflectiveOperationException {
        List<String> wrong = new ArrayList<>();
        for (Entry each : entries) {
            Map<String, String> expected = each.fields();
            for (int later = each.release() + 1; later <= release; later++) {
                expected = each.row().release(later).expected(expected);
            }
            Map<String, String> actual =
                    each.row().release(release).describe(read.apply(each.key()));
            if (!actual.equals(expected)) {
                wrong.add(each.key() + " is " + actual + ", not " + expected);
            }
        }
        assertThat(wrong).as("what release %d misreads", release).isEmpty();
    }
}
