package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.http.HttpGroup.Answer;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SameGroupHttpTest {
    private static final String HEADER = "Ringfence-Group";
    private static final ReplicaIdentity.Verdict WAITS =
            new ReplicaIdentity.Verdict(
                    true,
                    Set.of(),
                    Set.of(),
                    Set.of(),
                    true,
                    Optional.empty(),
                    GroupIdentity.NONE,
                    List.of());

    @AutoClose private final HttpGroup group = HttpGroup.serving();

    /** A client behind a load balancer would otherwise move on to a copy. */
    @Test
    void aNodeThatWaitsForAnotherGroupShowsNeitherItsStateNorItsIdentity() {
        assertThat(group.put("/v1/registry/k", "v").response().headers().firstValue(HEADER))
                .isPresent();

        ReplicaIdentity identity = ReplicaIdentity.of(group.live.operated.up().orElseThrow());
        // The node replaces the verdict if it compares its identity meanwhile.
        group.eventually(
                () -> {
                    identity.verdict(WAITS);
                    Answer local = group.get("/v1/registry/k?consistency=local&timeout=100ms");
                    assertThat(local.status()).isEqualTo(503);
                    assertThat(local.response().headers().firstValue(HEADER)).isEmpty();
                });
    }
}
