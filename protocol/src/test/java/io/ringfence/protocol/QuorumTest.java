package io.ringfence.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.values.Roster;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which sets of replicas can decide. */
class QuorumTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");
    private static final ReplicaId R3 = ReplicaId.of("r3");
    private static final ReplicaId STRANGER = ReplicaId.of("r9");

    @ParameterizedTest
    @CsvSource({
        "r1,          r1,          true",
        "r1,          r2,          false",
        "r1 r2,       r1,          false",
        "r1 r2,       r1 r2,       true",
        "r1 r2 r3,    r1 r3,       true",
        "r1 r2 r3,    r1 r8 r9,    false",
        "r1 r2 r3 r4, r1 r2,       false",
        "r1 r2 r3 r4, r1 r2 r4,    true",
    })
    void aMajorityOfTheVotersDecides(String voters, String replicas, boolean met) {
        Quorum quorum = Roster.of("g", voters.split(" ")).majority();
        Set<ReplicaId> asked =
                Arrays.stream(replicas.split(" ")).map(ReplicaId::of).collect(Collectors.toSet());
        assertThat(quorum.isMetBy(asked)).isEqualTo(met);
    }

    @Test
    void theReachedValueIsTheHighestThatAMajorityHas() {
        Quorum quorum = Roster.of("g", "r1", "r2", "r3").majority();
        assertThat(quorum.reached(Map.of(R1, 7, R2, 5, R3, 1))).contains(5);
        assertThat(quorum.reached(Map.of(R1, 7, R3, 1))).contains(1);
        assertThat(quorum.reached(Map.of(R1, 7, STRANGER, 9))).isEmpty();
    }
}
