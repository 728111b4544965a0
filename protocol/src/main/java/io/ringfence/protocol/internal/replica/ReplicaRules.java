package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Local.Start;
import io.ringfence.protocol.internal.message.Local.Tick;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Message.Append;
import io.ringfence.protocol.internal.message.Message.FetchLog;
import io.ringfence.protocol.internal.message.Message.Found;
import io.ringfence.protocol.internal.message.Message.FromLeader;
import io.ringfence.protocol.internal.message.Message.HoldVote;
import io.ringfence.protocol.internal.message.Message.InstallSnapshot;
import io.ringfence.protocol.internal.message.Message.OpenStream;
import io.ringfence.protocol.internal.message.Message.Probe;
import io.ringfence.protocol.internal.message.Message.Quarantine;
import io.ringfence.protocol.internal.message.Message.RequestVote;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules of a replica, as a function of its state and a message. They read no clock, random
 * number, socket or actor.
 */
public final class ReplicaRules {
    private final SafetyRules rules;
    private final Roster roster;
    private final long electionTimeoutMillis;
    private final ReplicaAppend append;
    private final ReplicaHandshake handshake;
    private final ReplicaSnapshots snapshots;
    private final ReplicaInstall install;
    private final ReplicaRestore restore;
    private final ReplicaLease lease;
    private final Program program;

    public ReplicaRules(
            SafetyRules rules, Roster roster, Follower.Times times, SnapshotSettings settings) {
        this(rules, roster, times, settings, Program.OLDEST);
    }

    public ReplicaRules(
            SafetyRules rules,
            Roster roster,
            Follower.Times times,
            SnapshotSettings settings,
            Program program) {
        this.rules = rules;
        this.roster = roster;
        this.electionTimeoutMillis = times.electionTimeoutMillis();
        this.snapshots = new ReplicaSnapshots(rules, settings);
        this.restore = new ReplicaRestore(snapshots);
        ReplicaDiskCheck diskCheck = new ReplicaDiskCheck(rules, restore);
        this.install = new ReplicaInstall(rules, settings, snapshots, diskCheck);
        this.append = new ReplicaAppend(rules, snapshots);
        this.handshake = new ReplicaHandshake(rules, snapshots, program);
        this.program = program;
        this.lease = new ReplicaLease(rules, times.leaseMillis());
    }

    public static ReplicaRules of(Roster roster, Follower.Times times, SnapshotSettings settings) {
        return new ReplicaRules(SafetyRules.ALL, roster, times, settings);
    }

    /** For a process that reports its role, state machine version and data format to the leader. */
    public static ReplicaRules of(
            Roster roster, Follower.Times times, SnapshotSettings settings, Program program) {
        return new ReplicaRules(SafetyRules.ALL, roster, times, settings, program);
    }

    /** Without lease reads. */
    public static ReplicaRules of(
            Roster roster, long electionTimeoutMillis, SnapshotSettings settings) {
        return of(roster, new Follower.Times(electionTimeoutMillis, 0), settings);
    }

    /** Without snapshots. */
    public static ReplicaRules of(Roster roster, long electionTimeoutMillis) {
        return of(roster, electionTimeoutMillis, SnapshotSettings.OFF);
    }

    /** Advances the volatile state's clock, for a message that arrives long after the last tick. */
    public VolatileState at(VolatileState volatileState, long nowMillis) {
        return lease.onTick(volatileState.at(nowMillis));
    }

    /** Whether no timeout is pending, so that the time matters only when a message arrives. */
    public boolean isIdle(VolatileState volatileState) {
        return volatileState.transfer().isEmpty()
                && volatileState.snapshotPins().isEmpty()
                && !lease.isEnabled();
    }

    /** Decides on one message: the events to write, and the actions after that. */
    public ReplicaDecision on(ReplicaState state, VolatileState volatileState, Message message) {
        ReplicaDecision decision = decide(state, volatileState, message);
        Index commit = state.commitIndex().max(volatileState.commitIndex());
        for (Event event : decision.events()) {
            Optional<Discarded> gone = Discarded.by(event, state, commit);
            // At most one event of a decision changes the log.
            if (gone.isPresent()) return decision.reporting(gone.get());
        }
        return decision;
    }

