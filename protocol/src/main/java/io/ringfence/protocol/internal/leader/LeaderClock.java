package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rules of the replicated clock (ADR 0057). It runs at the rate of a majority of the monotonic
 * clocks, and never goes back. It catches up with the <em>agreed time</em>, the latest time that a
 * quorum of the voters' wall clocks has reached. What no monotonic clock has measured is recorded
 * as a step.
 */
final class LeaderClock {
    /** The replicated clock may be this far behind the agreed time without a step. */
    static final long LAG_MILLIS_MAX = 500;

    /** A smaller lag shrinks by 1 ms in this time: a tenth of the drift that holders allow for. */
    private static final long SLEW_INTERVAL_MILLIS = 1_000;

    /** A lead shrinks by this much in that time, so leases last 1% longer meanwhile. */
    private static final long SLEW_BACK_MILLIS = 10;

    private final SafetyRules rules;
    private final LeaderClockRate rate;
    private final LeaderEntries entries;

    LeaderClock(SafetyRules rules, LeaderEntries entries) {
        this.rules = rules;
        this.rate = new LeaderClockRate(rules);
        this.entries = entries;
    }

    /** The replicated time. Before the leader has a log, its own wall clock. */
    static long timeMillis(LeaderState s) {
        Replication r = s.replication().orElse(null);
        if (r == null) return Math.max(0, s.clock().wallMillis());
        return Math.max(r.log().stampMillis(), r.clock().at(s.clock().nowMillis()));
    }

    /** Keeps the reading in a vote or an acknowledgement. */
    void onResponse(LeaderStep step, Response response) {
        long unknownTrip = step.settings().checkQuorumMillis();
        if (response instanceof Response.Granted m) {
            read(step, m.from().replica(), m.clock(), unknownTrip);
        }
        if (response instanceof Response.Appended m) {
            rate.onAppended(step, m);
            long tripMillis = m.sentMillis() == 0 ? unknownTrip : step.now() - m.sentMillis();
            read(step, m.from().replica(), m.clock(), tripMillis);
        }
    }

    /**
     * A delay only makes a reading earlier, so the latest reading of a heartbeat interval is the
     * best one. Most responses of a busy group therefore change nothing.
     */
    private static void read(
            LeaderStep step, ReplicaId from, Optional<ClockReading> clock, long tripMillis) {
        if (from.equals(step.localReplica())) return;
        LeaderState s = step.state();
        OptionalLong offset =
                clock.isPresent()
                        ? OptionalLong.of(clock.get().wallMillis() - step.now())
                        : OptionalLong.empty();
        WallClocks.Reading next = new WallClocks.Reading(offset, step.now(), tripMillis);
        WallClocks.Reading last = s.wallClocks().readings().get(from);
        boolean redundant =
                last != null
                        && step.now() - last.atMillis() < step.settings().heartbeatMillis()
                        && next.wallMillis(s.clock()) <= last.wallMillis(s.clock());
        if (!redundant) step.become(s.with(s.wallClocks().with(from, next)));
    }

    /** The wall clocks of this node, and of the replicas that responded within check-quorum. */
    static SortedMap<ReplicaId, Long> wallMillis(LeaderState s) {
        return wallMillis(s, s.seat().settings().checkQuorumMillis());
    }

    private static SortedMap<ReplicaId, Long> wallMillis(LeaderState s, long ageMillisMax) {
        SortedMap<ReplicaId, Long> all = new TreeMap<>();
        for (Map.Entry<ReplicaId, WallClocks.Reading> each : s.wallClocks().readings().entrySet()) {
            if (s.clock().nowMillis() - each.getValue().atMillis() < ageMillisMax) {
                all.put(each.getKey(), each.getValue().wallMillis(s.clock()));
            }
        }
        all.put(s.seat().localReplica(), s.clock().wallMillis());
        return all;
    }

    /** Empty while too few voters respond. */
    Optional<Long> agreedMillis(LeaderState s) {
        return agreedMillis(s, wallMillis(s));
    }

    private Optional<Long> agreedMillis(LeaderState s, SortedMap<ReplicaId, Long> wallMillis) {
        Membership membership = s.replication().orElseThrow().membership();
        return rules.agreedTime(
                rules.quorum(membership.members()), wallMillis, s.seat().localReplica());
    }

