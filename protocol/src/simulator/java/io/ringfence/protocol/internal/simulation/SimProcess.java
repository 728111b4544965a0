package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.leader.Candidates;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.ManagerAction;
import io.ringfence.protocol.internal.leader.ManagerMessage;
import io.ringfence.protocol.internal.leader.ManagerRules;
import io.ringfence.protocol.internal.leader.ManagerState;
import io.ringfence.protocol.internal.leader.ManagerView;
import io.ringfence.protocol.internal.leader.Successors;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The actors of one simulated replica, from its start to its end. It carries out the decisions of
 * {@link ManagerRules}, and stands in for what Akka provides: the node's view of the cluster, death
 * watch, and the life of the leader's actor.
 */
final class SimProcess {
    private static final long DRAIN_MILLIS = 3_000;

    /** One life of a leader's actor, which outlasts its campaigns and its restarts. */
    static final class Leader {
        private final SimNode node;
        private LeaderId campaign;
        private LeaderState replicating;
        private Optional<ReplicaId> successor = Optional.empty();
        private boolean stubborn;
        private boolean drains;
        private boolean ends;
        private boolean stopped;

        private Leader(SimNode node) {
            this.node = node;
        }
    }

    private final SimTurns turns;
    private final SimNode node;
    private final ManagerRules rules;
    private final Set<ReplicaId> present = new TreeSet<>();
    private ManagerState manager = ManagerState.INITIAL;
    private Candidates candidates = Candidates.NONE;
    private Optional<LeaderId> follows = Optional.empty();
    private boolean member;
    private int checks;

    /** Null while no leader runs here. */
    private Leader leader;

    /** The leader that the replica followed last; null before the first. */
    private Leader watched;

    SimProcess(SimTurns turns, SimNode node) {
        this.turns = turns;
        this.node = node;
        this.rules = new ManagerRules(node.id, turns.times(), turns.tickMillis(), false);
    }

    // The manager.

    void decide(ManagerMessage message) {
        Set<ReplicaId> peers = peers();
        ManagerView view =
                new ManagerView(
                        node.host.nowMillis,
                        turns.chance().nextLong(),
                        Optional.of(
                                new ManagerView.Replica(
                                        node.state, node.volatileState, candidates)),
                        node.state.voters(turns.world().rules().roster(node)),
                        peers,
                        peers,
                        member);
        ManagerRules.ManagerDecision decision = rules.on(manager, view, message);
        manager = decision.state();
        decision.actions().forEach(this::perform);
    }

    private void perform(ManagerAction action) {
        if (action instanceof ManagerAction.StartLeader a) {
            start(a.resigned());
        } else if (action instanceof ManagerAction.StopLeader) {
            if (!leader.stubborn) drain();
        } else if (action instanceof ManagerAction.ReportLost a) {
            turns.lost(turns.world().node(a.replica()), node);
        } else if (action instanceof ManagerAction.CheckIn a) {
            int number = ++checks;
            turns.at(node, a.delayMillis(), () -> check(number));
        } else {
            throw new AssertionError("no way to do " + action);
        }
    }

    private void check(int number) {
        if (number == checks) decide(new ManagerMessage.Check());
    }

    /** As {@code ReplicaActor} reports it: before the write that precedes the answer, and after. */
    void onResponse(Response answer, boolean sent) {
        candidates = candidates.after(answer, sent, node.host.nowMillis, turns.times().election());
    }

    /** Called after each step of the simulation. */
    void onStep() {
        if (leader != null && !node.leader.id().equals(leader.campaign)) {
            leader.campaign = node.leader.id();
            turns.leaders().put(leader.campaign, leader);
        }
        Optional<LeaderId> before = follows;
        follows = node.volatileState.leader();
        if (follows.isPresent() && !follows.equals(before)) onDiscovered(follows.get());
        if (leader == null) return;
        if (node.leader.phase().replicates()) leader.replicating = node.leader;
        if (leader.ends || isDrained()) stop();
    }

    private void onDiscovered(LeaderId id) {
        Leader found = turns.leaders().get(id);
        watched = found;
        if (found.stopped) turns.signal(found.node, node, process -> process.onTerminated(found));
        boolean outdated = leader != null && node.leader.isAheadOf(node.volatileState.term());
        decide(new ManagerMessage.LeaderDiscovered(id, found == leader, outdated));
    }

    private void onTerminated(Leader stopped) {
        if (stopped == watched) decide(new ManagerMessage.RemoteLeaderStopped());
    }

    // The cluster.

    boolean isMember() {
        return member;
    }

    /** The replica starts in a process that is already running {@code other}. */
    void adoptView(SimProcess other) {
        member = other.member;
        present.addAll(other.present);
    }