    /**
     * Decides on several messages in order, as if the events of each were durable before the next.
     * A single write then covers all of them.
     */
    public ReplicaDecision on(
            ReplicaState state, VolatileState volatileState, List<Message> messages) {
        if (messages.size() == 1) return on(state, volatileState, messages.get(0));
        List<Event> events = new ArrayList<>();
        List<Action> actions = new ArrayList<>();
        ReplicaState folded = state;
        VolatileState known = volatileState;
        for (Message message : messages) {
            ReplicaDecision decision = on(folded, known, message);
            folded = fold(folded, decision.events());
            for (Action action : decision.actions()) {
                if (action instanceof Action.Keep keep) known = keep.volatileState();
            }
            events.addAll(decision.events());
            actions.addAll(decision.actions());
        }
        return new ReplicaDecision(events, actions);
    }

    /**
     * The entries that can be applied at once, given the appends that arrived during a write. The
     * appends themselves are handled after the write.
     *
     * @param written the state with all events that are being written
     * @param volatileState from when that write began
     * @param waiting the appends, in order
     */
    public Optional<Committed> committedEarly(
            ReplicaState written, VolatileState volatileState, List<Append> waiting) {
        if (waiting.isEmpty()) return Optional.empty();
        Append newest = waiting.get(waiting.size() - 1);
        if (!newest.commitIndex().isAfter(volatileState.commitIndex())) return Optional.empty();
        boolean behind = newest.commitIndex().isAfter(written.log().lastId().index());
        ReplicaState ahead = written;
        if (behind && !ReplicaAppend.isBacklog(waiting)) {
            ahead = fold(written, on(written, volatileState, List.copyOf(waiting)).events());
        }
        return append.committedEarly(ahead, volatileState, newest);
    }

    /**
     * Takes a snapshot between the common positions if the log is near its limit: after a snapshot
     * that failed, or because this replica's limit is lower than its leader's. Call it now and
     * then, while the state machine runs and no snapshot is in progress.
     *
     * @param applied the last entry that the state machine has applied
     * @param urgent whether the node needs the memory even of a log that is not near its limit
     */
    public List<Action> relieve(
            ReplicaState state, VolatileState volatileState, Index applied, boolean urgent) {
        return snapshots.relieving(state, volatileState, applied, urgent);
    }

    private ReplicaDecision decide(
            ReplicaState state, VolatileState volatileState, Message message) {
        if (message instanceof Start m) return onStart(state, m);
        if (message instanceof Tick m) {
            return onTick(state, lease.onTick(volatileState.at(m.nowMillis())));
        }
        if (message instanceof Probe m) return onProbe(state, volatileState, m);
        if (message instanceof FromLeader m) return onLeader(state, volatileState, m);
        if (message instanceof SnapshotChunkMessage m) return onChunk(state, volatileState, m);
        if (message instanceof Local m) return onLocal(state, volatileState, m);
        if (message instanceof MachineMessage.Halted m) return onHalted(volatileState, m);
        if (message instanceof MembershipMessage.LeaderNodeLost m) {
            return onLeaderNodeLost(volatileState, m);
        }
        throw new AssertionError("no rule of a replica for " + message);
    }

    private ReplicaDecision onChunk(
            ReplicaState s, VolatileState volatileState, SnapshotChunkMessage message) {
        if (message instanceof SnapshotChunkMessage.FetchChunk m) {
            return snapshots.onFetchChunk(s, volatileState, m);
        }
        if (message instanceof SnapshotChunkMessage.ChunkFetched m) {
            return install.onFetched(s, volatileState, m);
        }
        if (message instanceof SnapshotChunkMessage.ChunkRefused m) {
            return install.onRefused(s, volatileState, m);
        }
        throw new AssertionError("no rule of a replica for " + message);
    }

