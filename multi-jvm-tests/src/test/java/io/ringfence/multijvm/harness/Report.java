package io.ringfence.multijvm.harness;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;

/** Prints a test's measurements. */
public final class Report {
    private static final PrintStream OUT = System.out;

    private Report() {}

    public static void line(String format, Object... values) {
        OUT.println("[story] " + String.format(Locale.ROOT, format, values));
    }

    /** Prints a time beside its target for an idle machine. No test asserts on real time. */
    public static void time(String what, Duration measured, Duration target) {
        String missed = measured.compareTo(target) > 0 ? ", MISSED" : "";
        line("%s: %d ms (target %d ms%s)", what, measured.toMillis(), target.toMillis(), missed);
    }
}
