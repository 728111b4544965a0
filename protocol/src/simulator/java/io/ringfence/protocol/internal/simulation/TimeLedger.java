package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares each entry that a leader appends with real time, committed or not. The properties allow
 * for the drift of the fastest monotonic clock, and for the limits in {@code docs/use/time.md}.
 */
final class TimeLedger {
    /** Of the lease and the session that every command uses: see {@link TtlModel}. */
    static final long TTL_MILLIS = 3_000;

    /** Clocks count whole milliseconds. */
    static final long ROUNDING_MILLIS = 10;

    static final long LATE_MILLIS_MAX = 1_000;

    /** An eighth of the default heartbeat interval. */
    private static final long CORRECTION_MILLIS_MAX = 125;

    /** A response is prompt if its reading is at most this old when a command is stamped. */
    private static final long PROMPT_MILLIS = 400;

    /**
     * When an entry was stamped.
     *
     * @param realMillis when it was appended
     * @param sinceMillis when its request arrived, at the earliest. A request may wait for timers
     * @param excusedMillis the sum of all jumps of steady time so far that the limits allow
     * @param timely whether a majority with right clocks had responded promptly
     */
    record Stamped(
            EntryId id,
            long stampMillis,
            long steadyMillis,
            long realMillis,
            long sinceMillis,
            long excusedMillis,
            boolean timely) {}

    /**
     * @param gainedMicros how much more steady time than real time has passed, since the earlier
     *     entry for which that is the most
     */
    private record Link(Stamped stamped, long gainedMicros, TtlModel ttls) {}

    /** A replica's last acknowledgement that reached the leader of a node. */
    private record Heard(LeaderId by, long wallMillis, long realMillis) {}

    private final SimCluster world;
    private final Map<EntryId, Link> links = new HashMap<>();
    private final Map<SimNode, Map<ReplicaId, Heard>> heard = new HashMap<>();
    private final Map<SimNode, Long> deferredSinceMillis = new HashMap<>();
    private final Map<ReplicaId, Long> everAheadMillis = new TreeMap<>();
    private final Map<Term, ReadTime> lastQuery = new TreeMap<>();
    private final Map<String, Long> counts = new TreeMap<>();

    /** How far a majority of the wall clocks has ever been ahead of real time. */
    private long majorityAheadMillis;

    /** How much faster than real time the replicated clock may run, including its slewing. */
    private long driftPerMille = 1;

    /**
     * The jump of steady time that may follow a majority; 0 while all monotonic clocks were right.
     */
    private long correctionMillis;

    TimeLedger(SimCluster world) {
        this.world = world;
    }

    /** Called whenever a node reads its clocks. */
    void onRead(SimNode n) {
        everAheadMillis.merge(n.id, n.host.wallMillis - world.hosts().realMillis(), Math::max);
        for (SimNode each : world.nodes().values()) {
            driftPerMille = Math.max(driftPerMille, each.host.driftPerMille + 1L);
            if (each.host.driftPerMille != 0 || each.host.suspendedUntilMillis > 0) {
                correctionMillis = CORRECTION_MILLIS_MAX;
            }
        }
    }

    /** Called after each step of a leader. */
    void onLeader(SimNode n, LeaderState before, List<Message> messages) {
        onRead(n);
        if (!n.leader.phase().replicates()) return;
        Replication r = n.leader.replication().orElseThrow();
        for (Message m : messages) {
            if (m instanceof Response.Appended a && r.progress().containsKey(a.from().replica())) {
                long wallMillis = a.clock().map(ClockReading::wallMillis).orElse(0L);
                heard.computeIfAbsent(n, any -> new HashMap<>())
                        .put(
                                a.from().replica(),
                                new Heard(a.leader(), wallMillis, world.hosts().realMillis()));
            }
        }
        Replication older = before.replication().orElse(null);
        if (older == null || older.deferred().all().isEmpty()) {
            deferredSinceMillis.put(n, world.hosts().realMillis());
        }
        Index first = older == null ? r.fence() : older.log().lastId().index().next();
        if (first.isAfter(r.log().lastId().index())) return;
        if (older != null) allowFor(older);
        allowFor(r);
        for (Entry entry : r.log().range(first, r.log().lastId().index())) onAppended(n, entry);
    }

    /** Called for each read that a leader allows. */
    void onQuery(SimNode n, LeaderAction.AllowRead read) {
        Log log = n.leader.replication().map(Replication::log).orElse(null);
        if (log == null) return;
        if (read.at().isBefore(log.lastId().index()) && !read.at().isBefore(log.base().index())) {
            checkFollows(read.time(), log, read.at().next());
        }
        lastQuery.put(n.leader.term(), read.time());
    }

