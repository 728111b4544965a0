package io.ringfence.app.internal.support;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The output streams of a command: its result goes to {@code out}, everything else to {@code err}.
 */
public record Console(PrintStream out, PrintStream err) {
    /** Whether a write has failed, as it does after {@code | head} has exited. */
    public boolean isUnread() {
        return out.checkError();
    }

    /** Creates a progress report for a long operation. */
    public Progress progress(String what, long total) {
        return new Progress(err, what, total, System::nanoTime);
    }

    /** Creates a progress report for files. {@code verb} is a word such as "saved". */
    public FileProgress fileProgress(String verb) {
        return new FileProgress(err, verb, System::nanoTime);
    }

    /** The standard streams. They use UTF-8 if the locale is ASCII, so that no text is lost. */
    public static Console ofSystem() {
        if (!Charset.defaultCharset().equals(StandardCharsets.US_ASCII)) {
            return new Console(System.out, System.err);
        }
        return new Console(
                new PrintStream(System.out, true, StandardCharsets.UTF_8),
                new PrintStream(System.err, true, StandardCharsets.UTF_8));
    }

    /**
     * Whether standard output is a pipe or a terminal, which unlike a file has no position. A write
     * error there only means that the reader has exited, as with {@code | head}.
     */
    @SuppressWarnings("resource") // standard output stays open
    public static boolean isPipeOrTerminal() {
        try {
            new FileOutputStream(FileDescriptor.out).getChannel().position();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Shows the progress of a long operation: a line each second, and one at the end. */
    public static final class Progress {
        private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

        private final PrintStream out;
        private final String what;
        private final long total;
        private final LongSupplier nanos;
        private long lastPrintNanos;
        private boolean complete;

        /** {@code what} is the unit, such as "MB saved", and {@code nanos} a monotonic clock. */
        Progress(PrintStream out, String what, long total, LongSupplier nanos) {
            this.out = out;
            this.what = what;
            this.total = total;
            this.nanos = nanos;
            this.lastPrintNanos = nanos.getAsLong();
            this.complete = total == 0;
        }

        /**
         * Reports the amount that is done so far. The total is printed once, unless it is 0. Not
         * thread-safe.
         */
        public void at(long done) {
            long now = nanos.getAsLong();
            if (complete || (done < total && now - lastPrintNanos < EVERY_NANOS)) return;
            complete = done >= total;
            lastPrintNanos = now;
            out.println(String.format("%,d of %,d %s", done, total, what));
        }
    }
}
