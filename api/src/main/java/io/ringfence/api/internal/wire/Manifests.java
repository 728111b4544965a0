package io.ringfence.api.internal.wire;

import java.util.Map;

/** The names of message kinds on the wire. They stay when a class is renamed. */
public final class Manifests {
    private Manifests() {}

    public static <T> String of(Map<Class<? extends T>, String> manifests, Object message) {
        String manifest = manifests.get(message.getClass());
        if (manifest != null) return manifest;
        throw new IllegalArgumentException("no manifest for a " + message.getClass().getName());
    }
}
