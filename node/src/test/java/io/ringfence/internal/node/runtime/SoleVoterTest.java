package io.ringfence.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether r3 alone is a quorum after membership changes in the group of r1, r2 and r3. */
class SoleVoterTest {
    private static final ReplicaId R3 = ReplicaId.of("r3");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    r3       | -        | true
                    r2 r3    | -        | false
                    r3       | r2 r3    | false
                    r3 r4 r5 | r3       | false
                    r2       | -        | false
                    """)
    void theLocalLogShowsWhetherTheReplicaIsTheSoleVoter(
            String voters, String before, boolean alone) {
        Members members = new Members(lives(voters), lives(before), new TreeMap<>());
        Entry named = Entry.of(EntryId.of(1, 1), 1, new Content.MembersChanged(members));
        ReplicaState state =
                founded()
                        .apply(new Event.EntriesAppended(EntryId.ZERO, List.of(named), Index.ZERO));
        assertThat(SoleVoter.isSoleVoter(state, R3)).isEqualTo(alone);
        assertThat(SoleVoter.isSoleVoter(founded(), R3)).isFalse();
        assertThat(SoleVoter.isSoleVoter(ReplicaState.blank(R3), R3)).isFalse();

        ReplicaState added = ReplicaState.blank(R3);
        assertThat(SoleVoter.isSoleVoterOfAll(Stream.of(added, state), R3)).isEqualTo(alone);
        assertThat(SoleVoter.isSoleVoterOfAll(Stream.of(state, founded()), R3)).isFalse();
        assertThat(SoleVoter.isSoleVoterOfAll(Stream.of(added), R3)).isFalse();
    }

    private static ReplicaState founded() {
        Founding founding = new Founding(new GroupId("g", "n"), Term.of(1), lives("r1 r2 r3"));
        return ReplicaState.blank(R3)
                .apply(new Event.Started(Incarnation.first("r3i1")))
                .apply(new Event.GroupFounded(founding));
    }

    private static SortedMap<ReplicaId, Incarnation> lives(String names) {
        SortedMap<ReplicaId, Incarnation> lives = new TreeMap<>();
        if (names.equals("-")) return lives;
        for (String each : names.split(" ")) {
            lives.put(ReplicaId.of(each), Incarnation.first(each + "i1"));
        }
        return lives;
    }
}
