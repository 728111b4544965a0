package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads that wait at a paused node, whose state is stale when it resumes. */
public final class PausedReads {

    private static final int READS = 10;

    /** Outlasts the pause. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<CompletableFuture<Answer<Registry.Value>>> reads = new ArrayList<>();

    /** Sends the reads, and does not wait for them. */
    public PausedReads(Node paused, String key, String consistency) {
        NodeClient client = paused.client().within(TIMEOUT);
        for (int i = 0; i < READS; i++) {
            reads.add(
                    CompletableFuture.supplyAsync(
                            () -> client.get(key, consistency), read -> new Thread(read).start()));
        }
    }

    /** A read may fail, but must neither return an older value nor miss the key. */
    public void assertNotStale(String newest) {
        for (CompletableFuture<Answer<Registry.Value>> read : reads) {
            Answer<Registry.Value> answer = read.join();
            if (answer.isDone()) assertThat(answer.done().text()).isEqualTo(newest);
            else assertThat(answer.isRejected(404)).isFalse();
        }
    }
}