    private ReplicaDecision onLocal(ReplicaState s, VolatileState volatileState, Local message) {
        if (message instanceof Local.Recovered) return restore.onRecovered(s, volatileState);
        if (message instanceof Local.FoundAnew m) return GroupRecovery.on(s, m);
        if (message instanceof Local.RestoreBackup m) return GroupRecovery.on(s, m);
        if (message instanceof Local.FingerprintTaken m) {
            return restore.onFingerprint(s, volatileState, m);
        }
        if (message instanceof Local.SnapshotWritten m) {
            return snapshots.onWritten(s, volatileState, m);
        }
        if (message instanceof Local.ChunksFound m) {
            return install.onChunksFound(s, volatileState, m);
        }
        if (message instanceof Local.ChunkStored m) return install.onStored(s, volatileState, m);
        if (message instanceof Local.SnapshotChecked m) {
            return install.onChecked(s, volatileState, m);
        }
        if (message instanceof Local.SnapshotLost m) return restore.onLost(s, volatileState, m);
        throw new AssertionError("no rule of a replica for " + message);
    }

    private static ReplicaDecision onHalted(VolatileState volatileState, MachineMessage.Halted m) {
        return ReplicaDecision.act(
                new Action.Keep(volatileState.halted(m.reason())), new Action.Report(m.reason()));
    }

    private ReplicaDecision onTick(ReplicaState s, VolatileState volatileState) {
        List<Action> actions = new ArrayList<>(snapshots.onTick(s, volatileState));
        Action.Keep kept = (Action.Keep) actions.get(0);
        actions.addAll(install.onTick(s, kept.volatileState()));
        return new ReplicaDecision(List.of(), actions);
    }

    /** Every message from a leader passes the term check here. */
    private ReplicaDecision onLeader(ReplicaState s, VolatileState volatileState, FromLeader m) {
        TermFence.Verdict verdict = rules.classify(s, m.boundary(), m.term());
        if (verdict instanceof TermFence.Fenced fenced) return fence(s, m, fenced);
        if (m instanceof RequestVote vote) return onRequestVote(s, volatileState, vote);
        // The replica records a newer term and a vote for its leader in the same write. It does so
        // even if it rejects the message, because the term alone fences older leaders.
        List<Event> adopted = rules.adopt(s, m.term(), m.leader());
        return admitted(fold(s, adopted), volatileState, m).after(adopted);
    }

    private ReplicaDecision admitted(ReplicaState s, VolatileState volatileState, FromLeader m) {
        if (m instanceof Append append) return this.append.on(s, volatileState, append);
        if (m instanceof OpenStream open) return handshake.on(s, volatileState, open);
        if (m instanceof InstallSnapshot offer) return install.onOffer(s, volatileState, offer);
        if (m instanceof Quarantine verdict) return onQuarantine(s, volatileState, verdict);
        if (m instanceof HoldVote hold) return lease.on(s, volatileState, hold);
        if (m instanceof FetchLog fetch) return ReplicaFetch.on(s, fetch);
        if (m instanceof Found found) return onFound(s, found);
        throw new AssertionError("no rule of a replica for " + m);
    }

    private static ReplicaDecision fence(ReplicaState s, FromLeader m, TermFence.Fenced fenced) {
        return reply(
                new Response.Fenced(
                        s.standing(), s.term(), m.leader(), fenced.boundary(), fenced.stale()));
    }

    private ReplicaDecision onStart(ReplicaState s, Start m) {
        // Only a replica with an empty journal gets a new incarnation.
        if (s.incarnation().isPresent()) return ReplicaDecision.NOTHING;
        return new ReplicaDecision(
                List.of(new Event.Started(Incarnation.first(m.nonce()))), List.of());
    }

    /** A pre-vote never writes and never changes a term. */
    private ReplicaDecision onProbe(ReplicaState s, VolatileState volatileState, Probe m) {
        Optional<String> incompatible = incompatibility(s, m.roster());
        Optional<String> obstacle = incompatible.or(() -> GroupRecovery.whyNotReady(s));
        if (obstacle.isPresent()) return reject(s, m.asker(), Boundary.VOTE, obstacle.get());
        return reply(
                new Response.ProbeAnswer(
                        s.standing(),
                        s.term(),
                        m.asker(),
                        m.nonce(),
                        s.log().lastId(),
                        liveLeader(s, volatileState)
                                .or(() -> lease.holder(s, volatileState, m.asker())),
                        s.founding(),
                        members(s, volatileState)));
    }

