package io.ringfence.internal.metrics;

import java.util.Locale;

/** Values of metric labels, made from enum constants and class names. */
public final class Labels {
    private Labels() {}

    public static String of(Enum<?> word) {
        return word.name().toLowerCase(Locale.ROOT);
    }
}
