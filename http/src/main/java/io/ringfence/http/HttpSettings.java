package io.ringfence.http;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The section {@code ringfence.http}: what each setting means is written in {@code reference.conf}.
 *
 * @param timeout how long a request waits when it does not say
 * @param timeoutMax how long it may ask to wait
 * @param operatorTimeout how long a change of leader may take
 * @param keepAlive after how long without an event a watch says that it is there
 * @param valueBytesMax the largest value of the registry
 */
public record HttpSettings(
        Duration timeout,
        Duration timeoutMax,
        Duration operatorTimeout,
        Duration keepAlive,
        int valueBytesMax) {
    public static HttpSettings of(Config config) {
        Config section = config.getConfig("ringfence.http");
        return new HttpSettings(
                section.getDuration("timeout"),
                section.getDuration("timeout-max"),
                section.getDuration("operator-timeout"),
                section.getDuration("keep-alive"),
                Math.toIntExact(config.getBytes("ringfence.registry.value-bytes-max")));
    }

    /**
     * For requests that may take as long as a replica takes to receive the whole log.
     *
     * @hidden
     */
    public HttpSettings forOperators() {
        return new HttpSettings(
                operatorTimeout, operatorTimeout, operatorTimeout, keepAlive, valueBytesMax);
    }
}
