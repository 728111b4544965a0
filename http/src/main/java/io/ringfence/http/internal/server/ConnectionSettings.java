package io.ringfence.http.internal.server;

import com.typesafe.config.Config;
import io.ringfence.internal.config.SettingsTree;
import io.ringfence.internal.config.SettingsTree.SizeSetting;
import io.ringfence.internal.memory.MemoryBudget;
import io.ringfence.internal.memory.MemoryBudget.Buffer;
import java.time.Duration;

/**
 * The connection settings under {@code ringfence.http}, which {@code reference.conf} documents.
 * Legacy names under {@code ringfence.http.actor-system.akka.http.server} take precedence.
 */
public record ConnectionSettings(
        Duration idle,
        Duration linger,
        int max,
        int backlog,
        int targetBytesMax,
        String server,
        long memoryBytesMax) {
    private static final String LEGACY_PREFIX = "actor-system.akka.http.server.";

    /** Stands for Akka's "infinite". Vert.x takes an int of milliseconds, at most 24 days. */
    private static final Duration INFINITE = Duration.ofDays(20);

    public static ConnectionSettings of(Config config) {
        Config http = config.getConfig("ringfence.http");
        return new ConnectionSettings(
                duration(http, "idle-timeout"),
                duration(http, "linger-timeout"),
                http.getInt(name(http, "max-connections", "max-connections")),
                http.getInt(name(http, "backlog", "backlog")),
                Math.toIntExact(
                        http.getBytes(name(http, "max-uri-length", "parsing.max-uri-length"))),
                http.getString(name(http, "server-header", "server-header")),
                new MemoryBudget(
                                SettingsTree.budgetBytes(config, Runtime.getRuntime().maxMemory()),
                                () -> 1)
                        .bytes(
                                Buffer.HTTP,
                                SizeSetting.of(config, "ringfence.http.client-memory")));
    }

    private static String name(Config http, String key, String legacyKey) {
        return http.hasPath(LEGACY_PREFIX + legacyKey) ? LEGACY_PREFIX + legacyKey : key;
    }

    private static Duration duration(Config http, String key) {
        String name = name(http, key, key);
        return http.getString(name).equals("infinite") ? INFINITE : http.getDuration(name);
    }
}
