package io.ringfence.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrkTest {
    private static final String RATE = "Requests/sec:   8421.37\nTransfer/sec:      1.20MB\n";

    @Test
    void aReportHasTheRate() throws IOException {
        assertThat(Wrk.rate("  67402 requests in 8.00s, 9.60MB read\n" + RATE)).isEqualTo(8421.37);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  Non-2xx or 3xx responses: 12\n" + RATE,
                "  Socket errors: connect 0, read 3, write 0, timeout 0\n" + RATE,
                "unable to connect to 127.0.0.1:8081 Connection refused\n"
            })
    void writesThatFailedAreNoRate(String report) {
        assertThatIOException().isThrownBy(() -> Wrk.rate(report)).withMessageContaining(report);
    }
}
