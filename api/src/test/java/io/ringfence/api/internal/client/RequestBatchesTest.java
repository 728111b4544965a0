package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.client.PendingRequests.PendingRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Waiting requests are batched, up to the limits of one message. */
class RequestBatchesTest {
    private final PendingRequests<String> pendingRequests =
            new PendingRequests<>(0, "nobody serves yet");

    private List<PendingRequest<String>> waiting(int... sizes) {
        for (int size : sizes) {
            Payload payload = Payload.wrap(new byte[size]);
            pendingRequests.add(
                    new ClientRequest(
                            new Operation.Command(payload), Duration.ofSeconds(1), outcome -> {}),
                    0);
        }
        return pendingRequests.assignAllTo("L1");
    }

    private static List<Integer> sizes(List<List<PendingRequest<String>>> bundles) {
        return bundles.stream().map(List::size).toList();
    }

    @Test
    void noRequestsMakeNoBatch() {
        assertThat(RequestBatches.of(waiting())).isEmpty();
    }

    @Test
    void eachRequestIsBatchedOnceAndInOrder() {
        List<PendingRequest<String>> all = waiting(new int[3 * RequestBatches.REQUESTS_MAX + 1]);
        List<List<PendingRequest<String>>> bundles = RequestBatches.of(all);
        int most = RequestBatches.REQUESTS_MAX;
        assertThat(sizes(bundles)).containsExactly(most, most, most, 1);
        assertThat(bundles.stream().flatMap(List::stream).toList()).isEqualTo(all);
    }

    @Test
    void bytesAreBounded() {
        int half = RequestBatches.BYTES_MAX / 2;
        assertThat(sizes(RequestBatches.of(waiting(half, half, 1, half)))).containsExactly(2, 2);
    }

    @Test
    void anOversizedRequestIsSentAlone() {
        int large = RequestBatches.BYTES_MAX + 1;
        assertThat(sizes(RequestBatches.of(waiting(1, large, large, 0, 1))))
                .containsExactly(1, 1, 1, 2);
        int[] small = new int[10];
        Arrays.fill(small, 10);
        assertThat(sizes(RequestBatches.of(waiting(small)))).containsExactly(10);
    }
}
