package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.MembershipMessage.ChangeMembers;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response.Appended;
import io.ringfence.protocol.internal.message.Response.Mismatch;
import io.ringfence.protocol.internal.message.Response.Refused;
import io.ringfence.protocol.internal.message.Response.SnapshotProgress;
import io.ringfence.protocol.internal.message.Response.StreamOpened;
import io.ringfence.protocol.internal.message.Response.StreamUnknown;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rules of log replication: opens streams, appends entries, and advances the commit index. */
final class LeaderReplication {
    private final SafetyRules rules;
    private final LeaderReads reads;
    private final LeaderSnapshots snapshots;
    private final LeaderHistory history;
    private final LeaderComparisons comparisons;
    private final LeaderQuorum quorum;
    private final LeaderMembers members;
    private final LeaderEntries entries;
    private final LeaderClock clock;
    private final LeaderStreams streams;
    private final LeaderReadiness readiness;

    LeaderReplication(
            SafetyRules rules,
            LeaderReads reads,
            LeaderSnapshots snapshots,
            LeaderReadiness readiness,
            LeaderMembers members,
            LeaderEntries entries) {
        this.rules = rules;
        this.reads = reads;
        this.snapshots = snapshots;
        this.history = new LeaderHistory(rules);
        this.comparisons = new LeaderComparisons(rules, history, entries);
        this.quorum = new LeaderQuorum(rules);
        this.members = members;
        this.entries = entries;
        this.clock = new LeaderClock(rules, entries);
        this.streams = new LeaderStreams(quorum, history);
        this.readiness = readiness;
    }

    /** Opens a stream to every replica and appends the first entry of the epoch (Raft §5.4.2). */
    void start(LeaderStep step, Founding group, Log adopted, Index commit, History history) {
        LeaderState s = step.state();
        SortedMap<ReplicaId, Progress> progress = new TreeMap<>();
        StreamId stream = StreamId.NONE;
        Members members = rules.members(adopted, group, commit);
        for (ReplicaId to : members.all()) {
            stream = stream.next();
            Program program = step.election().accepted().getOrDefault(to, Program.VOTER);
            progress.put(to, Progress.opening(to, stream, step.now()).running(program));
        }
        Index fence = adopted.lastId().index().next();
        Replication r =
                new Replication(
                        group,
                        adopted,
                        commit,
                        fence,
                        fence,
                        progress,
                        stream,
                        0,
                        history,
                        new ReplicatedClock(adopted.stampMillis(), step.now()),
                        ClockRates.NONE,
                        Membership.of(
                                members,
                                LeaderEntries.lastMembershipEntry(adopted, group),
                                step.now()),
                        readiness.initialState(),
                        DeferredRequests.NONE,
                        step.now());
        step.become(s.in(LeaderPhase.FENCING).with(r).with(Reads.NONE));
        step.become(step.election().adopted());
        step.publish(new ServingState.NotServing("fencing epoch " + s.term()), s.retryState());
        clock.start(step);
        for (Progress p : progress.values()) streams.open(step, p);
        readiness.start(step);
        entries.raiseVersion(step);
    }

    void onChangeMembers(LeaderStep step, ChangeMembers m) {
        members.onChange(step, m).ifPresent(next -> change(step, next));
    }

    private void change(LeaderStep step, Members next) {
        entries.append(step, new Content.MembersChanged(next));
        for (ReplicaId each : next.all()) {
            if (step.replication().progress().containsKey(each)) continue;
            streams.openFirst(step, each);
        }
        step.appended();
    }

    private void advanceMembers(LeaderStep step) {
        if (!step.state().phase().replicates()) return;
        members.next(step).ifPresent(next -> change(step, next));
        if (step.state().phase() == LeaderPhase.SERVING && members.isLeaving(step)) leave(step);
    }

