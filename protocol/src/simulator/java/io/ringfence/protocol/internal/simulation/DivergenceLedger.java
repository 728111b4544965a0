package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Progress;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.leader.SnapshotCatchUp;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Standing;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The part of a {@link Ledger} that checks what becomes of wrong states. It knows from the model
 * which states are right. No two replicas compute the same wrong state, unless one has a copy.
 */
final class DivergenceLedger {
    private static final int STALLED_INTERVALS = 2;

    private record Life(ReplicaId replica, Incarnation incarnation) {
        static Life of(Standing standing) {
            return new Life(standing.replica(), standing.incarnation());
        }
    }

    private final HistoryModel model;

    /** The incarnations that have had a wrong state at any time. */
    private final Set<Life> wrong = new HashSet<>();

    /** The incarnations that have taken a snapshot of the right state. */
    private final Set<Life> proven = new HashSet<>();

    /** The incarnations that began with a quarantine for a snapshot that differed. */
    private final Set<Life> outvoted = new HashSet<>();

    /** The snapshots of altered states, which replicas may copy. */
    private final Set<Snapshot> altered = new HashSet<>();

    private boolean outnumbered;
    private long copies;
    private long staysOut;

    DivergenceLedger(HistoryModel model) {
        this.model = model;
    }

    /** Whether a wrong state was ever the only one among the voters, and so became the group's. */
    boolean isOutnumbered() {
        return outnumbered;
    }

    private boolean isWrong(Snapshot snapshot) {
        return altered.contains(snapshot.withCopyOf(Optional.empty()));
    }

    /** Whether the replica has a wrong state, or may get one from its disk or its program. */
    boolean isTainted(SimNode n) {
        return n.faultyApply || n.altered || wrong.contains(Life.of(n.state.standing()));
    }

    /** Whether the replica's state, or the snapshot that it would restart from, is wrong. */
    boolean hasWrongState(SimNode n) {
        return n.altered || n.state.snapshot().filter(this::isWrong).isPresent();
    }

    /** Whether the replica lost its vote because it differed, and is not readmitted yet. */
    boolean isOutvoted(SimNode n) {
        return n.state.standing().isRecovering() && outvoted.contains(Life.of(n.state.standing()));
    }

    /** Called when a replica's state has been altered. */
    void onAltered(SimNode n) {
        boolean rebuilds = n.state.recovery().started();
        if (rebuilds || n.state.standing().isVoter()) wrong.add(Life.of(n.state.standing()));
    }

    /** Called when a replica starts to write a snapshot of its state. */
    void onTaken(SimNode n, Snapshot snapshot) {
        if (!n.altered || model.digest(snapshot.index()) == n.digest) return;
        altered.add(snapshot);
        onAltered(n);
    }

    /** Called after a replica has written an event. */
    void onEvent(SimNode n, ReplicaState before, Event event) {
        Life life = Life.of(n.state.standing());
        if (event instanceof Event.SnapshotTaken e && !isWrong(e.snapshot())) proven.add(life);
        if (event instanceof Event.SnapshotInstalled e && isWrong(e.snapshot())) {
            wrong.add(life);
            n.damaged = true;
            copies++;
        }
        if (event instanceof Event.Quarantined e && e.reason().contains(" differs at ")) {
            onOutvoted(n, before);
        }
        if (event instanceof Event.EntriesAppended e && e.previous().equals(EntryId.ZERO)) {
            Ledger.check(
                    !outvoted.contains(life),
                    "a replica that differed is rebuilt from a snapshot",
                    n + " replays the log from its start");
        }
    }

