package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.ManagerState.LeaderStatus;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rules by which a node starts and stops its group's leader: when its staggered election
 * timeout expires ({@link Candidacy}), or when another leader hands over. {@code
 * LeaderManagerActor} and the simulator keep the state and carry out the actions. Safety does not
 * depend on these rules, because the votes of the replicas decide which leader serves.
 *
 * @param here the replica on this node
 * @param tickMillis the interval of checks during an election
 * @param readOnly whether the node is configured never to lead
 */
public record ManagerRules(
        ReplicaId here, Candidacy.Times times, long tickMillis, boolean readOnly) {
    /** The number of checks per silence timeout. */
    private static final int CHECKS_PER_SILENCE = 4;

    /** The next state of the manager, and its actions in order. */
    public record ManagerDecision(ManagerState state, List<ManagerAction> actions) {}

    /** One decision while it is made. */
    private record Step(ManagerStateBuilder draft, ManagerView view, List<ManagerAction> actions) {
        long now() {
            return view.nowMillis();
        }

        LeaderStatus status() {
            return draft.lastLeaderStatus();
        }
    }

    public ManagerDecision on(ManagerState state, ManagerView view, ManagerMessage message) {
        Step step = new Step(ManagerStateBuilder.builder(state), view, new ArrayList<>());
        handle(step, message);
        boolean starts = step.actions().stream().anyMatch(ManagerRules::isStart);
        ManagerState next = step.draft().build();
        return new ManagerDecision(starts ? next.started() : next, List.copyOf(step.actions()));
    }

    private static boolean isStart(ManagerAction action) {
        return action instanceof ManagerAction.StartLeader;
    }

    /** Only a voter that is not recovering may lead, and only once its node is a member. */
    public boolean mayLead(ManagerView view) {
        if (readOnly || !view.member() || !view.voters().contains(here)) return false;
        return view.replica().filter(r -> !r.state().standing().isRecovering()).isPresent();
    }

    private void handle(Step step, ManagerMessage message) {
        if (message instanceof ManagerMessage.Check) onCheck(step);
        else if (message instanceof ManagerMessage.LeaderDiscovered m) onDiscovered(step, m);
        else if (message instanceof ManagerMessage.NodeLost m) onNodeLost(step, m.replica());
        else if (message instanceof ManagerMessage.NodeJoined) onNodeJoined(step);
        else if (message instanceof ManagerMessage.RemoteLeaderStopped) onRemoteStopped(step);
        else if (message instanceof ManagerMessage.LocalLeaderStopped) onLocalStopped(step);
        else if (message instanceof ManagerMessage.ReplicaUnhealthy) onUnhealthy(step);
        else if (message instanceof ManagerMessage.TakeOver m) onTakeOver(step, m.from());
        else if (message instanceof ManagerMessage.Leave) step.draft().leaving(true);
        else throw new AssertionError("no rule of a leader manager for " + message);
    }

    /** Checks every tick during an election, and less often otherwise. */
    private void onCheck(Step step) {
        ManagerStateBuilder draft = step.draft();
        // Late messages from the lost leader would otherwise count as heartbeats.
        if (step.status().isLost()) reportLost(step, draft.lastLeader().orElseThrow().replica());
        Optional<Candidacy.Observation> observation = observe(step);
        if (!draft.running() && !draft.leaving()) observation.ifPresent(o -> startIfDue(step, o));
        boolean idle =
                draft.running()
                        ? !step.status().isLost()
                        : draft.candidacy().filter(ManagerRules::hasLeader).isPresent();
        boolean slow = idle || !mayLead(step.view());
        step.actions().add(new ManagerAction.CheckIn(slow ? idleDelayMillis(step) : tickMillis));
    }

    private static boolean hasLeader(Candidacy candidacy) {
        return candidacy.missingSinceMillis().isEmpty();
    }

    /** Short enough to detect a pause of this process, and never past the silence timeout. */
    private long idleDelayMillis(Step step) {
        long left = step.draft().lastContactMillis() + times.silence() - step.now();
        long pause = times.silence() / CHECKS_PER_SILENCE;
        // A node that is starting may be able to lead at any moment.
        boolean starting = step.view().replica().isEmpty() || !step.view().member();
        if (starting) pause = Math.min(pause, times.turn());
        return left > 0 ? Math.min(left, pause) : pause;
    }

    private void startIfDue(Step step, Candidacy.Observation observation) {
        Candidacy now = candidacy(step, observation).on(observation);
        if (now.unfit() && hasWritten(step)) now = now.wrote();
        step.draft().candidacy(Optional.of(now));
        if (now.isDue(observation) && mayLead(step.view())) {
            start(step, step.status().hasStopped() ? step.draft().lastLeader() : Optional.empty());
        }
    }

    private Candidacy candidacy(Step step, Candidacy.Observation observation) {
        return step.draft().candidacy().orElseGet(() -> Candidacy.initial(times, observation));
    }

    /** Only entries count: a disk may have room for a snapshot, but not for the log. */
    private static boolean hasWritten(Step step) {
        Log log = step.view().replica().orElseThrow().state().log();
        return log.size() > 0 && !log.lastId().equals(step.draft().unhealthyAtEntry());
    }

    private static void start(Step step, Optional<LeaderId> resigned) {
        step.actions().add(new ManagerAction.StartLeader(resigned, step.draft().loss()));
        step.draft().running(true);
    }

    private static void reportLost(Step step, ReplicaId lost) {
        step.actions().add(new ManagerAction.ReportLost(lost));
    }

    /** Empty until the replica has replayed its journal. */
    private Optional<Candidacy.Observation> observe(Step step) {
        return step.view().replica().map(replica -> observe(step, replica));
    }

    private Candidacy.Observation observe(Step step, ManagerView.Replica replica) {
        ManagerStateBuilder draft = step.draft();
        ManagerView view = step.view();
        boolean knowsLiveLeader =
                (draft.lastLeader().isPresent() || replica.volatileState().leader().isPresent())
                        && !step.status().isLost();
        draft.lastContactMillis(
                Math.max(draft.lastContactMillis(), replica.volatileState().heardAtMillis()));
        boolean founded = replica.state().founding().isPresent();
        // Nodes of earlier releases take no part in the staggered timeouts.
        Set<ReplicaId> unavailable = new TreeSet<>(view.voters());
        unavailable.removeAll(view.successors());
        Optional<ReplicaId> led = draft.lastLeader().map(LeaderId::replica);
        return new Candidacy.Observation(
                view.nowMillis(),
                view.chance(),
                knowsLiveLeader ? OptionalLong.of(draft.lastContactMillis()) : OptionalLong.empty(),
                replica.candidates().awaitedUntilMillis(here, view.alive()),
                Candidacy.before(here, view.voters(), unavailable, led, founded),
                founded);
    }

    private static void onDiscovered(Step step, ManagerMessage.LeaderDiscovered m) {
        step.draft()
                .lastLeader(Optional.of(m.id()))
                .lastLeaderStatus(LeaderStatus.PRESUMED_ALIVE)
                .lastContactMillis(step.now())
                .loss(Optional.empty())
                .followsLocal(m.local());
        // A candidate on this node may be about to replace an outdated leader.
        if (step.draft().running() && !m.local() && !m.outdated()) {
            step.actions().add(new ManagerAction.StopLeader());
        }
    }

    private void onNodeLost(Step step, ReplicaId lost) {
        ManagerStateBuilder draft = step.draft();
        reportLost(step, lost);
        boolean led = draft.lastLeader().filter(id -> id.replica().equals(lost)).isPresent();
        if (!led || draft.running()) return;
        if (!step.status().isLost()) {
            draft.loss(Optional.of(new ManagerState.Loss(lost, step.now())));
        }
        draft.lastLeaderStatus(step.status().afterLoss());
        draft.candidacy(draft.candidacy().map(c -> c.lost(step.now())));
        onCheck(step);
    }

    private static void onNodeJoined(Step step) {
        step.draft().candidacy(step.draft().candidacy().map(Candidacy::joined));
    }

    private void onRemoteStopped(Step step) {
        ManagerStateBuilder draft = step.draft();
        long now = step.now();
        draft.lastLeaderStatus(LeaderStatus.STOPPED);
        draft.candidacy(draft.candidacy().map(c -> c.stopped(now)));
        onCheck(step);
    }

    private void onLocalStopped(Step step) {
        ManagerStateBuilder draft = step.draft();
        // The last messages of this node's own leader must not count as heartbeats either. A
        // candidate that stopped although its replica is healthy has yielded to a rival.
        boolean led = draft.followsLocal();
        if (led) draft.lastLeaderStatus(step.status().afterLoss());
        else if (!draft.replicaUnhealthy()) draft.lastLeaderStatus(step.status().afterYielding());
        draft.running(false).followsLocal(false);
        observe(step).ifPresent(o -> draft.candidacy(Optional.of(afterLocalLeader(step, o, led))));
        onCheck(step);
    }

    private Candidacy afterLocalLeader(Step step, Candidacy.Observation observation, boolean led) {
        Candidacy before = candidacy(step, observation);
        if (step.draft().replicaUnhealthy()) return before.endedUnfit(observation);
        Candidacy failed = before.attemptFailed(observation);
        return led ? failed.resigned(observation) : failed;
    }

    private static void onUnhealthy(Step step) {
        Optional<EntryId> last = step.view().replica().map(r -> r.state().log().lastId());
        step.draft().replicaUnhealthy(true).unhealthyAtEntry(last.orElse(EntryId.ZERO));
    }

    private void onTakeOver(Step step, LeaderId from) {
        if (step.draft().running() || step.draft().leaving() || !mayLead(step.view())) return;
        reportLost(step, from.replica());
        start(step, Optional.of(from));
    }
}