    /**
     * Sets the clock of a new leader, and appends its first entry. That entry has only the time
     * that elapsed, and a step follows in an entry of its own. If the leader fails between the two,
     * its successor finds the same difference, and appends the step.
     */
    void start(LeaderStep step) {
        Log log = step.replication().log();
        // The votes are a quorum, however long it took to fetch the log.
        long agreed =
                agreedMillis(step.state(), wallMillis(step.state(), Long.MAX_VALUE)).orElseThrow();
        long gap = rules.catchUpMillis(Math.max(0, agreed - log.stampMillis()));
        long elapsed = elapsedMillis(step, gap);
        boolean recorded = recordsSteps(step) || (rules.recordsSteps() && entries.converts(step));
        advance(step, recorded ? elapsed : Math.max(elapsed, gap));
        entries.appendFirst(step);
        catchUpWith(step, agreed);
    }

    /**
     * The time since the last entry, by the voters' monotonic clocks. Each age is a lower bound, so
     * the longest counts, but one voter alone cannot pass the agreed time. The shortest counts in
     * any case, less a tenth if all that measured it may be fast. A voter that has not restarted
     * but lacks the last entry measures nothing, and the whole gap is then a step.
     */
    private static long elapsedMillis(LeaderStep step, long gapMillis) {
        EntryId last = step.replication().log().lastId();
        boolean allRestarted = true;
        List<Long> ages = new ArrayList<>();
        for (Response.Granted vote : step.election().grants().values()) {
            OptionalLong age =
                    vote.clock().map(ClockReading::lastEntryAgeMillis).orElse(OptionalLong.empty());
            allRestarted &= age.isEmpty();
            if (vote.last().equals(last)) age.ifPresent(ages::add);
        }
        if (allRestarted) return gapMillis;
        if (ages.isEmpty()) return 0;
        long shortest = Collections.min(ages);
        if (ages.size() < step.election().grants().size()) shortest -= shortest / 10;
        return Math.max(shortest, Math.min(Collections.max(ages), gapMillis));
    }

    /** Steps the clock to the agreed time, if that is too far ahead. */
    void catchUp(LeaderStep step) {
        if (!step.state().phase().replicates() || !isAnyClockFarAhead(step.state())) return;
        agreedMillis(step.state()).ifPresent(agreed -> catchUpWith(step, agreed));
    }

    /** Spares the write path the search for a quorum. */
    private static boolean isAnyClockFarAhead(LeaderState s) {
        long limit = timeMillis(s) + LAG_MILLIS_MAX;
        for (WallClocks.Reading reading : s.wallClocks().readings().values()) {
            if (reading.wallMillis(s.clock()) > limit) return true;
        }
        return s.clock().wallMillis() > limit;
    }

    private void catchUpWith(LeaderStep step, long agreedMillis) {
        long lag = agreedMillis - timeMillis(step.state());
        if (lag <= LAG_MILLIS_MAX) return;
        long millis = rules.catchUpMillis(lag);
        advance(step, millis);
        if (!recordsSteps(step)) return;
        entries.append(step, new Content.ClockStep(millis));
        step.appended();
        step.act(
                new LeaderAction.Report(
                        "the replicated clock was stepped forwards by "
                                + ClockReport.span(millis)
                                + " to the agreed time: leases and sessions do not count the"
                                + " step"));
    }

    /** A new group that waits for its data format has no leases or sessions yet. */
    private boolean recordsSteps(LeaderStep step) {
        return rules.recordsSteps() && step.replication().log().format() >= Feature.OLDEST_FORMAT;
    }

    /**
     * Slowly removes a small lag, which each leader change adds to, and any lead. Only a quorum
     * shows a lead, so one clock that is behind slows nothing, even while another node is down.
     */
    void slew(LeaderStep step) {
        LeaderState s = step.state();
        if (!s.phase().replicates()) return;
        if (step.now() - s.wallClocks().slewedAtMillis() < SLEW_INTERVAL_MILLIS) return;
        step.become(s.with(s.wallClocks().slewedAt(step.now())));
        LeaderClockRate.forget(step);
        if (agreedMillis(s).orElse(0L) > timeMillis(s)) advance(step, 1);
        else advance(step, -Math.min(leadMillis(s), SLEW_BACK_MILLIS));
    }

    /**
     * How far the replicated clock is ahead of a quorum of the wall clocks, whatever the delays.
     */
    private long leadMillis(LeaderState s) {
        SortedMap<ReplicaId, Long> leads = wallMillis(s);
        leads.replaceAll((each, wall) -> timeMillis(s) - wall - s.wallClocks().tripMillis(each));
        Membership membership = s.replication().orElseThrow().membership();
        return Math.max(0, rules.quorum(membership.members()).reached(leads).orElse(0L));
    }

    private static void advance(LeaderStep step, long millis) {
        Replication r = step.replication();
        step.become(r.with(r.clock().adjusted(millis, step.now())));
    }
}
