package io.ringfence.app.command;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The output streams of a command: its result goes to {@code out}, everything else to {@code err}.
 */
public record Console(PrintStream out, PrintStream err) {
    /** Whether nobody reads the output any more, as with {@code | head}. */
    public boolean isUnread() {
        return out.checkError() || Reader.isGone();
    }

    /** Shows how far a long operation is. */
    public Progress progress(String what, long total) {
        return new Progress(err, what, total, System::nanoTime);
    }

    /** In UTF-8 where the locale has nothing but ASCII: what is written there stays what it is. */
    public static Console ofSystem() {
        if (!Charset.defaultCharset().equals(StandardCharsets.US_ASCII)) {
            return new Console(System.out, System.err);
        }
        return new Console(
                new PrintStream(System.out, true, StandardCharsets.UTF_8),
                new PrintStream(System.err, true, StandardCharsets.UTF_8));
    }

    /**
     * Whether it goes to a pipe or a terminal. Those lose nothing: they fail when nobody reads them
     * any more, as with {@code | head}. Only what is kept, a file, has a position.
     */
    @SuppressWarnings("resource") // it stays open
    static boolean isReadAtOnce() {
        try {
            new FileOutputStream(FileDescriptor.out).getChannel().position();
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Whether anybody can still read what this process writes, found out without writing. Java asks
     * its system that for its own channels only, so this takes the way that they have: open to us
     * where the JVM was started with {@code --add-opens java.base/sun.nio.ch=ALL-UNNAMED}, as
     * {@code ./ringfence watch} and the jar's manifest have it. Elsewhere, and on Windows, which is
     * asked that of sockets only, a closed pipe is noticed at the next line.
     */
    private static final class Reader {
        /** The same on Linux and macOS: the other end of the pipe is gone. */
        private static final int POLLERR = 8;

        private static final Optional<MethodHandle> POLL = poll();

        static boolean isGone() {
            return POLL.isPresent() && (events(POLL.get()) & POLLERR) != 0;
        }

        private static int events(MethodHandle poll) {
            try {
                return (int) poll.invokeExact(FileDescriptor.out, 0, 0L);
            } catch (Throwable e) {
                throw new IllegalStateException("the standard output cannot be looked at", e);
            }
        }

        private static Optional<MethodHandle> poll() {
            if (System.getProperty("os.name").startsWith("Windows")) return Optional.empty();
            try {
                Class<?> net = Class.forName("sun.nio.ch.Net");
                MethodType type =
                        MethodType.methodType(
                                int.class, FileDescriptor.class, int.class, long.class);
                return Optional.of(
                        MethodHandles.privateLookupIn(net, MethodHandles.lookup())
                                .findStatic(net, "poll", type));
            } catch (ReflectiveOperationException e) {
                return Optional.empty();
            }
        }
    }

    /** Shows the progress of a long operation: a line each second, and one at the end. */
    public static final class Progress {
        private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

        private final PrintStream out;
        private final String what;
        private final long total;
        private final LongSupplier nanos;
        private long told;

        /**
         * @param what is done so many times
         * @param nanos a clock that never goes back
         */
        Progress(PrintStream out, String what, long total, LongSupplier nanos) {
            this.out = out;
            this.what = what;
            this.total = total;
            this.nanos = nanos;
            this.told = nanos.getAsLong();
        }

        /** Called whenever more is done; by one thread. */
        public void at(long done) {
            long now = nanos.getAsLong();
            if (done < total && now - told < EVERY_NANOS) return;
            told = now;
            out.println(String.format("%,d of %,d %s", done, total, what));
        }
    }
}