    /** Transfers leadership once the removed local replica has applied all accepted requests. */
    private void leave(LeaderStep step) {
        Replication r = step.replication();
        if (!r.commitIndex().equals(r.log().lastId().index())) return;
        Round asked = reads.requestRound(step, r.membership().asked());
        step.become(step.replication().membership().asking(Optional.of(asked)));
        boolean applied = !r.progress().get(step.localReplica()).confirmed().isBefore(asked);
        if (applied) {
            boolean demoted = step.members().learners().containsKey(step.localReplica());
            String why = demoted ? "is a learner now" : "was removed";
            step.handOver("the replica on this node, " + step.localReplica() + ", " + why);
        }
    }

    /** Sends the entries appended in this step as one batch. */
    void onAppendedAll(LeaderStep step) {
        if (!step.state().phase().replicates()) return;
        if (snapshots.isMarkerDue(step)) entries.append(step, new Content.SnapshotMarker());
        for (Progress p : step.replication().progress().values()) LeaderAppends.fill(step, p);
    }

    void onStreamOpened(LeaderStep step, StreamOpened m) {
        Progress p = step.replication().progress().get(m.from().replica());
        if (p.open() && m.stream().equals(p.stream()) && !m.program().equals(p.program())) {
            // Two processes have responded to a repeated handshake, and either may be the later.
            streams.reopen(step, p, p.standing().orElseThrow());
            return;
        }
        if (p.open() || !m.stream().equals(p.stream())) {
            step.become(step.state().countLateResponse());
            return;
        }
        // The stream stays closed, and the handshake is retried until the replica is recovering.
        if (history.quarantineIfWritesLost(step, p, m.from(), m.last())) return;
        Log log = step.replication().log();
        Index held = rules.matchAtOpening(log, m.last());
        Index last = m.last().index().min(log.lastId().index());
        Progress opened = p.opened(m.from(), held, held.max(last).next(), step.now());
        step.become(step.replication().with(opened.running(m.program())));
        boolean another = p.standing().isPresent() && !isSameIncarnation(p, m.from());
        history.onOpened(step, m.from().replica(), another || !m.from().isVoter());
        snapshots.onOpened(step, m.from().replica(), m.last().index());
        advanceCommit(step);
        if (!step.state().phase().replicates()) return;
        entries.raiseVersion(step);
        replicateTo(step, m.from().replica());
        // Even with nothing to send, the replica's log may end in conflicting entries.
        Progress current = step.replication().progress().get(m.from().replica());
        if (current.inFlight().isEmpty()) LeaderAppends.heartbeat(step, current);
    }

    /** The replica has restarted, or is another incarnation, so it needs a new stream. */
    void onStreamUnknown(LeaderStep step, StreamUnknown m) {
        Progress p = step.replication().progress().get(m.from().replica());
        if (p.open() && m.stream().equals(p.stream())) streams.reopen(step, p, m.from());
    }

    void onAppended(LeaderStep step, Appended m) {
        Optional<Progress> sender = progressOf(step, m.from(), m.stream());
        if (sender.isEmpty()) return;
        boolean sound = quorum.isSound(step, m.from().replica());
        Progress acknowledged =
                sender.get()
                        .acknowledged(m.from(), m.match(), m.round(), step.now())
                        .measured(m.heap(), step.now())
                        .with(rules.heedsPace(m.report().room()));
        step.become(step.replication().with(acknowledged.halted(m.report().halted())));
        if (m.match().isAfter(sender.get().match())) LeaderStall.onCatchingUp(step);
        snapshots.onAcknowledged(step, m.from().replica());
        advanceCommit(step);
        readiness.serveIfReady(step);
        readiness.onHalted(step);
        if (!step.state().phase().replicates()) return;
        reads.confirm(step);
        Report report = m.report().shapedBy(step.replication().log());
        boolean changed = history.onReport(step, m.from(), report);
        if (!step.state().phase().replicates()) return;
        if (changed) snapshots.onHeld(step);
        if (m.from().isVoter()) {
            report.snapshot().ifPresent(s -> snapshots.onReported(step, m.from().replica(), s));
        }
        comparisons.onReport(step, m.from().replica(), report);
        if (!sound && quorum.isSound(step, m.from().replica())) openToRecovering(step);
        replicateTo(step, m.from().replica());
        LeaderAppends.fillDistant(step);
        advanceMembers(step);
    }

