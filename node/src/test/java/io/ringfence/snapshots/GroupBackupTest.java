package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.GroupBackup;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reading a backup part by part. */
class GroupBackupTest {
    private static final Duration WITHIN = Duration.ofSeconds(60);

    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.start("r1", Disk.empty(), new Counter(false), "r1");
        node.join(node);
        assertThat(node.done("1")).isEqualTo(1);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(WITHIN.toSeconds(), TimeUnit.SECONDS);
    }

    /** The readers share one snapshot, and their requests overlap. */
    @Test
    void concurrentReadersShareOneSnapshot() throws Exception {
        var taken = (Outcome.Done<GroupBackup>) get(node.group().backup(WITHIN));
        List<GroupBackup> backups =
                Stream.generate(() -> node.group().backup(taken.result().at().index(), WITHIN))
                        .limit(20)
                        .map(CompletionStage::toCompletableFuture)
                        .map(CompletableFuture::join)
                        .map(outcome -> ((Outcome.Done<GroupBackup>) outcome).result())
                        .toList();
        assertThat(backups).extracting(GroupBackup::at).containsOnly(taken.result().at());
        long read = 0;
        List<Optional<Payload>> parts;
        do {
            var asked = backups.stream().map(GroupBackup::next).toList();
            parts = new ArrayList<>();
            for (CompletionStage<Optional<Payload>> each : asked) parts.add(get(each));
            assertThat(parts).containsOnly(parts.get(0));
            read += parts.get(0).map(Payload::size).orElse(0);
        } while (parts.get(0).isPresent());
        assertThat(read).isEqualTo(taken.result().bytes());
    }

    @Test
    void aReplicaWithoutTheStateRejectsABackup() throws Exception {
        try (TestNode joining = TestNode.startJoining("r2", Disk.empty(), "r1")) {
            joining.join(node);
            assertThat(get(joining.group().backup(Index.of(1), Duration.ofMillis(100))))
                    .isEqualTo(
                            new Outcome.Rejected<>(
                                    new Rejection.NotServing(
                                            "r2 does not have the state of the group: ask another"
                                                    + " node")));
        }
    }
}
