package io.ringfence.internal.metrics;

import java.util.Locale;

/** Derives the values of metric labels from enum constants. */
public final class Labels {
    private Labels() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