    private void onOutvoted(SimNode n, ReplicaState before) {
        n.damaged |= outnumbered;
        Ledger.check(
                outnumbered || n.altered || wrong.contains(Life.of(before.standing())),
                "a minority's wrong state never quarantines the right one",
                n + " is quarantined");
        // The volatile state does not include this verdict yet.
        int earlier = n.volatileState.verdicts();
        Ledger.check(
                earlier < 2, "a replica that differs again stays out", n + " is rebuilt again");
        if (earlier == 1) staysOut++;
        if (before.snapshot().filter(this::isWrong).isPresent()) {
            outvoted.add(Life.of(n.state.standing()));
        }
    }

    /** Called after each step of a leader that replicates. */
    void onLeader(LeaderState before, LeaderState after) {
        if (wrong.isEmpty() || !before.phase().replicates()) return;
        Replication was = before.replication().orElseThrow();
        Replication r = after.replication().orElseThrow();
        Members members = r.membership().members();
        Set<ReplicaId> wrongVoters = new TreeSet<>();
        members.voters()
                .forEach(
                        (voter, incarnation) -> {
                            if (wrong.contains(new Life(voter, incarnation))) {
                                wrongVoters.add(voter);
                            }
                        });
        outnumbered |= wrongVoters.containsAll(members.voters().keySet());
        if (outnumbered) return;
        for (Progress p : r.progress().values()) {
            Optional<Snapshot> earlier =
                    Optional.ofNullable(was.progress().get(p.replica())).flatMap(this::offered);
            if (offered(p).filter(this::isWrong).isPresent() && !offered(p).equals(earlier)) {
                checkOffer(after, p);
            }
        }
        if (Quorum.of(members).isMetBy(wrongVoters)) return;
        for (Entry entry :
                r.log().range(was.log().lastId().index().next(), r.log().lastId().index())) {
            if (entry.content() instanceof Content.Readmitted c) checkReadmission(c);
        }
    }

    private Optional<Snapshot> offered(Progress p) {
        return p.catchUp().flatMap(SnapshotCatchUp::offer).map(SnapshotCatchUp.Offer::snapshot);
    }

    /** Only a group that has long committed nothing without the receiver may take the risk. */
    private void checkOffer(LeaderState s, Progress to) {
        Replication r = s.replication().orElseThrow();
        long now = s.clock().nowMillis();
        long intervalMillis = s.seat().settings().checkQuorumMillis();
        boolean stalled =
                r.commitIndex().isBefore(r.log().lastId().index())
                        && now - r.progressAtMillis() >= STALLED_INTERVALS * intervalMillis;
        if (stalled && isVoter(r, to)) return;
        for (Progress p : r.progress().values()) {
            boolean present = s.present().isEmpty() || s.present().contains(p.replica());
            boolean responds = present && now - p.heardAtMillis() < intervalMillis;
            if (!responds || !isVoter(r, p) || p.catchUp().isPresent()) continue;
            // A voter whose snapshots fail until its log is full is no witness.
            long freeBytes = p.room().freeBytes(r.log().totalBytes(r.log().lastId().index()));
            if (p.room().limit().failing() && freeBytes <= p.room().limit().reserveBytes()) {
                continue;
            }
            Ledger.check(
                    wrong.contains(Life.of(p.standing().orElseThrow())),
                    "a minority's wrong state is not offered while a right voter responds",
                    to.replica() + " is offered one, although " + p.replica() + " responds");
        }
    }

    private static boolean isVoter(Replication r, Progress p) {
        return p.standing()
                .filter(Standing::isVoter)
                .map(Standing::incarnation)
                .filter(
                        life ->
                                r.membership()
                                        .members()
                                        .voter(p.replica())
                                        .equals(Optional.of(life)))
                .isPresent();
    }

    private void checkReadmission(Content.Readmitted c) {
        Life life = new Life(c.replica(), c.incarnation());
        Ledger.check(
                !wrong.contains(life) || proven.contains(life),
                "a readmitted replica has computed the majority's state",
                c.replica() + " is readmitted with another state");
    }

    /** The numbers of wrong states that were copied, and of replicas that stayed out. */
    long[] counts() {
        return new long[] {copies, staysOut};
    }
}
