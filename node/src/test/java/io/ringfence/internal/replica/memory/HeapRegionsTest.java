package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each file is the output of {@code VM.info} from "Heap:" to "Polling page", recorded with JDK
 * 17.0.15, 21.0.10 or 25.0.3. The JVM had {@code -Xmx10m}, held six arrays of 352,000 bytes, and
 * had just called {@code System.gc()}. {@link CollectorsTest} measures the JVM that runs the tests.
 */
class HeapRegionsTest {
    /** Without a complete marking, all occupied regions count as live. G1 never lists one. */
    @ParameterizedTest
    @CsvSource({
        "17-g1,                      3451088, 7340032, true",
        "21-g1,                      2122496, 6291456, true",
        "25-g1,                      2078224, 6291456, true",
        "17-shenandoah,              1196160, 4548608, true",
        "21-shenandoah,              1243432, 4659200, true",
        "25-shenandoah,              1234544, 5227536, true",
        "25-shenandoah-generational, 1033816, 5242880, true",
        "25-shenandoah-marking,      1216392, 5767168, false"
    })
    void theTableOfEachJdkAndCollectorIsRead(String file, long waste, long live, boolean marked)
            throws IOException, JMException {
        assertThat(HeapRegions.of(recorded(file))).isEqualTo(new HeapRegions(waste, live, marked));
    }

    @Test
    void aCollectorWithoutRegionsIsUnreadable() throws IOException {
        assertUnreadable(recorded("25-serial"));
    }

    @Test
    void aTableWithOtherRowsIsUnreadable() throws IOException {
        assertUnreadable(recorded("25-g1").replace(", 0x", " - 0x"));
    }

    private static void assertUnreadable(String info) {
        assertThatThrownBy(() -> HeapRegions.of(info))
                .isInstanceOf(JMException.class)
                .hasMessage("VM.info lists no regions");
    }

    private static String recorded(String name) throws IOException {
        return Files.readString(Path.of("src", "test", "resources", "heap-regions", name + ".txt"));
    }
}
