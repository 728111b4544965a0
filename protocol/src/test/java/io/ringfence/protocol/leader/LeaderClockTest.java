package io.ringfence.protocol.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.message.Response;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The replicated clock never goes back, and jumps forward only by a bounded amount. */
class LeaderClockTest {
    private static final long WALL_MILLIS = 1_000_001;

    private static long stampOfLast(LeaderFixture scene) {
        return scene.replication().log().stampMillis();
    }

    /** A leader that adopted one entry with that timestamp, committed or not. */
    private static LeaderFixture adopting(long stampMillis, long commit) {
        LeaderFixture scene = LeaderFixture.campaigning();
        scene.on(scene.granted(asVoter(R1), "1/1", commit, Optional.of(Replicas.FOUNDING)));
        scene.on(scene.granted(asVoter(R2), "1/1", commit, Optional.of(Replicas.FOUNDING)));
        return scene.on(
                new Response.LogFetched(
                        asVoter(R1),
                        Term.of(5),
                        scene.state().id(),
                        EntryId.ZERO,
                        List.of(Entry.of(id("1/1"), stampMillis, new Content.NoOp()))));
    }

    @Test
    void theFirstEntryOfAllIsStampedWithTheWallClock() {
        assertThat(stampOfLast(LeaderFixture.fencing(""))).isEqualTo(WALL_MILLIS);
    }

    @Test
    void anEntryIsStampedWithTheWallClock() {
        LeaderFixture leader = adopting(WALL_MILLIS - 500, 0);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS);
    }

    @Test
    @DisplayName(
            "§13.13 C8 A new leader whose clock is behind continues from the last stamp, committed"
                    + " or not")
    void aClockThatIsBehindContinuesFromTheLastStamp() {
        assertThat(stampOfLast(adopting(WALL_MILLIS + 9_000, 0))).isEqualTo(WALL_MILLIS + 9_000);
        assertThat(stampOfLast(adopting(WALL_MILLIS + 9_000, 1))).isEqualTo(WALL_MILLIS + 9_000);
    }

    @Test
    @DisplayName("§13.13 A jump forward is bounded for each entry")
    void aJumpForwardIsBounded() {
        assertThat(stampOfLast(adopting(1, 0))).isEqualTo(60_001);
        LeaderFixture leader = LeaderFixture.serving("");
        leader.wallJumps(200_000).propose(1);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS + 60_000);
        leader.propose(2);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS + 120_000);
    }

    @Test
    @DisplayName("§13.13 The replicated clock never falls when the wall clock does")
    void theClockNeverFalls() {
        LeaderFixture leader = LeaderFixture.serving("");
        leader.wallJumps(-900_000).propose(1);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS);
        leader.after(50).propose(2);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS + 50);
    }

    @Test
    @DisplayName("The replicated clock keeps its speed under a leader whose clock is behind")
    void aClockThatIsAheadKeepsItsSpeed() {
        LeaderFixture leader = adopting(WALL_MILLIS + 600_000, 1);
        leader.opened(asVoter(R1), "5/2").opened(asVoter(R2), "5/2");
        leader.acknowledged(R1, 2).acknowledged(R2, 2);
        leader.after(900).acknowledged(R1, 2).acknowledged(R2, 2);
        leader.after(600).propose(1);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS + 601_500);
        leader.after(300);
        assertThat(LeaderRules.timeMillis(leader.state())).isEqualTo(WALL_MILLIS + 601_800);
        leader.propose(2);
        assertThat(stampOfLast(leader)).isEqualTo(WALL_MILLIS + 601_800);
    }

    @Test
    void aWallClockBeforeTheUnixEpochCountsAsZero() {
        LeaderFixture leader = LeaderFixture.blank().wallJumps(-5_000_000);
        leader.on(leader.probeAnswer(asVoter(R1), 4)).on(leader.probeAnswer(asVoter(R2), 4));
        leader.on(leader.granted(asVoter(R1), "0/0")).on(leader.granted(asVoter(R2), "0/0"));
        assertThat(stampOfLast(leader)).isZero();
    }
}
