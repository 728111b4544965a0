package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Group;
import io.ringfence.GroupBackup;
import io.ringfence.HostedGroup;
import io.ringfence.TestHosts;
import io.ringfence.TestJvm;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.persistence.EmbeddedPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A JVM whose state takes more than half of its heap, with codecs that do not override {@code
 * verify}. An {@link OutOfMemoryError} ends that JVM.
 */
@Tag("ci")
class TightHeapTest {
    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final int BLOCK_BYTES = 10_000;
    private static final int BLOCKS = 7_000;

    @TempDir Path root;

    @Test
    void readingBackNeedsNoHeapForASecondState() throws Exception {
        Path output = root.resolve("output");
        Path data = root.resolve("r1");
        Process node =
                TestJvm.of(
                                "-Xmx136m -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError",
                                Program.class,
                                data.toString())
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(node.waitFor(2 * WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            node.destroyForcibly().waitFor();
            EmbeddedPostgres.stopLeftover(data);
        }

        assertThat(Files.readString(output))
                .contains("backup of independent: done")
                .containsPattern("backup of counted: .*Override SnapshotCodec.verify.*more heap");
        assertThat(node.exitValue()).isZero();
    }

    /** Runs in the other JVM. */
    public static final class Program {
        /** The state of both groups. */
        private static final List<byte[]> LARGE =
                Stream.generate(() -> new byte[BLOCK_BYTES]).limit(BLOCKS).toList();

        private Program() {}

        public static void main(String[] args) throws Exception {
            var independent = Group.of("independent", new Blocks(false)).withVoters("r1");
            var counted = Group.of("counted", new Blocks(true)).withVoters("r1");
            var setup = TestHosts.alone(independent, Path.of(args[0]), ConfigFactory.empty());
            try (var host = setup.withGroup(counted).start()) {
                backUp(host.group(independent));
                backUp(host.group(counted));
            }
        }

        private static void backUp(HostedGroup<String, Long> group) {
            group.submit("fill", WITHIN).toCompletableFuture().join();
            Outcome<GroupBackup> outcome =
                    group.handle().thenCompose(h -> h.backup(WITHIN)).toCompletableFuture().join();
            Object result = outcome instanceof Outcome.Done ? "done" : outcome;
            System.out.println("backup of " + group.name() + ": " + result);
        }
    }

    /**
     * Its own codec, with a record for each block.
     *
     * @param counted whether decoding needs all records at once
     */
    private record Blocks(boolean counted)
            implements StateMachine<List<byte[]>, String, Long>, SnapshotCodec<List<byte[]>> {
        @Override
        public int version() {
            return 1;
        }

        @Override
        public List<byte[]> empty() {
            return List.of();
        }

        @Override
        public Applied<List<byte[]>, Long> apply(
                List<byte[]> state, Context context, String command) {
            return new Applied<>(Program.LARGE, 0L);
        }

        @Override
        public Codec<String, Long> codec() {
            return new Counter().codec();
        }

        @Override
        public SnapshotCodec<List<byte[]>> snapshots() {
            return this;
        }

        @Override
        public Iterator<byte[]> encode(List<byte[]> state) {
            return state.iterator();
        }

        @Override
        public List<byte[]> decode(Iterator<byte[]> records) {
            List<byte[]> state = new ArrayList<>();
            records.forEachRemaining(state::add);
            if (counted && state.size() % BLOCKS != 0) {
                throw new IllegalArgumentException("blocks are missing");
            }
            return state;
        }
    }
}
