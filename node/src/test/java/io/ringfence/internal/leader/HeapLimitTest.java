package io.ringfence.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapLimitTest {
    private final AtomicLong millis = new AtomicLong(-5);
    private final HeapLimit heapLimit = new HeapLimit(100_000_000, millis::get);

    @Test
    void writesAreAcceptedUntilACollectionFindsTheHeapFull() {
        assertThat(accepted()).isEqualTo(100);
        heapLimit.collected(89_999_999);
        assertThat(accepted()).isEqualTo(100);
        heapLimit.collected(90_000_000);
        assertThat(accepted()).isZero();
        heapLimit.collected(89_999_999);
        assertThat(accepted()).isEqualTo(100);
    }

    /** Accepting all writes until the next collection could fill the rest of the heap. */
    @Test
    void aThousandthOfTheHeapIsAcceptedEachSecond() {
        heapLimit.collected(95_000_000);
        for (int second = 0; second < 3; second++) {
            millis.addAndGet(999);
            assertThat(accepted()).isZero();
            millis.addAndGet(1);
            assertThat(accepted()).isEqualTo(10);
        }
    }

    /** How many of 100 writes of 10 kB are accepted. */
    private long accepted() {
        return IntStream.range(0, 100).filter(write -> heapLimit.accepts(10_000)).count();
    }
}
