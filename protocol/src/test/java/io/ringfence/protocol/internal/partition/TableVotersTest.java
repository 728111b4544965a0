package io.ringfence.protocol.internal.partition;

import static io.ringfence.protocol.internal.partition.Tables.words;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The voters of the table that result when every change completes. */
class TableVotersTest {
    private static Set<String> settle(
            Placement table, List<String> first, List<String> down, Set<ReplicaId> byOperator) {
        Set<String> up = new TreeSet<>(table.nodes().keySet());
        down.forEach(up::remove);
        List<String> voters = new ArrayList<>(first);
        Set<ReplicaId> promoted = byOperator;
        for (int changes = 0; changes < 10; changes++) {
            Optional<MemberChange> next =
                    TableVoters.ALL.change(table, Tables.members(table, voters), up, promoted);
            if (next.isEmpty()) return new TreeSet<>(voters);
            if (next.get() instanceof MemberChange.Promote c) {
                promoted = c.replicas();
                voters.addAll(MoveRules.names(promoted));
            } else {
                promoted = Set.of();
                voters.remove(((MemberChange.Demote) next.get()).voter().name());
                assertThat(voters).hasSizeGreaterThanOrEqualTo(3);
            }
        }
        throw new AssertionError("the voters keep changing: " + voters);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "four become three, a a b c, r1 r2 r3 r4, , , r1 r3 r4",
        "one becomes three, - - -, r1, , , r1 r2 r3",
        "one does not become two, - -, r1, , , r1",
        "two stay, - -, r1 r2, , , r1 r2",
        "three become five, a b c a b, r1 r2 r3, , , r1 r2 r3 r4 r5",
        "six become five, a a a b b c, r1 r2 r3 r4 r5 r6, , , r1 r2 r4 r5 r6",
        "five would depend on one zone, a a a b c, r1 r2 r3 r4 r5, , , r1 r4 r5",
        "a new zone gets a vote, a a b c, r1 r2 r3, , , r1 r3 r4",
        "a voter that is down stays, - - - -, r1 r2 r3, r2, , r1 r2 r3",
        "a learner that is down waits, a a b c, r1 r2 r3, r4, , r1 r2 r3",
        "of four the one that is down goes, - - - -, r1 r2 r3 r4, r2, , r1 r3 r4",
        "a draining voter is replaced, - - - -, r1 r2 r3, r2, r2, r1 r3 r4",
        "five become three for a drain, - - - - -, r1 r2 r3 r4 r5, , r1, r2 r3 r4",
        "a draining voter waits for a successor, - - - -, r1 r2 r3, r4, r1, r1 r2 r3",
        "a removed voter is replaced, - - -, r1 r2, , , r1 r2 r3"
    })
    void theVotersAreOddAndSpreadOverTheZones(
            String claim, String zones, String voters, String down, String drained, String then) {
        Placement table = Tables.of(zones, "r1");
        for (String node : words(drained)) {
            table = table.after(new PlacementChange.Drain(node, true));
        }

        assertThat(settle(table, words(voters), words(down), Set.of()))
                .as(claim)
                .containsExactlyElementsOf(words(then));
    }

    @Test
    void theVoterThatAnOperatorHasPromotedStays() {
        Placement table = Tables.of("- - - -", "r1");

        assertThat(settle(table, words("r1 r2 r3 r4"), List.of(), Set.of(ReplicaId.of("r4"))))
                .containsExactly("r1", "r2", "r4");
    }

    @Test
    void nothingChangesWhileAnOperatorsReplacementIsPending() {
        Placement table = Tables.of("a a b c", "r1");
        Members before = Tables.members(table, words("r1 r2 r3"));
        var learners = new TreeMap<>(before.learners());
        learners.put(ReplicaId.of("r4"), Members.Aim.toReplace(ReplicaId.of("r1")));
        Members pending = new Members(before.voters(), before.before(), learners);

        assertThat(TableVoters.ALL.change(table, pending, table.nodes().keySet(), Set.of()))
                .isEmpty();
    }
}