    /** Retries the handshake at once for recovering replicas that may now drop their logs. */
    private void openToRecovering(LeaderStep step) {
        for (Progress p : step.replication().progress().values()) {
            if (!p.open() && quorum.rebuilds(step, p).isPresent()) streams.openAgain(step, p);
        }
    }

    /** A recovering replica rejects the stream until it may drop its log. */
    void onRefused(LeaderStep step, Refused m) {
        Progress p = step.replication().progress().get(m.from().replica());
        Progress recovering = p.asRecovering(m.from());
        if (p.open() || recovering.standing().equals(p.standing())) return;
        step.become(step.replication().with(recovering));
        if (quorum.rebuilds(step, recovering).isPresent()) streams.openAgain(step, recovering);
    }

    void onMismatch(LeaderStep step, Mismatch m) {
        Optional<Progress> sender = progressOf(step, m.from(), m.stream());
        if (sender.isEmpty()) return;
        Index end = step.replication().log().lastId().index().next();
        Progress rewound = sender.get().rewound(m.from(), m.hint().min(end), m.round(), step.now());
        step.become(step.replication().with(rewound));
        Index base = step.replication().log().base().index();
        // A delayed response may arrive after the replica has already matched the compacted part.
        if (!m.hint().isAfter(base) && rewound.match().isBefore(base)) {
            snapshots.fallBehind(step, m.from().replica());
        }
        reads.confirm(step);
        replicateTo(step, m.from().replica());
    }

    /** Called when nodes have joined or left the cluster. */
    void onPresent(LeaderStep step) {
        if (step.state().phase().replicates()) snapshots.offerWaiting(step);
    }

    void onSnapshotProgress(LeaderStep step, SnapshotProgress m) {
        Optional<Progress> sender = progressOf(step, m.from(), m.stream());
        sender.ifPresent(p -> snapshots.onProgress(step, p, m));
    }

    /** The progress of the response's sender. Empty for an older stream or incarnation. */
    private Optional<Progress> progressOf(LeaderStep step, Standing from, StreamId stream) {
        Progress p = step.replication().progress().get(from.replica());
        if (!p.open() || !stream.equals(p.stream())) {
            step.become(step.state().countLateResponse());
            return Optional.empty();
        }
        // A delayed duplicate of the handshake may open the same stream to the next incarnation of
        // a wiped or damaged replica. The old match index is then invalid, so open a new stream.
        if (isSameIncarnation(p, from)) return Optional.of(p);
        streams.reopen(step, p, from);
        return Optional.empty();
    }

    private static boolean isSameIncarnation(Progress p, Standing from) {
        return p.standing().map(Standing::incarnation).equals(Optional.of(from.incarnation()));
    }

    private void replicateTo(LeaderStep step, ReplicaId replica) {
        readmit(step, replica);
        LeaderAppends.fill(step, step.replication().progress().get(replica));
    }

    /**
     * Appends an entry that readmits a recovering voter, once that replica has all committed
     * entries and has computed the same state as the voters. The replica counts only after it
     * confirms that this entry is committed, so a majority without it has committed the entry.
     */
    private void readmit(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        Progress p = r.progress().get(replica);
        Standing standing = p.standing().orElse(null);
        boolean serving = step.state().phase() == LeaderPhase.SERVING;
        if (!serving || standing == null || !standing.isRecovering()) return;
        if (step.members().voter(replica).isEmpty()) {
            // Its log and its vote are not needed, so it joins instead of being readmitted.
            if (p.open() && LeaderStreams.joins(step, replica).isPresent()) {
                streams.reopen(step, p, standing);
            }
            return;
        }
        boolean restored = r.history().restored().contains(replica);
        if (!restored || p.match().isBefore(r.commitIndex())) return;
        Content.Readmitted entry = new Content.Readmitted(replica, standing.incarnation());
        boolean named =
                r.log()
                        .memberHistory()
                        .readmissionOf(replica, r.founding())
                        .map(Readmission::incarnation)
                        .equals(Optional.of(standing.incarnation()));
        if (named || !comparisons.allowsReadmission(step, p)) return;
        entries.append(step, entry);
        for (Progress each : step.replication().progress().values()) LeaderAppends.fill(step, each);
    }

