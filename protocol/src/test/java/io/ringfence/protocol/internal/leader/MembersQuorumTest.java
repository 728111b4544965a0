package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.asReadmitted;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.MembershipMessage.ReplicasPresent;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which replicas elect a leader at r1, and commit its entries, after a membership change. */
class MembersQuorumTest {
    private static final EntryId LAST = EntryId.of(1, 1);
    private static final List<ReplicaId> ALL = replicas("r1 r2 r3 r4 r5");

    /**
     * {@code r2} responds as the incarnation that the log lists, {@code r2'} as another one, and
     * {@code r2?} as a recovering replica.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    why                      | voters   | before   | learners | answer       | met
                    a majority               | r1 r2 r3 | -        | -        | r1 r2        | yes
                    no majority              | r1 r2 r3 | -        | -        | r1           | no
                    one of two               | r1 r2    | -        | -        | r1           | no
                    learners do not count    | r1 r2 r3 | -        | r4 r5    | r1 r4 r5     | no
                    nor does who was removed | r1 r2 r3 | -        | -        | r1 r4 r5     | no
                    nor does another life    | r1 r2 r3 | -        | -        | r1 r2' r3'   | no
                    nor who is recovering    | r1 r2 r3 | -        | -        | r1 r2? r3?   | no
                    they do no harm either   | r1 r2 r3 | -        | r4       | r1 r2 r3? r4 | yes
                    both majorities          | r1 r4 r5 | r1 r2 r3 | -        | r1 r2 r4     | yes
                    only the new voters      | r1 r4 r5 | r1 r2 r3 | -        | r1 r4 r5     | no
                    only those before        | r1 r4 r5 | r1 r2 r3 | -        | r1 r2 r3     | no
                    one before lost its disk | r1 r4 r5 | r1 r2 r3 | -        | r1 r2' r4 r5 | no
                    a new voter recovers     | r1 r4 r5 | r1 r2 r3 | -        | r1 r2 r3 r4? | no
                    the second is not there  | r1 r2    | r1       | -        | r1           | no
                    one who leaves is needed | r1       | r1 r2 r3 | -        | r1           | no
                    and is enough            | r1       | r1 r2 r3 | -        | r1 r3        | yes
                    """)
    @DisplayName("M9 The right replicas form a quorum during and after a membership change")
    void theRightReplicasFormAQuorum(
            String why,
            String voters,
            String before,
            String learners,
            String answering,
            String decide) {
        SortedMap<ReplicaId, Members.Aim> aims = new TreeMap<>();
        for (ReplicaId each : replicas(learners)) aims.put(each, Members.Aim.NONE);
        Members members = new Members(lives(voters), lives(before), aims);
        boolean quorum = decide.equals("yes");
        assertThat(elect(members, standings(answering))).as("elected: %s", why).isEqualTo(quorum);
        assertThat(commit(members, standings(answering))).as("commits: %s", why).isEqualTo(quorum);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    r1 r2 r3 | -        | no quorum: 1 of 3 replicas answer
                    r1 r4 r5 | r1 r2 r3 | no quorum: 3 of 5 replicas answer, \
                    while the voters change: r1,r4,r5 before=r1,r2,r3
                    """)
    void onlyVotersAreReportedAsMissing(String voters, String before, String reason) {
        Members members = new Members(lives(voters), lives(before), new TreeMap<>());
        LeaderFixture leader = probe(members, standings("r1 r4 r5"));
        leader.after(LeaderFixture.SETTINGS.electionTimeoutMillis());
        assertThat(leader.reason()).isEqualTo(reason);
    }

    @Test
    void allRequiredVotersAreReportedAsMissing() {
        Members members = new Members(lives("r1 r4 r5"), lives("r1 r2 r3"), new TreeMap<>());
        LeaderFixture leader = lead(members).after(LeaderFixture.SETTINGS.checkQuorumMillis());
        assertThat(leader.reason())
                .isEqualTo("lost the quorum: 0 of 5 replicas answered in the last 1000 ms");
    }

    private static List<ReplicaId> replicas(String names) {
        if (names.equals("-")) return List.of();
        return List.of(names.split(" ")).stream().map(ReplicaId::of).toList();
    }

    private static SortedMap<ReplicaId, Incarnation> lives(String names) {
        SortedMap<ReplicaId, Incarnation> lives = new TreeMap<>();
        for (ReplicaId each : replicas(names)) lives.put(each, incarnation(each));
        return lives;
    }

    private static List<Standing> standings(String words) {
        List<Standing> standings = new ArrayList<>();
        for (String word : words.split(" ")) {
            ReplicaId replica = ReplicaId.of(word.substring(0, 2));
            if (word.endsWith("?")) standings.add(asRecovering(replica));
            else standings.add(word.endsWith("'") ? asReadmitted(replica) : asVoter(replica));
        }
        return standings;
    }

    private static List<Standing> everybody() {
        return ALL.stream().map(Replicas::asVoter).toList();
    }

    private static boolean elect(Members members, List<Standing> granting) {
        return campaign(members, granting).phase() == LeaderPhase.RECOVERING;
    }

    /** All logs are equal, and list these members. */
    private static LeaderFixture probe(Members members, List<Standing> answering) {
        LeaderFixture leader = LeaderFixture.blank();
        leader.on(new ReplicasPresent(new TreeSet<>(ALL))).after(1);
        for (Standing each : answering) {
            leader.on(
                    new Response.ProbeAnswer(
                            each,
                            Term.of(1),
                            leader.state().id(),
                            leader.state().election().nonce(),
                            LAST,
                            Optional.empty(),
                            Optional.of(FOUNDING),
                            Optional.of(members)));
        }
        return leader;
    }

    private static LeaderFixture campaign(Members members, List<Standing> granting) {
        LeaderFixture leader = probe(members, everybody());
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        for (Standing each : granting) {
            leader.on(
                    new Response.Granted(
                            each,
                            leader.state().term(),
                            leader.state().id(),
                            LAST,
                            Optional.empty(),
                            Index.ZERO,
                            Optional.of(FOUNDING),
                            Optional.of(members),
                            Optional.empty()));
        }
        return leader;
    }

    /** All replicas have voted for the leader. */
    private static LeaderFixture lead(Members members) {
        LeaderFixture leader = campaign(members, everybody());
        Entry named = Entry.of(LAST, 1, new Content.MembersChanged(members));
        leader.on(
                new Response.LogFetched(
                        asVoter(R1),
                        leader.state().term(),
                        leader.state().id(),
                        EntryId.ZERO,
                        List.of(named)));
        return leader;
    }

    private static boolean commit(Members members, List<Standing> acknowledging) {
        LeaderFixture leader = lead(members);
        long fence = leader.lastIndex();
        for (Standing each : acknowledging) {
            Progress known = leader.progress(each.replica());
            StreamId stream = known == null ? StreamId.NONE : known.stream();
            Term term = leader.state().term();
            leader.on(
                    new Response.StreamOpened(
                            each,
                            term,
                            leader.state().id(),
                            stream,
                            LAST,
                            Index.ZERO,
                            Program.VOTER));
            leader.on(
                    new Response.Appended(
                            each,
                            term,
                            leader.state().id(),
                            stream,
                            Index.of(fence),
                            Round.ZERO,
                            Report.NONE));
        }
        return leader.commitIndex() >= fence;
    }
}
