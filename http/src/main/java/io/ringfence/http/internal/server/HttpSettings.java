package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The settings under {@code ringfence.http}, which {@code reference.conf} documents.
 *
 * @param timeout the timeout of a request that specifies none
 * @param timeoutMax the longest timeout that a request may specify
 * @param operatorTimeout the timeout of leader changes, membership changes and backups
 * @param keepAlive how long a watch may be idle before it sends a keep-alive
 * @param valueBytesMax the maximum size of a registry value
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

    /** For operator requests, which may have to wait until a replica has caught up. */
    public HttpSettings forOperators() {
        return new HttpSettings(
                operatorTimeout, operatorTimeout, operatorTimeout, keepAlive, valueBytesMax);
    }
}
