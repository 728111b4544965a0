package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupReadinessTest {
    private static final GroupReadiness READY =
            new GroupReadiness("a", new Readiness(true, "serving"), false);
    private static final GroupReadiness BEHIND =
            new GroupReadiness("b", Readiness.not("behind"), false);
    private static final GroupReadiness NEW =
            new GroupReadiness("c", Readiness.not("waiting"), true);

    @Test
    void theReasonNamesTheGroupsThatAreAwaited() {
        assertThat(GroupReadiness.combine(List.of(READY, BEHIND, NEW)))
                .isEqualTo(Readiness.not("group b: behind"));
    }

    @Test
    void aNewGroupDoesNotCountBesideAReadyOne() {
        assertThat(GroupReadiness.combine(List.of(NEW, READY)))
                .isEqualTo(new Readiness(true, "group c: waiting; group a: serving"));
    }

    @Test
    void aNodeWithOnlyNewGroupsIsNotReady() {
        assertThat(GroupReadiness.combine(List.of(NEW, NEW)).ready()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "UNINITIALIZED UNKNOWN UNKNOWN, true",
        "UNINITIALIZED UNINITIALIZED UNKNOWN, true",
        // A wiped replica of a group that has no leader at the moment.
        "UNINITIALIZED FOLLOWER UNKNOWN, false",
        // A replica that is still replaying its journal.
        "UNKNOWN UNKNOWN UNKNOWN, false"
    })
    void aGroupIsNewUntilAReplicaIsKnownToHaveIt(String roles, boolean isNew) {
        List<ReplicaRole> all = Arrays.stream(roles.split(" ")).map(ReplicaRole::valueOf).toList();
        assertThat(GroupReadiness.isNew(all)).isEqualTo(isNew);
    }
}
