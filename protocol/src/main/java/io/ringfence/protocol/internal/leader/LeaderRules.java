package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.Local.Activate;
import io.ringfence.protocol.internal.message.Local.CloseSession;
import io.ringfence.protocol.internal.message.Local.EndLease;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.message.Local.Hold;
import io.ringfence.protocol.internal.message.Local.LeaseRead;
import io.ringfence.protocol.internal.message.Local.LocalReplicaFailed;
import io.ringfence.protocol.internal.message.Local.MarkKind;
import io.ringfence.protocol.internal.message.Local.MarkSnapshot;
import io.ringfence.protocol.internal.message.Local.OpenSession;
import io.ringfence.protocol.internal.message.Local.Promote;
import io.ringfence.protocol.internal.message.Local.Propose;
import io.ringfence.protocol.internal.message.Local.Read;
import io.ringfence.protocol.internal.message.Local.Release;
import io.ringfence.protocol.internal.message.Local.Tick;
import io.ringfence.protocol.internal.message.MachineMessage.Acknowledge;
import io.ringfence.protocol.internal.message.MachineMessage.StateTaken;
import io.ringfence.protocol.internal.message.MembershipMessage.ChangeMembers;
import io.ringfence.protocol.internal.message.MembershipMessage.LeaderResigned;
import io.ringfence.protocol.internal.message.MembershipMessage.ReplicasPresent;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.Response.Appended;
import io.ringfence.protocol.internal.message.Response.FetchMismatch;
import io.ringfence.protocol.internal.message.Response.FoundAccepted;
import io.ringfence.protocol.internal.message.Response.Granted;
import io.ringfence.protocol.internal.message.Response.LogFetched;
import io.ringfence.protocol.internal.message.Response.Mismatch;
import io.ringfence.protocol.internal.message.Response.ProbeAnswer;
import io.ringfence.protocol.internal.message.Response.Refused;
import io.ringfence.protocol.internal.message.Response.SnapshotProgress;
import io.ringfence.protocol.internal.message.Response.StreamOpened;
import io.ringfence.protocol.internal.message.Response.StreamUnknown;
import io.ringfence.protocol.internal.message.Response.VoteHeld;
import io.ringfence.protocol.internal.message.Response.VoteTaken;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The rules of a leader, as a function of its state and a message. {@code LeaderActor} keeps the
 * state and carries out the actions.
 */
public final class LeaderRules {
    private final LeaderElection election;
    private final LeaderRecovery recovery;
    private final LeaderReplication replication;
    private final LeaderAdmission admission;
    private final LeaderCommands commands;
    private final LeaderActivation activation;
    private final LeaderClock clock;
    private final LeaderReads reads;
    private final LeaderLease lease;
    private final LeaderFailures failures;
    private final LeaderReadiness readiness;

    public LeaderRules(SafetyRules rules, SnapshotSettings settings, long leaseMillis) {
        this(
                rules,
                settings,
                SnapshotSkipping.NONE,
                leaseMillis,
                Optional.of(SpeculativeState.COMMANDS));
    }

    /**
     * @param ahead the speculative state that every leader starts with; empty if the leader gets it
     *     from the local state machine
     */
    public LeaderRules(
            SafetyRules rules,
            SnapshotSettings settings,
            SnapshotSkipping skipping,
            long leaseMillis,
            Optional<SpeculativeState> ahead) {
        this.reads = new LeaderReads(rules);
        this.lease = new LeaderLease(rules, reads, leaseMillis);
        LeaderSnapshots snapshots = new LeaderSnapshots(rules, settings, skipping);
        this.readiness = new LeaderReadiness(rules, ahead);
        LeaderMembers members = new LeaderMembers(rules, reads);
        LeaderEntries entries = new LeaderEntries(rules, snapshots, readiness);
        this.clock = new LeaderClock(rules, entries);
        this.replication =
                new LeaderReplication(rules, reads, snapshots, readiness, members, entries);
        this.admission = new LeaderAdmission(rules, snapshots, entries, members);
        this.commands = new LeaderCommands(rules, admission);
        this.activation = new LeaderActivation(admission, entries, reads);
        this.recovery = new LeaderRecovery(rules, replication);
        this.election = new LeaderElection(rules, recovery);
        this.failures = new LeaderFailures(election, recovery, replication);
    }

    /** The arguments must equal those of the group's replicas. */
    public static LeaderRules of(
            SnapshotSettings settings,
            SnapshotSkipping skipping,
            Follower.Times times,
            Optional<SpeculativeState> ahead) {
        return new LeaderRules(SafetyRules.ALL, settings, skipping, times.leaseMillis(), ahead);
    }

