package io.ringfence.internal.replica.metrics;

import java.util.Locale;

/** Derives the values of metric labels from the names of enum constants and classes. */
public final class Labels {
    private Labels() {}

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    static String of(Class<?> type) {
        return type.getSimpleName().replaceAll("\\B(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
    }
}
