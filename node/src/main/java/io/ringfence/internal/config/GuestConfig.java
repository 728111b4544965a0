package io.ringfence.internal.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a replica that is a guest in the cluster of an application. It fits in there, and
 * not the other way round.
 */
public final class GuestConfig {
    public static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    /** The size of a message around its content. */
    public static final int ENVELOPE_BYTES = 64 * 1024;

    /** With smaller frames nothing works, and {@code ConfigValidator} says so. */
    private static final long BYTES_MIN = 32 * 1024;

    /** What nodes send one another, each with its largest size. */
    private static final List<String> SIZES =
            List.of(
                    "ringfence.leader.batch-size",
                    "ringfence.leader.command-size",
                    "ringfence.reply-size",
                    "ringfence.chunk-store.chunk-bytes");

    private GuestConfig() {}

    /** Whether the actor system keeps the application's settings of Akka. */
    public static boolean isGuest(Config config) {
        return config.getString("ringfence.actor-system").equals("guest");
    }

    /**
     * The usual sizes, or what fits into a frame if that is less.
     *
     * @param all settings, resolved, as far as the application and the libraries have them
     */
    public static Config sizes(Config all) {
        long room = Math.max(BYTES_MIN, all.getBytes(FRAME) - ENVELOPE_BYTES);
        Map<String, Object> sizes = new LinkedHashMap<>();
        for (String path : SIZES) sizes.put(path, Math.min(all.getBytes(path), room));
        return ConfigFactory.parseMap(sizes, "what fits into " + FRAME);
    }
}
