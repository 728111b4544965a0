package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replicated clock follows a majority of the wall clocks, and never goes back. */
class LeaderClockTest {
    private static final long HOUR = 3_600_000;
    private static final long MONTH = 720 * HOUR;

    /** The stamp of the log that the leader adopts. */
    private static final long LAST = 12 * MONTH;

    private static final OptionalLong RESTARTED = OptionalLong.empty();

    private final LeaderFixture leader = LeaderFixture.campaigning();

    private void setOwnClock(long wallMillis) {
        leader.wallJumps(wallMillis - leader.state().clock().wallMillis());
    }

    private void vote(ReplicaId from, String last, long wallMillis, OptionalLong ageMillis) {
        if (from.equals(R1)) setOwnClock(wallMillis);
        ClockReading clock = new ClockReading(wallMillis, ageMillis, 0);
        leader.on(leader.granted(asVoter(from), last).with(clock));
    }

    /** Adopts a log whose entries are one second apart, and whose last has the stamp LAST. */
    private void adopt(int format, Content last) {
        Content raised = new Content.VersionRaised(1, format, false);
        List<Entry> log =
                List.of(Entry.of(id("1/1"), LAST - 1_000, raised), Entry.of(id("1/2"), LAST, last));
        leader.on(
                new Response.LogFetched(
                        asVoter(R1), Term.of(5), leader.state().id(), EntryId.ZERO, log));
    }

    private void adopt(int format) {
        adopt(format, new Content.NoOp());
    }

    /** A leader that serves at the time LAST, and whose voters have right clocks. */
    private void serve() {
        vote(R1, "1/2", LAST, RESTARTED);
        vote(R2, "1/2", LAST, RESTARTED);
        adopt(Feature.OLDEST_FORMAT);
        for (ReplicaId each : List.of(R1, R2, R3)) {
            leader.opened(asVoter(each), "1/2", Program.OLDEST);
            respond(each, LAST);
        }
        assertThat(leader.state().fence()).isPresent();
    }

    private void respond(ReplicaId from, long wallMillis) {
        Response.Appended appended =
                new Response.Appended(
                        asVoter(from),
                        Term.of(5),
                        leader.state().id(),
                        leader.progress(from).stream(),
                        Index.of(leader.lastIndex()),
                        Round.ZERO,
                        Report.NONE,
                        leader.state().clock().nowMillis(),
                        Optional.of(new ClockReading(wallMillis, RESTARTED, 0)),
                        HeapReading.ROOM);
        leader.on(appended);
    }

    /** One heartbeat later, the three clocks show these differences from the replicated time. */
    private void heartbeat(long r1, long r2, long r3) {
        leader.after(100);
        long now = time();
        setOwnClock(now + r1);
        respond(R1, now + r1);
        respond(R2, now + r2);
        respond(R3, now + r3);
    }

    private long time() {
        return LeaderRules.timeMillis(leader.state());
    }

    private Log log() {
        return leader.replication().log();
    }

    private ClockReport report() {
        return ClockReport.of(leader.state()).orElseThrow();
    }

