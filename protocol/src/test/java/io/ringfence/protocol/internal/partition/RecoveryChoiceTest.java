package io.ringfence.protocol.internal.partition;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.partition.RecoveryChoice.Step;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which survivors a group continues from, and what the table and a row become. */
class RecoveryChoiceTest {
    private static final ReplicaState AHEAD = voter(R2, 2, "1/1 2/2");
    private static final ReplicaState BEHIND = voter(R1, 1, "1/1");

    private static RecoveryChoice choice(boolean quarantined, ReplicaState... survivors) {
        return RecoveryChoice.of(
                Stream.of(survivors).map(s -> ReplicaFinding.of(s, Optional.empty())).toList(),
                quarantined);
    }

    private static List<Step> steps(RecoveryChoice choice) {
        return Stream.of("r1", "r2", "r3").map(choice::stepOf).toList();
    }

    private static List<Step> steps(ReplicaState... survivors) {
        return steps(choice(false, survivors));
    }

    /** Appends a change to these voters, from those before. */
    private static ReplicaState changed(ReplicaState s, String voters, String before) {
        EntryId last = s.log().lastId();
        Members members = new Members(named(voters), named(before), new TreeMap<>());
        Entry entry =
                Entry.of(
                        new EntryId(last.epoch(), last.index().next()),
                        s.log().stampMillis(),
                        new Content.MembersChanged(members));
        return s.apply(new Event.EntriesAppended(last, List.of(entry), s.commitIndex()));
    }

    private static SortedMap<ReplicaId, Incarnation> named(String nodes) {
        SortedMap<ReplicaId, Incarnation> named = new TreeMap<>();
        Stream.of(nodes.split(" "))
                .filter(node -> !node.isEmpty())
                .map(ReplicaId::of)
                .forEach(id -> named.put(id, incarnation(id)));
        return named;
    }

    private static ReplicaState source(ReplicaState s) {
        return s.apply(
                new Event.SetApart(
                        new GroupId("g", "g1"), Incarnation.first("new"), Term.of(1_000_002)));
    }

    private static ReplicaState quarantined(ReplicaState s) {
        return s.apply(new Event.Quarantined("damaged"));
    }

    @Test
    void aGroupWithAMajorityIsLeftAlone() {
        assertThat(choice(false, BEHIND, AHEAD).majority()).isTrue();
        assertThat(steps(BEHIND, AHEAD, quarantined(voter(R3, 1, "1/1")))).containsOnly(Step.NONE);
    }

    @Test
    void aNodeThatReturnedEmptyIsNoPartOfAMajority() {
        assertThat(steps(unfounded(R1), AHEAD, recovering(R3, 2)))
                .containsExactly(Step.EMPTY, Step.CONTINUE, Step.EMPTY);
    }

    @Test
    void aLeftoverOfAMoveIsNoPartOfAMajority() {
        assertThat(steps(BEHIND, changed(AHEAD, "r2 r3 r4", "")))
                .containsExactly(Step.EMPTY, Step.CONTINUE, Step.NONE);
    }

    @Test
    void aMoveInFlightNeedsAMajorityOfBothSides() {
        ReplicaState joint = changed(AHEAD, "r2 r3 r4", "r1 r2 r3");

        assertThat(choice(false, BEHIND, joint).majority()).isFalse();
        assertThat(choice(false, voter(R3, 1, "1/1"), joint).majority()).isTrue();
    }

    @Test
    void aMoveThatOnlyItsLeaderKnowsOfDoesNotOutvoteTheOthers() {
        ReplicaState joint = changed(AHEAD, "r2 r4 r5", "r1 r2 r3");

        assertThat(choice(false, BEHIND, voter(R3, 1, "1/1"), joint).majority()).isTrue();
    }

    @Test
    void aQuarantinedReplicaIsChosenOnlyOnRequestAndAsTheLast() {
        ReplicaState damaged = quarantined(AHEAD);

        assertThat(choice(false, damaged).best()).isEmpty();
        assertThat(steps(damaged, unfounded(R1))).containsOnly(Step.NONE);
        assertThat(choice(true, damaged).stepOf("r2")).isEqualTo(Step.CONTINUE);
        assertThat(steps(choice(true, BEHIND, damaged)))
                .containsExactly(Step.CONTINUE, Step.EMPTY, Step.NONE);
    }

    @Test
    void aReplicaWithoutAnIntactSnapshotIsNotChosen() {
        ReplicaFinding flawed = ReplicaFinding.of(AHEAD, Optional.of("its snapshot is damaged"));

        assertThat(RecoveryChoice.of(List.of(flawed), true).best()).isEmpty();
    }

    @Test
    void aSourceStaysChosenUnlessAnotherReplicaIsAheadOrHasAMajority() {
        assertThat(steps(voter(R1, 2, "1/1 2/2"), source(AHEAD)))
                .containsExactly(Step.EMPTY, Step.CONTINUE, Step.NONE);
        assertThat(steps(source(BEHIND), AHEAD))
                .containsExactly(Step.EMPTY, Step.CONTINUE, Step.NONE);
        assertThat(steps(BEHIND, source(AHEAD), voter(R3, 1, "1/1")))
                .containsExactly(Step.NONE, Step.EMPTY, Step.NONE);
    }

    @Test
    void theTableContinuesWithOneVoterInTheSameCluster() {
        ReplicaState old = changed(AHEAD, "r2 r3 r4", "");
        RecoveryChoice before = choice(false, BEHIND, old);

        ReplicaState table =
                ReplicaRules.fold(old, RecoveryRules.continueTable("g", old, before, "n", 5_000));

        RecoveryChoice after = choice(false, BEHIND, table);
        ReplicaFinding best = after.best().orElseThrow();
        assertThat(after.majority()).isTrue();
        assertThat(best.voters()).containsOnlyKeys("r2");
        assertThat(best.members()).containsExactly("r1", "r2", "r3", "r4");
        assertThat(RecoveryRules.cluster(best)).isEqualTo("g1");
        assertThat(steps(after)).containsExactly(Step.EMPTY, Step.NONE, Step.NONE);
        assertThat(
                        ReplicaRules.fold(
                                        ReplicaState.blank(R1),
                                        RecoveryRules.awaitTable("g", before, "m"))
                                .standing()
                                .isRecovering())
                .isTrue();
    }

    @Test
    void aRowGetsItsSourceAndLosesDrainedNodesBeforeItBootstraps() {
        Placement table =
                Placement.EMPTY.with(
                        List.of(
                                new Row(
                                        List.of("r1", "r2", "r3"),
                                        Optional.of(new Row.Move("r1", "r4")),
                                        true,
                                        3,
                                        7)));
        for (String node : List.of("r1", "r2", "r3", "r4", "r5")) {
            table =
                    table.with(
                            node, new Placement.Host("", node.equals("r2") || node.equals("r3")));
        }
        Set<String> up = Set.of("r1", "r4", "r5");

        table = table.after(RecoveryRules.rowChange(table, 0, "r5", up).orElseThrow());
        table = table.after(RecoveryRules.rowChange(table, 0, "r5", up).orElseThrow());

        Row row = table.rows().get(0);
        assertThat(row)
                .isEqualTo(new Row(List.of("r1", "r5", "r4"), Optional.empty(), false, 3, 7));
        assertThat(RecoveryRules.rowChange(table, 0, "r5", up)).isEmpty();
        assertThat(RecoveryRules.isOutdated(Roster.of("g-0", "r1", "r2", "r3"), row)).isTrue();
        assertThat(RecoveryRules.isOutdated(Roster.of("g-0", "r1", "r4", "r5"), row)).isFalse();
    }
}
