package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.leader.History.Witnessed;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Weighs the digests that the replicas reported about one position. Voters whose states were copied
 * from one another before a quorum confirmed them count as one witness (ADR 0059).
 */
final class Witnesses {
    private final SafetyRules rules;
    private final LeaderStep step;
    private final Quorum quorum;
    private final SortedMap<ReplicaId, Witnessed> reports;

    private Witnesses(SafetyRules rules, LeaderStep step, SortedMap<ReplicaId, Witnessed> reports) {
        this.rules = rules;
        this.step = step;
        this.quorum = rules.quorum(step.members());
        this.reports = reports;
    }

    static Witnesses at(SafetyRules rules, LeaderStep step, Index index) {
        return new Witnesses(rules, step, step.replication().history().at(index));
    }

    /** Adds the snapshot of a recovering replica, whose reports the leader does not keep. */
    Witnesses with(ReplicaId holder, Snapshot snapshot) {
        SortedMap<ReplicaId, Witnessed> more = new TreeMap<>(reports);
        more.put(holder, new Witnessed(snapshot.fingerprint(), rules.witness(holder, snapshot)));
        return new Witnesses(rules, step, more);
    }

    /**
     * Whether a quorum has computed the snapshot's state independently, or all voters have it. The
     * state that a group was recovered from is right by the operator's choice.
     */
    boolean confirm(Snapshot snapshot) {
        if (isRecoverySource(snapshot)) return true;
        Set<ReplicaId> agreeing = new TreeSet<>();
        reports.forEach(
                (replica, report) -> {
                    if (report.fingerprint().equals(snapshot.fingerprint())) agreeing.add(replica);
                });
        if (agreeing.containsAll(quorum.all())) return true;
        agreeing.retainAll(independent().keySet());
        return quorum.isMetBy(agreeing);
    }

    /** No entries lead to a snapshot that follows a gap, so no replica computed it by itself. */
    private boolean isRecoverySource(Snapshot snapshot) {
        return snapshot.at().equals(step.replication().founding().origin())
                && snapshot.position().gaps().stream()
                        .anyMatch(gap -> gap.next().equals(snapshot.index()));
    }

    /**
     * Whether the snapshot's state may be taken for the group's.
     *
     * @param waits false if the group cannot afford to wait for further reports
     */
    boolean trust(Snapshot snapshot, boolean waits) {
        boolean contradicted = false;
        boolean awaited = false;
        for (Progress p : step.replication().progress().values()) {
            if (step.members().voter(p.replica()).isEmpty()) continue;
            Witnessed report = reports.get(p.replica());
            if (report != null && report.fingerprint().contradicts(snapshot.fingerprint())) {
                contradicted = true;
            } else if (!coversState(report, snapshot) && hasState(p)) awaited = true;
        }
        return rules.mayResynchronise(confirm(snapshot), contradicted, awaited && waits);
    }

    /**
     * Whether a recovering replica has the voters' state. Without a confirmation, a quorum of the
     * other voters must have reported on the position, and none may contradict the replica.
     */
    boolean accept(ReplicaId recovering, Snapshot snapshot) {
        Set<ReplicaId> heard = new TreeSet<>(reports.keySet());
        heard.removeIf(r -> r.equals(recovering) || !coversState(reports.get(r), snapshot));
        return confirm(snapshot) || (quorum.isMetBy(heard) && trust(snapshot, true));
    }

    /** The digest of another codec version cannot be compared, but waiting would not change it. */
    private static boolean coversState(Witnessed report, Snapshot snapshot) {
        return report != null
                && (report.fingerprint().state().isPresent() || !snapshot.state().isPresent());
    }

    /**
     * Whether the replica is, or may turn out to be, a voter that responds and can take a snapshot
     * of its own state. A replica that has never responded to this leader, or has left the cluster,
     * is assumed to be down.
     */
    private boolean hasState(Progress p) {
        if (!LeaderQuorum.isResponsive(step, p) || step.isGone(p.replica())) return false;
        if (p.standing().isEmpty()) {
            return step.now() - p.heardAtMillis() < step.settings().retransmitMillis();
        }
        return rules.acknowledgementCounts(p.standing().get(), step.members())
                && p.catchUp().isEmpty()
                && p.halted().isEmpty()
                && !LeaderLogLimit.isFullAndFailing(step, p);
    }

    /** The replicas that a quorum of independent witnesses contradicts. */
    List<ReplicaId> outvoted() {
        return reports.keySet().stream().filter(this::isOutvoted).toList();
    }

    boolean isOutvoted(ReplicaId replica) {
        SortedMap<ReplicaId, Fingerprint> heard = independent();
        heard.put(replica, reports.get(replica).fingerprint());
        return rules.diverged(heard, quorum).contains(replica);
    }

    /** The voters' digests, without those that only repeat a report about the same witness. */
    private SortedMap<ReplicaId, Fingerprint> independent() {
        SortedMap<ReplicaId, Fingerprint> kept = new TreeMap<>();
        for (ReplicaId voter : quorum.all()) {
            Witnessed report = reports.get(voter);
            if (report == null) continue;
            ReplicaId first =
                    kept.keySet().stream()
                            .filter(other -> repeats(report, reports.get(other)))
                            .findFirst()
                            .orElse(voter);
            // Of the two, the report with a digest of the state says more.
            if (!first.equals(voter) && kept.get(first).state().isPresent()) continue;
            kept.remove(first);
            kept.put(voter, report.fingerprint());
        }
        return kept;
    }

    private static boolean repeats(Witnessed a, Witnessed b) {
        return a.witness().equals(b.witness()) && !a.fingerprint().contradicts(b.fingerprint());
    }

    boolean differ() {
        for (Witnessed a : reports.values()) {
            for (Witnessed b : reports.values()) {
                if (a.fingerprint().contradicts(b.fingerprint())) return true;
            }
        }
        return false;
    }

    /** Each replica with its digests, for the log. */
    String describe() {
        StringBuilder text = new StringBuilder();
        reports.forEach(
                (replica, report) -> {
                    text.append(' ').append(replica).append(' ');
                    text.append(Describe.applied(report.fingerprint()));
                    if (!report.witness().equals(replica)) {
                        text.append(" (a copy of ").append(report.witness()).append(')');
                    }
                });
        return text.toString();
    }
}
