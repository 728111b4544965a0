package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** The CPU time that the JIT compilers of JVMs have used. Only Linux reports it. */
final class Compilers {
    private Compilers() {}

    /** Zero where the operating system does not report the times of threads. */
    static Duration cpuTime(Stream<ProcessHandle> jvms) {
        return jvms.map(jvm -> cpuTime(Path.of("/proc", String.valueOf(jvm.pid()), "task")))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /**
     * @param threads a directory for each thread, as in {@code /proc/PID/task}
     */
    static Duration cpuTime(Path threads) {
        if (!Files.isDirectory(threads)) return Duration.ZERO;
        try (Stream<Path> all = Files.list(threads)) {
            return Duration.ofNanos(all.mapToLong(Compilers::nanos).sum());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long nanos(Path thread) {
        try {
            if (!Files.readString(thread.resolve("comm")).contains(" Compiler")) return 0;
            return Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
        } catch (IOException e) {
            return 0; // The thread has exited.
        }
    }
}