    /**
     * Stops waiting for a leader whose node was removed. This is only a hint: if it is wrong, a
     * live leader is disturbed until its next message arrives. Only votes decide leadership.
     */
    private ReplicaDecision onLeaderNodeLost(
            VolatileState volatileState, MembershipMessage.LeaderNodeLost m) {
        boolean ours =
                volatileState
                        .leader()
                        .filter(l -> l.replica().equals(m.localReplica()))
                        .isPresent();
        if (!ours) return ReplicaDecision.NOTHING;
        return ReplicaDecision.act(new Action.Keep(volatileState.backdated(electionTimeoutMillis)));
    }

    /** The leader of the current term, if a message from it arrived within the election timeout. */
    public Optional<LeaderId> liveLeader(ReplicaState s, VolatileState volatileState) {
        boolean recent =
                volatileState.nowMillis() - volatileState.heardAtMillis() < electionTimeoutMillis;
        return recent && volatileState.term().equals(s.term())
                ? volatileState.leader()
                : Optional.empty();
    }

    /** A replica votes at most once per term, and persists that before responding (Raft §5.2). */
    private ReplicaDecision onRequestVote(
            ReplicaState s, VolatileState volatileState, RequestVote m) {
        boolean newer = m.term().isAfter(s.term());
        boolean again = !newer && s.vote().equals(Optional.of(m.leader()));
        Optional<LeaderId> holder =
                again ? Optional.empty() : lease.holder(s, volatileState, m.leader());
        // Not even the term changes, so the leader with the lease is not disturbed.
        if (holder.isPresent()) {
            String held = "the vote is held until the lease of another leader is over";
            return reject(s, m.leader(), Boundary.VOTE, held);
        }
        List<Event> advance = newer ? List.of(new Event.TermAdvanced(m.term())) : List.<Event>of();
        ReplicaState advanced = fold(s, advance);
        Optional<String> incompatible = incompatibility(s, m.roster());
        Optional<String> obstacle = incompatible.or(() -> GroupRecovery.whyNotReady(s));
        if (obstacle.isPresent()) {
            return reject(advanced, m.leader(), Boundary.VOTE, obstacle.get()).after(advance);
        }
        if (!rules.mayGrant(s)) {
            String recovering = "a recovering replica grants nothing until it is readmitted";
            return reject(advanced, m.leader(), Boundary.VOTE, recovering).after(advance);
        }
        if (!newer && !rules.voteIsFree(s, m.leader())) {
            LeaderId taken = s.vote().orElseThrow();
            return reply(new Response.VoteTaken(s.standing(), s.term(), m.leader(), taken));
        }
        if (again && !rules.mayRepeatVote(s)) {
            return reply(
                    new Response.VoteTaken(s.standing(), s.term(), m.leader(), LeaderId.SPENT));
        }
        return grant(s, volatileState, m)
                .after(again ? List.of() : rules.recordVote(m.term(), m.leader()));
    }

    private ReplicaDecision grant(ReplicaState s, VolatileState volatileState, RequestVote m) {
        return reply(
                new Response.Granted(
                        s.standing(),
                        m.term(),
                        m.leader(),
                        s.log().lastId(),
                        s.snapshot(),
                        s.commitIndex(),
                        s.founding(),
                        members(s, volatileState),
                        Optional.empty()));
    }

    /** Empty unless the membership has changed, or this replica has joined. */
    private Optional<Members> members(ReplicaState s, VolatileState volatileState) {
        Index commit = s.commitIndex().max(volatileState.commitIndex());
        boolean joined = !s.since().equals(EntryId.ZERO);
        return s.founding()
                .filter(f -> joined || s.log().memberHistory().namedMembers(f).isPresent())
                .map(f -> rules.members(s.log(), f, commit));
    }

    /**
     * Why the candidate's configuration is incompatible, if it is. Replicas that bootstrap a group
     * must have the same roster. Later the log defines the voters, and only the group's name is
     * compared.
     */
    private Optional<String> incompatibility(ReplicaState s, Roster candidateRoster) {
        boolean founds =
                s.founding().isEmpty() && !roster.isJoining() && !candidateRoster.isJoining();
        boolean sameName = candidateRoster.group().equals(roster.group());
        if (candidateRoster.equals(roster) || (sameName && !founds)) {
            return Optional.empty();
        }
        return Optional.of(
                "the configured groups differ: "
                        + s.replica()
                        + " has "
                        + roster
                        + ", the candidate "
                        + candidateRoster);
    }