    private static void checkFollows(ReadTime read, Log log, Index entry) {
        long stamp = log.stampAt(entry);
        Ledger.check(
                read.timeMillis() <= stamp && read.steadyMillis() <= stamp - log.stepsMillis(entry),
                "a read is not later than a write that it does not see",
                "read, stamp:",
                read,
                stamp);
    }

    private void allowFor(Replication r) {
        long ahead = Quorum.of(r.membership().members()).reached(everAheadMillis).orElse(0L);
        majorityAheadMillis = Math.max(majorityAheadMillis, ahead);
    }

    private void onAppended(SimNode n, Entry entry) {
        Log log = n.leader.replication().orElseThrow().log();
        ReadTime read = lastQuery.get(entry.epoch());
        if (read != null) checkFollows(read, log, entry.index());
        Index previous = Index.of(entry.index().value() - 1);
        Link last = links.get(log.idAt(previous).orElseThrow());
        long real = world.hosts().realMillis();
        long since = deferredSinceMillis.get(n);
        long steady = entry.stampMillis() - log.stepsMillis(entry.index());
        long gained = last == null ? Long.MIN_VALUE : gainedMicros(last, steady);
        long excused = last == null ? 0 : last.stamped().excusedMillis();
        if (gained > 0
                && (log.format(previous) < Feature.OLDEST_FORMAT || isUnmeasured(n, entry))) {
            excused += gained / 1_000 + 1;
            gained = 0;
        }
        boolean command =
                entry.content() instanceof Content.Command
                        || entry.content() instanceof Content.Decided;
        boolean timely = command && since == real && hasRightMajority(n);
        Stamped stamped =
                new Stamped(entry.id(), entry.stampMillis(), steady, real, since, excused, timely);
        checkDate(stamped);
        TtlModel ttls = last == null ? TtlModel.NONE : last.ttls();
        if (command) ttls = ttls.after(stamped, driftPerMille, correctionMillis, this::count);
        Ledger.check(
                gained <= (ROUNDING_MILLIS + correctionMillis) * 1_000,
                "steady time is never fast",
                "microseconds gained up to an entry",
                gained,
                stamped);
        long waitedMicros = (real - since) * (1_000 + driftPerMille);
        links.put(entry.id(), new Link(stamped, Math.max(gained, -waitedMicros), ttls));
        if (entry.stepMillis() > 0) count("steps recorded");
    }

    private long gainedMicros(Link last, long steadyMillis) {
        long advance = steadyMillis - last.stamped().steadyMillis();
        long elapsed = world.hosts().realMillis() - last.stamped().realMillis();
        return last.gainedMicros() + advance * 1_000 - elapsed * (1_000 + driftPerMille);
    }

    /** Whether it is the no-op entry of a leader that only restarted voters have elected. */
    private boolean isUnmeasured(SimNode n, Entry entry) {
        if (!entry.index().equals(n.leader.replication().orElseThrow().fence())) return false;
        return n.leader.election().grants().values().stream()
                .flatMap(vote -> vote.clock().stream())
                .allMatch(clock -> clock.lastEntryAgeMillis().isEmpty());
    }

    private boolean hasRightMajority(SimNode n) {
        long earliest = world.hosts().realMillis() - PROMPT_MILLIS;
        Set<ReplicaId> right = new TreeSet<>();
        heard.getOrDefault(n, Map.of())
                .forEach(
                        (replica, last) -> {
                            boolean prompt =
                                    Math.min(last.wallMillis(), last.realMillis()) >= earliest;
                            if (prompt && last.by().equals(n.leader.id())) right.add(replica);
                        });
        if (n.host.wallMillis >= earliest) right.add(n.id);
        else right.remove(n.id);
        Quorum quorum = Quorum.of(n.leader.replication().orElseThrow().membership().members());
        return quorum.isMetBy(right);
    }

    private void checkDate(Stamped e) {
        long drift = (e.realMillis() - SimHosts.START_MILLIS) * driftPerMille / 1_000;
        long latest =
                e.realMillis() + majorityAheadMillis + drift + ROUNDING_MILLIS + correctionMillis;
        Ledger.check(
                e.stampMillis() <= latest,
                "a stamp is never early",
                "the latest right stamp",
                latest,
                e);
        if (!e.timely()) return;
        count("stamps compared with real time");
        Ledger.check(
                e.stampMillis() >= e.realMillis() - LATE_MILLIS_MAX,
                "a stamp is not late",
                "a majority with right clocks responds",
                e);
    }

    private void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    Map<String, Long> counts() {
        return counts;
    }
}
