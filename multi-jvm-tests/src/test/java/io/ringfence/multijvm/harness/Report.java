package io.ringfence.multijvm.harness;

import java.io.PrintStream;
import java.util.Locale;

/** What a story measured, printed where a person reads it. */
public final class Report {
    private static final PrintStream OUT = System.out;

    private Report() {}

    public static void line(String format, Object... values) {
        OUT.println("[story] " + String.format(Locale.ROOT, format, values));
    }
}