    /** Commit: the highest index on a quorum of voters, if its epoch is ours (Raft §5.4.2). */
    private void advanceCommit(LeaderStep step) {
        Replication r = step.replication();
        SortedMap<ReplicaId, Index> acknowledged = new TreeMap<>();
        for (Progress p : r.progress().values()) {
            if (quorum.counts(r, p)) acknowledged.put(p.replica(), p.match());
        }
        Map<ReplicaId, Index> counted = rules.counted(acknowledged, r.log(), step.localReplica());
        Index index = rules.quorum(step.members()).reached(counted).orElse(Index.ZERO);
        if (!index.isAfter(r.commitIndex())) return;
        Term epoch = r.log().entry(index).epoch();
        if (!rules.commitsByCounting(epoch, step.state().term())) return;
        commit(step, index);
    }

    private void commit(LeaderStep step, Index index) {
        Index named = step.replication().membership().changedBy().index();
        boolean confirmed = named.isAfter(step.replication().commitIndex());
        step.become(step.replication().committed(index, step.now()));
        if (confirmed) entries.refreshMembership(step);
        readiness.serveIfReady(step);
        if (!step.state().phase().replicates()) return;
        // The local replica answers the clients, so it learns the commit index at once. The others
        // learn it with the next append.
        Progress localReplica = step.replication().progress().get(step.localReplica());
        if (localReplica.open()) LeaderAppends.sendCommitIndex(step, localReplica);
    }

    /** Reopens the stream to the local replica, which has failed and lost it. */
    void reopenLocalStream(LeaderStep step) {
        Progress localReplica = step.replication().progress().get(step.localReplica());
        if (localReplica.open()) {
            streams.reopen(step, localReplica, localReplica.standing().orElseThrow());
        } else streams.openAgain(step, localReplica);
    }

    void onTick(LeaderStep step) {
        Optional<String> lost = quorum.lost(step);
        if (lost.isPresent()) {
            LocalReplicaFailure.stepDown(step, lost.get());
            return;
        }
        Optional<String> stalled = LeaderStall.reason(step, rules);
        if (stalled.isPresent()) {
            step.act(new LeaderAction.Report(stalled.get()));
            LocalReplicaFailure.stepDownStalled(step, stalled.get());
            return;
        }
        Optional<String> stuck = LeaderLogLimit.reasonToHandOver(step, rules);
        if (stuck.isPresent()) {
            step.handOver(stuck.get());
            return;
        }
        snapshots.makeRoom(step);
        for (Progress p : step.replication().progress().values()) {
            checkTimeouts(step, p);
            snapshots.onTick(step, p.replica());
            comparisons.onTick(step, p.replica());
        }
        LeaderMembers.forgetRemoved(step);
        entries.raiseVersion(step);
        readiness.serveIfReady(step);
        advanceMembers(step);
    }

    private void checkTimeouts(LeaderStep step, Progress p) {
        LeaderSettings settings = step.settings();
        long now = step.now();
        boolean unanswered = now - p.askedAtMillis() >= settings.retransmitMillis();
        boolean silent = now - p.heardAtMillis() >= settings.checkQuorumMillis();
        if (!p.open()) {
            // Reuse the stream id, so that a slow response is still valid when it arrives.
            if (unanswered) streams.openAgain(step, p);
        } else if (silent && unanswered) {
            // Fall back to the handshake, so that the replica gets one small message at a time.
            streams.reopen(step, p, p.standing().orElseThrow());
        } else if (unanswered && !p.inFlight().isEmpty()) {
            step.become(step.replication().with(p.lost(now)));
            LeaderAppends.fill(step, step.replication().progress().get(p.replica()));
        } else if (now - p.sentAtMillis() >= settings.heartbeatMillis()
                || LeaderLogLimit.isPollDue(step, p)) {
            LeaderAppends.heartbeat(step, p);
        } else if (p.lacks(step.replication().commitIndex())
                && !LeaderCommands.holdsRequests(step.state())) {
            // Otherwise the append of the requests that are held carries it.
            LeaderAppends.sendCommitIndex(step, p);
        }
    }
}
