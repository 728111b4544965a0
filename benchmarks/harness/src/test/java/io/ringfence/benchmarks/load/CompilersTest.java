package io.ringfence.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompilersTest {
    @TempDir Path threads;

    @Test
    void onlyCompilerThreadsAreCounted() throws IOException {
        thread("1", "C2 CompilerThre", 3_000_000);
        thread("2", "C1 CompilerThre", 1_000_000);
        thread("3", "VM Thread", 50_000_000);
        assertThat(Compilers.cpuTime(threads)).isEqualTo(Duration.ofMillis(4));
        assertThat(Compilers.cpuTime(threads.resolve("missing"))).isZero();
    }

    private void thread(String id, String name, long nanos) throws IOException {
        Path thread = Files.createDirectory(threads.resolve(id));
        Files.writeString(thread.resolve("comm"), name + "\n");
        Files.writeString(thread.resolve("schedstat"), nanos + " 17 4\n");
    }
}
