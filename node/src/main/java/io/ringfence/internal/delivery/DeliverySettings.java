package io.ringfence.internal.delivery;

import com.typesafe.config.Config;
import java.time.Duration;

/** The durations below {@code ringfence.outbox}. */
public record DeliverySettings(Duration slowCall, Duration callTimeout, Duration statementTimeout) {
    /**
     * @throws IllegalArgumentException if a duration is not positive
     */
    public static DeliverySettings of(Config config) {
        return new DeliverySettings(
                positive(config, "ringfence.outbox.slow-call"),
                positive(config, "ringfence.outbox.call-timeout"),
                positive(config, "ringfence.outbox.statement-timeout"));
    }

    private static Duration positive(Config config, String path) {
        Duration value = config.getDuration(path);
        if (value.toMillis() > 0) return value;
        throw new IllegalArgumentException(
                path + " is " + value.toMillis() + " ms, but must be at least 1 ms");
    }
}
