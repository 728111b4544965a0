package io.ringfence.internal.replica.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.SizeLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adapts the settings of a guest replica to the application's actor system, which keeps its own.
 */
public final class GuestConfig {

    /** The smallest usable size limit. {@code ConfigValidator} rejects frames too small for it. */
    private static final long BYTES_MIN = 32 * 1024;

    /** The settings that limit the size of messages between nodes. */
    private static final List<String> SIZES =
            List.of(
                    "ringfence.leader.batch-size",
                    "ringfence.leader.command-size",
                    "ringfence.reply-size",
                    "ringfence.chunk-store.chunk-bytes");

    private GuestConfig() {}

    /** Whether the actor system keeps the application's Akka settings. */
    public static boolean isGuest(Config config) {
        return config.getString("ringfence.actor-system").equals("guest");
    }

    /** Returns the size limits of a resolved configuration, each capped to fit into a frame. */
    public static Config sizes(Config all) {
        long available = Math.max(BYTES_MIN, SizeLimits.messageBytes(all));
        Map<String, Object> sizes = new LinkedHashMap<>();
        for (String path : SIZES) sizes.put(path, Math.min(all.getBytes(path), available));
        return ConfigFactory.parseMap(sizes, "what fits into " + SizeLimits.FRAME);
    }
}
