package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The candidates as the node of r2 sees them, from the responses of its replica. */
class CandidatesTest {
    private static final long TIMEOUT = 800;
    private static final List<ReplicaId> ALL = List.of(R1, R2, R3);
    private static final Standing HERE =
            new Standing(R2, Incarnation.first("i"), Standing.Kind.VOTER);

    private Candidates candidates = Candidates.NONE;
    private long now = 1_000;
    private Term term = Term.of(1);

    /** Each call uses the id of a new campaign. */
    private LeaderId on(ReplicaId node) {
        return new LeaderId(node, node + "-" + now);
    }

    private Response.ProbeAnswer probed(ReplicaId by, Optional<LeaderId> hears) {
        Nonce nonce = new Nonce(0);
        return new Response.ProbeAnswer(
                HERE, term, on(by), nonce, EntryId.ZERO, hears, Optional.empty(), Optional.empty());
    }

    private Response.ProbeAnswer probed(ReplicaId by) {
        return probed(by, Optional.empty());
    }

    private Response granted(ReplicaId to) {
        term = term.next();
        return new Response.Granted(
                HERE,
                term,
                on(to),
                EntryId.ZERO,
                Optional.empty(),
                Index.ZERO,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private Response fetched(ReplicaId by, long after) {
        return new Response.LogFetched(HERE, term, on(by), EntryId.of(1, after), List.of());
    }

    private Response appended(ReplicaId by) {
        return new Response.Appended(
                HERE, term, on(by), new StreamId(1), Index.ZERO, Round.ZERO, Report.NONE);
    }

    /** Sends the answer a moment later. Returns whether that gave its candidate a new timeout. */
    private boolean isProgress(Response answer) {
        return isProgress(answer, true);
    }

    private boolean isProgress(Response answer, boolean sent) {
        now += 100;
        candidates = candidates.after(answer, sent, now, TIMEOUT);
        return candidates.awaitedUntilMillis(R2, ALL) == now + TIMEOUT;
    }

    @Test
    void eachNewStepIsProgress() {
        assertThat(isProgress(probed(R3))).isTrue();
        Response vote = granted(R3);
        assertThat(isProgress(vote, false)).isTrue();
        assertThat(isProgress(vote, true)).isTrue();
        assertThat(isProgress(fetched(R3, 10))).isTrue();
        assertThat(isProgress(fetched(R3, 20))).isTrue();
    }

    @Test
    void aRepeatedStepIsNotProgress() {
        isProgress(probed(R3));
        assertThat(isProgress(probed(R3))).isFalse();
        isProgress(granted(R3));
        assertThat(isProgress(probed(R3))).isFalse();
        assertThat(isProgress(granted(R3))).isFalse();
        assertThat(isProgress(probed(R1))).isTrue();
    }

    @Test
    void aLeaderEndsTheElection() {
        isProgress(granted(R3));
        isProgress(appended(R1));
        assertThat(candidates.awaitedUntilMillis(R2, ALL)).isZero();
        assertThat(candidates.after(appended(R1), true, now, TIMEOUT)).isSameAs(candidates);
        assertThat(isProgress(probed(R3))).isTrue();
    }

    @Test
    void aPreVoteThatFindsALeaderIsNotAwaited() {
        assertThat(isProgress(probed(R3, Optional.of(on(R1))))).isFalse();
    }

    @Test
    void aCandidateWhoseProcessHasEndedIsNotAwaited() {
        isProgress(granted(R3));
        assertThat(candidates.awaitedUntilMillis(R2, List.of(R1, R2))).isZero();
    }

    @Test
    void ofConcurrentPreVotesTheLowestIdContinues() {
        isProgress(probed(R2, Optional.of(LeaderId.SPENT)));
        assertThat(isProgress(probed(R3))).isFalse();
        assertThat(isProgress(probed(R1))).isTrue();
        assertThat(isProgress(granted(R3))).isTrue();
    }

    @Test
    void theLostLeadersNodeIsAwaitedOnlyOnceItHasAVote() {
        isProgress(appended(R1));
        assertThat(isProgress(probed(R1))).isFalse();
        assertThat(isProgress(granted(R1))).isTrue();
    }

    /** The other replica may have acknowledged a later leader, and then compares ids. */
    @Test
    void aNodeThatHasLedKeepsItsPlaceInTheOrderOfIds() {
        isProgress(appended(R2));
        isProgress(probed(R2));
        assertThat(isProgress(probed(R3))).isFalse();
    }

    private static LeaderState starting() {
        return LeaderState.blank(Roster.of("g", "r1", "r2", "r3"), R2, LeaderSettings.standard())
                .with(new TreeSet<>(ALL));
    }

    private Local.Tick tick() {
        return new Local.Tick(now, now, 0);
    }

    @Test
    void noPreVoteStartsWhileAnotherCandidateIsAwaited() {
        isProgress(probed(R3));
        assertThat(candidates.end(starting(), tick())).isPresent();
        now += TIMEOUT;
        assertThat(candidates.end(starting(), tick())).isEmpty();
    }

    /** The clock of a leader is that of its last tick, so it is behind the replica's. */
    @Test
    void aLeaderDoesNotYieldToACandidateThatYields() {
        LeaderState probing = LeaderRules.standard().on(starting(), tick()).state();
        isProgress(probed(R2));
        isProgress(probed(R3));
        assertThat(candidates.end(probing, probed(R2))).isEmpty();
    }

    @Test
    void aLeaderDoesNotCampaignOnAnswersFromBeforeAnotherElection() {
        LeaderState probing = LeaderRules.standard().on(starting(), tick()).state();
        probing = probing.with(probing.election().probed(probed(R2)));
        isProgress(probed(R2));
        assertThat(candidates.end(probing, probed(R2))).isEmpty();
        isProgress(granted(R3));
        isProgress(appended(R3));
        assertThat(candidates.end(probing, probed(R2))).isPresent();
    }
}