    /**
     * As in {@code GroupNodes}: a partition considers only its members and the nodes of its row.
     */
    Set<ReplicaId> peers() {
        if (node.placed.isEmpty()) return present;
        Set<ReplicaId> peers = new TreeSet<>(node.placed);
        peers.add(node.id);
        node.state
                .founding()
                .ifPresent(
                        group ->
                                peers.addAll(
                                        node.state.log().memberHistory().members(group).all()));
        peers.retainAll(present);
        return peers;
    }

    void onPeersChanged() {
        if (leader != null) tellPresent();
        decide(new ManagerMessage.NodeJoined());
    }

    void onMember() {
        member = true;
        onJoined(node.id);
    }

    void onJoined(ReplicaId other) {
        onReturned(other);
        decide(new ManagerMessage.NodeJoined());
    }

    /** The other process had not exited after all. */
    void onReturned(ReplicaId other) {
        if (present.add(other) && leader != null) tellPresent();
    }

    void onNodeLost(ReplicaId lost) {
        if (present.remove(lost) && leader != null) tellPresent();
        decide(new ManagerMessage.NodeLost(lost));
    }

    /**
     * A wiped initial voter without {@code --join} finds its group only if the present members are
     * in the cluster. Otherwise empty initial voters cannot tell that they are not new.
     */
    private void tellPresent() {
        boolean mayFoundAgain =
                turns.settings().joiners() > 0
                        && node.placed.isEmpty()
                        && !node.joins
                        && node.state.founding().isEmpty()
                        && turns.world().ledger().isFounded();
        turns.present(node, mayFoundAgain ? turns.world().nodes().keySet() : peers());
    }

    // The leader's actor.

    /**
     * Starts a leader that the manager has not asked for.
     *
     * @param stubborn whether it stays when it ought to yield to another, until {@link #relent}
     */
    void startRival(boolean stubborn) {
        if (leader != null) return;
        manager = manager.started();
        start(Optional.empty());
        leader.stubborn = stubborn;
    }

    void relent() {
        if (leader != null) leader.stubborn = false;
    }

    private void start(Optional<LeaderId> resigned) {
        leader = new Leader(node);
        setUp(resigned);
    }

    private void setUp(Optional<LeaderId> resigned) {
        turns.lead(node);
        tellPresent();
        resigned.ifPresent(by -> turns.resign(node, by));
        leader.replicating = node.leader;
        turns.wake(node);
    }

    /** The leader's actor restarts after an exception. It loses its state, but not its mailbox. */
    void restartLeader() {
        if (leader == null || leader.drains) return;
        turns.stopLeader(node);
        setUp(Optional.empty());
    }

    /** Whether a leader runs here, and accepts requests. */
    boolean takesRequests() {
        return leader != null && !leader.drains && !leader.ends;
    }

    /** Stops the leader if it has to yield to another candidate instead of handling the message. */
    boolean givesWay(Message next) {
        if (leader == null || leader.stubborn) return false;
        if (candidates.end(node.leader, next).isEmpty()) return false;
        stop();
        return true;
    }

    void onHandOver() {
        decide(new ManagerMessage.ReplicaUnhealthy());
        leader.successor = Successors.best(leader.replicating, present);
        leader.ends = true;
    }

    void onEnd() {
        leader.ends |= !leader.stubborn;
    }

    /** An operator requests a leadership transfer, to {@code to} or to any replica. */
    void move(Optional<ReplicaId> to) {
        if (!takesRequests() || !node.leader.phase().replicates()) return;
        leader.successor =
                to.isEmpty()
                        ? Successors.best(node.leader, present)
                        : to.filter(id -> Successors.obstacle(node.leader, id).isEmpty());
        if (leader.successor.isPresent()) drain();
    }

    private void drain() {
        Leader draining = leader;
        if (draining.drains) return;
        draining.drains = true;
        turns.endLease(node);
        turns.at(node, DRAIN_MILLIS, () -> draining.ends = true);
    }

    private boolean isDrained() {
        if (!leader.drains || !node.pending.isEmpty() || !node.reads.isEmpty()) return false;
        boolean behind =
                node.leader.phase().replicates()
                        && leader.successor
                                .filter(to -> !Successors.isCaughtUp(node.leader, to))
                                .isPresent();
        return !behind && node.leader.reads().all().isEmpty();
    }

    private void stop() {
        Leader stopped = leader;
        ManagerMessage takeOver = new ManagerMessage.TakeOver(node.leader.id());
        leader = null;
        stopped.stopped = true;
        turns.stopLeader(node);
        for (SimNode other : turns.nodes()) {
            if (other == node) continue;
            turns.signal(node, other, process -> process.onTerminated(stopped));
            if (stopped.successor.equals(Optional.of(other.id))) {
                turns.signal(node, other, process -> process.decide(takeOver));
            }
        }
        decide(new ManagerMessage.LocalLeaderStopped());
    }
}
