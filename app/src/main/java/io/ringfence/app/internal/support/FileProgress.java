package io.ringfence.app.internal.support;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Shows how many MB of some files are done, in a line each second. It prints no last line, because
 * the work may still fail after the last byte. Thread-safe.
 */
public final class FileProgress {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MEGABYTE = 1_000_000;

    private final PrintStream out;
    private final String verb;
    private final LongSupplier nanos;
    private final Map<String, Long> totalBytes = new HashMap<>();
    private final Map<String, Long> doneBytes = new HashMap<>();
    private long lastPrintNanos;

    FileProgress(PrintStream out, String verb, LongSupplier nanos) {
        this.out = out;
        this.verb = verb;
        this.nanos = nanos;
        this.lastPrintNanos = nanos.getAsLong();
    }

    /** Adds a file, or starts it again. Returns what receives its bytes that are done so far. */
    public synchronized LongConsumer add(String name, long bytes) {
        totalBytes.put(name, bytes);
        doneBytes.remove(name);
        return done -> at(name, done);
    }

    private synchronized void at(String name, long bytes) {
        doneBytes.put(name, bytes);
        long now = nanos.getAsLong();
        if (now - lastPrintNanos < EVERY_NANOS) return;
        long done = megabytes(doneBytes);
        long total = megabytes(totalBytes);
        if (done >= total) return;
        lastPrintNanos = now;
        out.println(String.format("%,d of %,d MB %s", done, total, verb));
    }

    private static long megabytes(Map<String, Long> bytes) {
        return bytes.values().stream().mapToLong(Long::longValue).sum() / MEGABYTE;
    }
}