    /** Without snapshots and lease reads. */
    public static LeaderRules standard() {
        return new LeaderRules(SafetyRules.ALL, SnapshotSettings.OFF, 0);
    }

    /** Decides on one message: the next state of the leader, and its actions. */
    public LeaderDecision on(LeaderState state, Message message) {
        return on(state, Collections.singletonList(message));
    }

    /** Decides on several messages in order. The entries that they append are sent together. */
    public LeaderDecision on(LeaderState state, List<? extends Message> messages) {
        LeaderStep step = new LeaderStep(state);
        boolean ticked = false;
        // Without a tick, the time comes from at(). The wall clock may have been stepped meanwhile.
        if (!(messages.get(0) instanceof Tick)) clock.catchUp(step);
        for (Message message : messages) {
            handle(step, message);
            ticked |= message instanceof Tick;
        }
        commands.proceed(step, ticked);
        if (step.hasAppended()) replication.onAppendedAll(step);
        return step.decision();
    }

    /**
     * Advances the leader's clocks without a tick. Call it with a time that was read after the
     * messages arrived: a lease must not start before its request was sent, and a clock reading
     * must not be aged from before it was taken.
     */
    public static LeaderState at(LeaderState state, Moment now) {
        LeaderState.Clock last = state.clock();
        if (last.moment().equals(now)) return state;
        return state.with(new LeaderState.Clock(now.nowMillis(), now.wallMillis(), last.chance()));
    }

    /** The replicated clock, which stamps the next entry. */
    public static long timeMillis(LeaderState state) {
        return LeaderClock.timeMillis(state);
    }

    /**
     * The replicated time at which the leader needs a tick, to fire a timer or to decide on
     * deferred requests. Empty when it has neither, or when it has to wait for the replicas or the
     * disk.
     */
    public static OptionalLong wakeAtMillis(LeaderState state) {
        return LeaderCommands.wakeAtMillis(state);
    }

    /** Whether the leader needs a tick soon, to send the commit index to a replica. */
    public static boolean needsFlush(LeaderState state) {
        // The append of the requests that are held will carry it.
        return LeaderAppends.owesCommit(state) && !holdsRequests(state);
    }

    /** Whether requests wait for a {@link Release}. */
    public static boolean holdsRequests(LeaderState state) {
        return LeaderCommands.holdsRequests(state);
    }

    /** Whether the next timer or request waits until its part of the state is loaded from disk. */
    public static boolean awaitsRead(LeaderState state) {
        return LeaderCommands.awaitsRead(state);
    }

    /** Whether the leader has nothing to do except for heartbeats. */
    public boolean isIdle(LeaderState state) {
        return state.phase() == LeaderPhase.SERVING
                && state.retryState().retry().isEmpty()
                && !state.reads().inFlight()
                && !lease.isEnabled()
                && !state.replication().orElseThrow().membership().isBusy()
                && LeaderAppends.allCaughtUp(state)
                && !LeaderLogLimit.pollsForRoom(new LeaderStep(state));
    }

    private void handle(LeaderStep step, Message message) {
        if (message instanceof Tick m) onTick(step, m);
        else if (message instanceof Propose m) commands.onPropose(step, m);
        else if (message instanceof Acknowledge m) commands.onAcknowledge(step, m);
        else if (message instanceof Hold) commands.onHold(step);
        else if (message instanceof Release) commands.onRelease(step);
        else if (message instanceof OpenSession m) admission.onOpenSession(step, m);
        else if (message instanceof CloseSession m) admission.onCloseSession(step, m);
        else if (message instanceof MarkSnapshot m) admission.onMark(step, m);
        else if (message instanceof Activate m) activation.onActivate(step, m);
        else if (message instanceof MarkKind m) activation.onMarkKind(step, m);
        else if (message instanceof GroupRelease m) activation.onGroupRelease(step, m);
        else if (message instanceof Promote) election.onPromote(step);
        else if (message instanceof ChangeMembers m) replication.onChangeMembers(step, m);
        else if (message instanceof ReplicasPresent m) onPresent(step, m);
        else if (message instanceof LeaderResigned m) {
            step.become(step.state().succeeding(m.leader()));
        } else if (message instanceof Read m) reads.onRead(step, m);
        else if (message instanceof LeaseRead m) lease.onLeaseRead(step, m);
        else if (message instanceof EndLease) lease.onEndLease(step);
        else if (message instanceof LocalReplicaFailed m) {
            failures.onLocalReplicaFailed(step, m.failure());
        } else if (message instanceof StateTaken m) readiness.onStateTaken(step, m);
        else if (message instanceof Response m) onResponse(step, m);
        else throw new AssertionError("no rule of a leader for " + message);
    }

