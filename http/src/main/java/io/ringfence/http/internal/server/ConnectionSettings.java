package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.config.Settings.SizeSetting;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import java.time.Duration;

/** The connection settings under {@code ringfence.http}, which {@code reference.conf} documents. */
public record ConnectionSettings(
        Duration idle,
        Duration linger,
        int max,
        int backlog,
        int targetBytesMax,
        String server,
        long memoryBytesMax) {
    public static ConnectionSettings of(Config config) {
        Config http = config.getConfig("ringfence.http");
        return new ConnectionSettings(
                http.getDuration("idle-timeout"),
                http.getDuration("linger-timeout"),
                http.getInt("max-connections"),
                http.getInt("backlog"),
                Math.toIntExact(http.getBytes("max-uri-length")),
                http.getString("server-header"),
                new MemoryBudget(
                                Settings.budgetBytes(config, Runtime.getRuntime().maxMemory()),
                                () -> 1)
                        .bytes(
                                Buffer.HTTP,
                                SizeSetting.of(config, "ringfence.http.client-memory")));
    }
}