    @Test
    void theFirstEntryOfAllIsStampedWithTheAgreedTime() {
        vote(R1, "0/0", LAST + MONTH, RESTARTED);
        vote(R2, "0/0", LAST, RESTARTED);

        assertThat(log().stampMillis()).isEqualTo(LAST);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    why                          | wall 1 | wall 2 | age 1 | age 2  | elapsed | step
                    all restarted after a night  | 43200  | 43200  |       |        | 43200   | 0
                    the leader's clock is ahead  | 999999 | 60     |       |        | 60      | 0
                    a voter's clock is ahead     | 60     | 999999 |       |        | 60      | 0
                    the clocks are behind        | -600   | -600   |       |        | 0       | 0
                    an idle night                | 43200  | 43200  | 43200 | 43200  | 43200   | 0
                    one voter measured the night | 43200  | 43200  |       | 43200  | 43200   | 0
                    the longest age counts       | 60     | 60     | 5     | 60     | 60      | 0
                    the clocks were stepped      | 3605   | 3605   | 5     | 4      | 5       | 3600
                    a log that is ahead runs on  | -600   | -600   | 5     | 5      | 5       | 0
                    one fast voter measured it   | 100    | 100    |       | 108    | 100     | 0
                    one monotonic clock is wrong | 5      | 5      | 5     | 999999 | 5       | 0
                    """)
    @DisplayName("§13.13 C8 A new leader counts what elapsed, and records the rest as a step")
    void aNewLeaderCatchesUpAtOnce(
            String why, long wall1, long wall2, Long age1, Long age2, long elapsed, long step) {
        vote(R1, "1/2", LAST + wall1 * 1_000, seconds(age1));
        vote(R2, "1/2", LAST + wall2 * 1_000, seconds(age2));
        adopt(Feature.OLDEST_FORMAT);

        assertThat(log().stampAt(Index.of(3))).as(why).isEqualTo(LAST + elapsed * 1_000);
        assertThat(log().stepsMillis()).isEqualTo(step * 1_000);
        assertThat(log().steadyMillis()).isEqualTo(LAST + elapsed * 1_000);
        assertThat(leader.lastIndex()).isEqualTo(step == 0 ? 3 : 4);
    }

    private static OptionalLong seconds(Long seconds) {
        return seconds == null ? RESTARTED : OptionalLong.of(seconds * 1_000);
    }

    @Test
    void theGapIsAStepIfOnlyAVoterWithoutTheLastEntryKeptRunning() {
        vote(R1, "1/2", LAST + HOUR, RESTARTED);
        vote(R2, "1/1", LAST + HOUR, OptionalLong.of(6_000));
        adopt(Feature.OLDEST_FORMAT);

        assertThat(log().steadyMillis()).isEqualTo(LAST);
        assertThat(log().stampMillis()).isEqualTo(LAST + HOUR);
    }

    @Test
    void aVoteCountsHoweverLongTheLogTookToFetch() {
        vote(R1, "1/2", LAST + MONTH, RESTARTED);
        vote(R2, "1/2", LAST + HOUR, RESTARTED);
        LeaderState late = LeaderRules.at(leader.state(), new Moment(60_001, LAST + MONTH));
        Response.LogFetched fetched =
                new Response.LogFetched(
                        asVoter(R1),
                        Term.of(5),
                        late.id(),
                        EntryId.ZERO,
                        Replicas.entries("1/1 1/2"));

        LeaderState fencing = LeaderRules.standard().on(late, fetched).state();

        assertThat(LeaderRules.timeMillis(fencing)).isEqualTo(LAST + HOUR + 60_000);
    }

    @Test
    void aStepInAnOldLogIsRecordedAfterTheConversion() {
        vote(R1, "1/2", LAST + HOUR, OptionalLong.of(5_000));
        vote(R2, "1/2", LAST + HOUR, OptionalLong.of(5_000));
        adopt(2);

        assertThat(log().steadyMillis()).isEqualTo(LAST + 5_000);
        assertThat(log().entry(Index.of(5)).content())
                .isEqualTo(new Content.ClockStep(HOUR - 5_000));
    }

    @ParameterizedTest
    @CsvSource({"720, 0, 0", "0, 720, 0", "-720, 0, 0", "720, -720, 0"})
    void oneClockThatIsAheadChangesNothing(long r1, long r2, long r3) {
        serve();

        heartbeat(r1 * HOUR, r2 * HOUR, r3 * HOUR);
        leader.propose(1);

        assertThat(log().stampMillis()).isEqualTo(LAST + 100);
    }

    @Test
    void aStepOfMostClocksMovesTheDateButNotSteadyTime() {
        serve();

        heartbeat(0, HOUR, MONTH);

        assertThat(leader.actions(LeaderAction.Report.class))
                .singleElement()
                .asString()
                .contains("stepped forwards by 60 min", "do not count the step");
        assertThat(leader.sentTo(R2)).asString().contains("step:" + HOUR);
        assertThat(log().stampMillis()).isEqualTo(LAST + 100 + HOUR);
        assertThat(log().steadyMillis()).isEqualTo(LAST + 100);
    }

    @Test
    void aSmallLagShrinksByAThousandthWithoutAnEntry() {
        serve();

        for (int i = 0; i < 100; i++) heartbeat(500, 500, 500);

        assertThat(time()).isEqualTo(LAST + 10_000 + 10);
        assertThat(leader.lastIndex()).isEqualTo(3);
    }

    @Test
    void aReadingIsDroppedAfterTheCheckQuorumInterval() {
        serve();
        heartbeat(0, 0, MONTH);
        for (int i = 0; i < 10; i++) {
            leader.after(100);
            respond(R1, time());
            respond(R2, time());
        }

        leader.wallJumps(MONTH);

        assertThat(time()).isEqualTo(LAST + 1_100);
        assertThat(report().differenceMillis()).containsExactly(entry(R1, MONTH), entry(R2, 0L));
    }

    @Test
    void aVoterOfAnEarlierBuildAgreesWithTheLeader() {
        serve();
        leader.after(100).acknowledged(R2, 3);

        leader.wallJumps(HOUR);

        assertThat(time()).isEqualTo(LAST + 100 + HOUR);
        assertThat(report().differenceMillis()).containsExactly(entry(R1, 0L), entry(R3, -HOUR));
    }

    @Test
    void inAMembershipChangeBothMajoritiesMustHaveReachedTheTime() {
        Members joint =
                new Members(
                        Replicas.foundingOf("g1", 1, R1, R2).voters(),
                        Replicas.FOUNDING.voters(),
                        new TreeMap<>());
        vote(R1, "1/2", LAST, RESTARTED);
        vote(R2, "1/2", LAST, RESTARTED);
        adopt(Feature.OLDEST_FORMAT, new Content.MembersChanged(joint));

        heartbeat(MONTH, HOUR, MONTH);

        assertThat(time()).isEqualTo(LAST + 100 + HOUR);
    }

    @Test
    @DisplayName("§13.13 The replicated clock keeps its speed when the wall clocks are set back")
    void theClockNeverGoesBack() {
        serve();

        heartbeat(-HOUR, -HOUR, -HOUR);
        leader.after(50).propose(1);

        assertThat(log().stampMillis()).isEqualTo(LAST + 150);
        assertThat(report().warnings().values())
                .containsExactly("the replicated clock is 60 min ahead of the agreed time");
    }

    @Test
    void aCommandIsStampedWithTheTimeAfterItArrived() {
        serve();
        LeaderState later = LeaderRules.at(leader.state(), new Moment(1 + 7, LAST + 7));

        LeaderState after =
                LeaderRules.standard().on(later, new Local.Propose(1, Payload.EMPTY)).state();

        assertThat(after.replication().orElseThrow().log().stampMillis()).isEqualTo(LAST + 7);
    }

    @Test
    void aClockThatDiffersByMoreThanTwoSecondsIsNamed() {
        serve();

        heartbeat(2_000, 0, -2_000);
        assertThat(report().warnings()).isEmpty();

        heartbeat(0, 0, 0);
        heartbeat(MONTH, 0, -3_000);
        assertThat(report().warnings().values())
                .containsExactly(
                        "the clock of r1 is 30 days ahead of the agreed time",
                        "the clock of r3 is 3 s behind the agreed time");
    }

    @Test
    void ofTwoClocksTheOneThatDiffersFromTheReplicatedTimeIsNamed() {
        serve();
        for (int i = 0; i < 10; i++) {
            leader.after(100);
            respond(R1, time());
            respond(R2, time() - MONTH);
        }

        assertThat(report().warnings().values())
                .containsExactly(
                        "the clock of r2 is 30 days behind the replicated time",
                        "the replicated clock is 30 days ahead of the agreed time");
    }

    @Test
    void aWallClockBeforeTheUnixEpochCountsAsZero() {
        leader.wallJumps(-5_000_000);
        leader.on(leader.granted(asVoter(R1), "0/0")).on(leader.granted(asVoter(R2), "0/0"));

        assertThat(log().stampMillis()).isZero();
    }
}