    private void onPresent(LeaderStep step, ReplicasPresent m) {
        boolean changed = !step.state().present().equals(m.replicas());
        step.become(step.state().with(m.replicas()));
        // The node that joined or left may be the one that this leader was waiting for.
        if (changed && step.state().phase() == LeaderPhase.WAITING) {
            step.become(step.state().waiting(step.now(), step.state().retryState()));
        }
        replication.onPresent(step);
    }

    private void onTick(LeaderStep step, Tick m) {
        step.become(
                step.state()
                        .with(new LeaderState.Clock(m.nowMillis(), m.wallMillis(), m.chance())));
        // A leader that failed permanently never probes again.
        if (step.state().serving() instanceof ServingState.Poisoned) return;
        failures.onTick(step);
        clock.catchUp(step);
        clock.slew(step);
        LeaderPhase phase = step.state().phase();
        if (phase.replicates()) replication.onTick(step);
        else if (phase == LeaderPhase.RECOVERING) recovery.onTick(step);
        else election.onTick(step);
        lease.onTick(step);
    }

    /** A response with a newer term makes the leader step down. */
    private void onResponse(LeaderStep step, Response m) {
        // Ignores responses from replicas outside the group.
        boolean known =
                step.state().phase().replicates()
                        ? step.replication().progress().containsKey(m.from().replica())
                        : step.knownReplicas().contains(m.from().replica());
        if (!known) {
            step.become(step.state().countLateResponse());
            return;
        }
        step.become(step.state().seen(m.term()));
        boolean outdated = m.term().isAfter(step.state().term());
        if (outdated && step.state().phase().holdsTerm()) {
            String reason = "superseded: " + m.from().replica() + " is at epoch " + m.term();
            reason += ", ours was " + step.state().term();
            LeaderFailures.react(step, new Failure.Superseded(reason));
            return;
        }
        // The mailbox outlives a campaign, so it may hold responses to an earlier one.
        if (!m.leader().equals(step.state().id())) {
            step.become(step.state().countLateResponse());
            return;
        }
        if (m.from().replica().equals(step.localReplica())) {
            failures.onLocalReplicaResponse(step, m);
        }
        clock.onResponse(step, m);
        clock.catchUp(step);
        dispatch(step, m);
    }

    private void dispatch(LeaderStep step, Response m) {
        LeaderPhase phase = step.state().phase();
        if (m instanceof ProbeAnswer a && phase == LeaderPhase.PROBING) {
            election.onProbeAnswer(step, a);
        } else if (m instanceof Granted a && phase == LeaderPhase.CAMPAIGNING) {
            election.onGranted(step, a);
        } else if (m instanceof VoteTaken a && phase == LeaderPhase.CAMPAIGNING) {
            election.onVoteTaken(step, a);
        } else if (m instanceof FoundAccepted a && phase == LeaderPhase.FOUNDING) {
            recovery.onFoundAccepted(step, a);
        } else if (m instanceof LogFetched a && phase == LeaderPhase.RECOVERING) {
            recovery.onLogFetched(step, a);
        } else if (m instanceof FetchMismatch a && phase == LeaderPhase.RECOVERING) {
            recovery.onFetchMismatch(step, a);
        } else if (m instanceof Refused a) {
            if (phase.replicates()) replication.onRefused(step, a);
            election.onRefused(step, a);
        } else if (phase.replicates() && m instanceof StreamOpened a) {
            replication.onStreamOpened(step, a);
        } else if (phase.replicates() && m instanceof StreamUnknown a) {
            replication.onStreamUnknown(step, a);
        } else if (phase.replicates() && m instanceof Appended a) {
            replication.onAppended(step, a);
        } else if (phase.replicates() && m instanceof Mismatch a) {
            replication.onMismatch(step, a);
        } else if (phase.replicates() && m instanceof SnapshotProgress a) {
            replication.onSnapshotProgress(step, a);
        } else if (phase.replicates() && m instanceof VoteHeld a) {
            lease.onVoteHeld(step, a);
        } else {
            // A response for an earlier phase, such as a late vote, changes nothing.
            step.become(step.state().countLateResponse());
        }
    }
}
