package io.ringfence.internal.node.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class MessageGateTest {
    private static final long PAUSE = 7;

    private final MessageGate gate = new MessageGate();

    @Test
    void aPausedNodeIsQuietOnceItsDeliveriesHaveCompleted() {
        CompletableFuture<String> delivery = new CompletableFuture<>();
        assertThat(gate.pass(() -> delivery)).isPresent();

        gate.follow(PAUSE);

        assertThat(gate.pass(() -> delivery)).isEmpty();
        assertThat(gate.quietAt()).isZero();
        delivery.complete("done");
        assertThat(gate.quietAt()).isEqualTo(PAUSE);
    }

    /** Otherwise every later backup would fail until the node is restarted. */
    @Test
    void aDeliveryThatThrowsIsNotInFlight() {
        assertThatIllegalStateException().isThrownBy(() -> gate.pass(MessageGateTest::failing));

        gate.follow(PAUSE);

        assertThat(gate.quietAt()).isEqualTo(PAUSE);
    }

    private static CompletionStage<String> failing() {
        throw new IllegalStateException("the client cannot start");
    }
}
