package io.ringfence.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.internal.node.partition.GroupRules;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the status of a group says about its data format. */
class GroupRulesTest {
    private static ReplicaStatus replica(String name, int knownFormat, int format) {
        return new ReplicaStatus(
                name,
                "g",
                Optional.empty(),
                name,
                "voter",
                1,
                Optional.empty(),
                EntryId.ZERO,
                0,
                0,
                EntryId.ZERO,
                0,
                "",
                Optional.empty(),
                Optional.empty(),
                new ServingState.NotServing("starting"),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                Optional.empty(),
                true,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.of(
                        new VersionStatus(
                                1,
                                1,
                                1,
                                Optional.empty(),
                                knownFormat,
                                format,
                                "",
                                "",
                                false,
                                false,
                                List.of(),
                                List.of())),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void itNamesTheMembersThatTheNextFormatWaitsFor() {
        GroupRules rules = GroupRules.of(List.of(replica("r1", 1, 0), replica("r2", 0, 0)));
        assertThat(rules.missingFormat()).containsExactly("r2");
        assertThat(rules.summary())
                .contains("data format 0 is active; data format 1 is waiting for r2");
    }

    @Test
    void itHasNoSummaryWhenNoFormatWaits() {
        GroupRules upgraded = GroupRules.of(List.of(replica("r1", 1, 1), replica("r2", 1, 0)));
        assertThat(upgraded.format()).isEqualTo(1);
        assertThat(upgraded.summary()).isEmpty();
        assertThat(GroupRules.of(List.of(replica("r1", 0, 0))).summary()).isEmpty();
    }
}
