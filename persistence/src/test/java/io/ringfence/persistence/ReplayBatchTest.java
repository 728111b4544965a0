package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayBatchTest {
    @ParameterizedTest
    @CsvSource({"16, 2", "96, 8", "1024, 50"})
    void aSmallHeapReadsFewerRowsAtATime(long heapMebibytes, int rows) {
        Config base = ConfigFactory.parseString("ringfence.journal.replayBatchSize = 50");
        Config config = Journal.withinHeap(base, heapMebibytes << 20);
        assertThat(config.getInt("ringfence.journal.replayBatchSize")).isEqualTo(rows);
    }
}