    /** A bootstrap is provisional while the log is empty; a newer one supersedes it. */
    private ReplicaDecision onFound(ReplicaState s, Found m) {
        if (!rules.acceptsFounding(s, m)) {
            String reason =
                    "a bootstrap is accepted only in the term of its vote, by the incarnation it"
                            + " names, on an empty log or its origin";
            return reject(s, m.leader(), Boundary.FOUNDING, reason);
        }
        boolean known = s.founding().equals(Optional.of(m.founding()));
        List<Event> events =
                known ? List.of() : List.<Event>of(new Event.GroupFounded(m.founding()));
        ReplicaState founded = fold(s, events);
        return reply(
                        new Response.FoundAccepted(
                                founded.standing(),
                                s.term(),
                                m.leader(),
                                m.founding().group(),
                                program.version(),
                                program.format(),
                                program.shape(),
                                program.manual()))
                .after(events);
    }

    /** The leader compared digests, and this replica differs from a majority. */
    private ReplicaDecision onQuarantine(
            ReplicaState s, VolatileState volatileState, Quarantine m) {
        if (!rules.streamIsOpen(volatileState, m.leader(), m.term(), m.stream())) {
            return reply(
                    new Response.StreamUnknown(s.standing(), s.term(), m.leader(), m.stream()));
        }
        Standing me = s.standing();
        if (!m.of().map(me.incarnation()::equals).orElse(me.isVoter())) {
            return ReplicaDecision.NOTHING;
        }
        VolatileState judged = volatileState.withVerdict();
        if (!rules.staysOut(judged.verdicts())) return quarantine(judged, m.reason());
        return quarantine(
                judged,
                m.reason()
                        + ", although it was rebuilt before. It stays out until its node is"
                        + " restarted: run the same deterministic state machine on all nodes");
    }

    /** Durably marks a damaged replica as recovering, so that its responses no longer count. */
    static ReplicaDecision quarantine(VolatileState volatileState, String reason) {
        return quarantine(volatileState, new Event.Quarantined(reason));
    }

    /**
     * A leader's log contradicts committed entries only if the group lost them. So this replica
     * keeps its log until the operator intervenes.
     *
     * @param conflict the leader's entry at the index where the logs differ
     */
    static ReplicaDecision contradicted(
            ReplicaState s, VolatileState volatileState, EntryId conflict, Index commit) {
        String contradiction =
                "entry "
                        + conflict
                        + " contradicts the log here, which is committed up to "
                        + commit;
        // Other replicas also have the entries that a recovering replica received.
        if (!s.standing().isVoter()) return quarantine(volatileState, contradiction);
        String lost =
                ": the group lost the entries from "
                        + s.log().idAt(conflict.index()).orElseThrow()
                        + " to "
                        + s.log().idAt(commit).orElseThrow()
                        + ", and "
                        + s.replica()
                        + " still has them. It keeps them until you recover the group from it, or"
                        + " run "
                        + GroupRecovery.emptyCommand(
                                s.founding().orElseThrow().group().name(), s.replica());
        return quarantine(volatileState, new Event.Quarantined(contradiction + lost, true));
    }

    private static ReplicaDecision quarantine(
            VolatileState volatileState, Event.Quarantined event) {
        String reason = event.reason();
        return new ReplicaDecision(
                List.of(event),
                List.of(
                        new Action.Keep(volatileState.withoutLeader()),
                        new Action.ReportCritical(reason)));
    }

    public static ReplicaState fold(ReplicaState s, List<Event> events) {
        ReplicaState folded = s;
        for (Event event : events) folded = folded.apply(event);
        return folded;
    }

    static ReplicaDecision reply(Response response) {
        return ReplicaDecision.act(new Action.Reply(response));
    }

    static ReplicaDecision reject(
            ReplicaState s, LeaderId leader, Boundary boundary, String reason) {
        return reply(new Response.Refused(s.standing(), s.term(), leader, boundary, reason));
    }
}
