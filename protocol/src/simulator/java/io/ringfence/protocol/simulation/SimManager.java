package io.ringfence.protocol.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.Candidacy;
import io.ringfence.protocol.leader.Candidates;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.leader.Successors;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Starts, transfers and stops the leader of a simulated node, as {@code LeaderManagerActor} and
 * {@code LeaderActor} do on a real one.
 */
final class SimManager {
    /** The leader that the replica followed last. {@code run} numbers the leaders of its node. */
    private record KnownLeader(LeaderId id, int run) {}

    private static final int CHECKS = 4;

    private final SimTurns turns;
    private final SimNode node;
    private final Candidacy.Times times;
    private final Set<ReplicaId> gone = new TreeSet<>();
    private Optional<Candidacy> candidacy = Optional.empty();
    private Candidates candidates = Candidates.NONE;
    private Optional<KnownLeader> heard = Optional.empty();
    private boolean heardIsGone;
    private long heardAtMillis;
    private int checks;

    private int run;
    private LeaderState replicating;
    private Optional<ReplicaId> successor = Optional.empty();
    private boolean unfit;
    private EntryId unfitSince = EntryId.ZERO;
    private boolean drains;
    private boolean ends;

    SimManager(SimTurns turns, SimNode node, Candidacy.Times times) {
        this.turns = turns;
        this.node = node;
        this.times = times;
    }

    /** The process starts, without any knowledge of the cluster. */
    void onBoot() {
        gone.addAll(turns.world().roster().voters());
        gone.remove(node.id);
        candidacy = Optional.empty();
        candidates = Candidates.NONE;
        heard = Optional.empty();
        heardIsGone = false;
        heardAtMillis = 0;
        check();
    }

    int run() {
        return run;
    }

    boolean drains() {
        return drains;
    }

    // When to start a leader.

    private void check() {
        if (heardIsGone) tellReplica(heard.orElseThrow().id().replica());
        if (!node.leading) {
            Candidacy.Observation observed = observe();
            Candidacy now =
                    candidacy.orElseGet(() -> Candidacy.initial(times, observed)).on(observed);
            if (now.unfit() && hasWritten()) now = now.wrote();
            candidacy = Optional.of(now);
            if (now.isDue(observed) && mayLead()) start(Optional.empty());
        }
        boolean calm =
                node.leading
                        ? !heardIsGone
                        : candidacy.filter(c -> c.missingSinceMillis().isEmpty()).isPresent();
        int number = ++checks;
        long pause = calm || !mayLead() ? times.silence() / CHECKS : turns.tickMillis();
        turns.at(node, pause, () -> checkAgain(number));
    }

    private boolean hasWritten() {
        Log log = node.state.log();
        return log.size() > 0 && !log.lastId().equals(unfitSince);
    }

    private void checkAgain(int number) {
        if (number == checks) check();
    }

    private Candidacy.Observation observe() {
        boolean founded = node.state.founding().isPresent();
        boolean heardAny =
                (heard.isPresent() || node.volatileState.leader().isPresent()) && !heardIsGone;
        heardAtMillis = Math.max(heardAtMillis, node.volatileState.heardAtMillis());
        return new Candidacy.Observation(
                turns.time().millis(),
                turns.chance().nextLong(),
                heardAny ? OptionalLong.of(heardAtMillis) : OptionalLong.empty(),
                candidates.awaitedUntilMillis(node.id, present()),
                Candidacy.before(
                        node.id,
                        turns.world().roster().voters(),
                        gone,
                        heard.map(known -> known.id().replica()),
                        founded),
                founded);
    }

    private boolean mayLead() {
        return node.up && !node.state.standing().isRecovering();
    }

    private void tellReplica(ReplicaId lost) {
        turns.tellLost(lost, node);
    }

    void start(Optional<LeaderId> resigned) {
        run++;
        unfit = false;
        drains = false;
        ends = false;
        successor = Optional.empty();
        turns.startLeader(node, present(), resigned);
        replicating = node.leader;
    }

    private Set<ReplicaId> present() {
        Set<ReplicaId> present = new TreeSet<>(turns.world().roster().voters());
        present.removeAll(gone);
        return present;
    }

    /** As {@code ReplicaActor} reports it: before the write that precedes the answer, and after. */
    void onResponse(Response answer, boolean sent) {
        candidates = candidates.after(answer, sent, turns.time().millis(), times.election());
    }

    /** Whether the leader here ends instead of handling the message. */
    boolean givesWay(Message next) {
        boolean behind = node.leading && candidates.end(node.leader, next).isPresent();
        ends |= behind;
        return behind;
    }

    void onNodeLost(ReplicaId lost) {
        gone.add(lost);
        if (node.leading) turns.tellPresent(node, present());
        tellReplica(lost);
        boolean led = heard.filter(known -> known.id().replica().equals(lost)).isPresent();
        if (!led || node.leading) return;
        heardIsGone = true;
        candidacy = candidacy.map(c -> c.lost(turns.time().millis()));
        check();
    }

    void onJoined(ReplicaId back) {
        gone.remove(back);
        if (node.leading) turns.tellPresent(node, present());
        candidacy = candidacy.map(Candidacy::joined);
    }

    /** The other process had not exited after all, or has restarted. */
    void onReturned(ReplicaId back) {
        gone.remove(back);
    }

    private void onHeard(LeaderId id) {
        int theirs = turns.runOf(id);
        heard = Optional.of(new KnownLeader(id, theirs));
        heardIsGone = false;
        heardAtMillis = turns.time().millis();
        if (id.replica().equals(node.id) && theirs == run) return;
        if (!turns.isAlive(id.replica(), theirs)) {
            turns.signal(id.replica(), node, () -> onTerminated(id.replica(), theirs));
        }
        boolean older = node.volatileState.term().isBefore(node.leader.term());
        if (node.leading && !older) stop();
    }

    /** A leader on another node has stopped. */
    void onTerminated(ReplicaId replica, int which) {
        boolean ours =
                heard.filter(h -> h.id().replica().equals(replica) && h.run() == which).isPresent();
        if (!ours) return;
        heardIsGone = true;
        tellReplica(replica);
        candidacy = candidacy.map(c -> c.stopped(turns.time().millis()));
        check();
    }

    private void onLeaderEnded() {
        boolean own =
                heard.filter(h -> h.id().replica().equals(node.id) && h.run() == run).isPresent();
        heardIsGone = own || (heardIsGone && unfit);
        Candidacy.Observation observed = observe();
        Candidacy before = candidacy.orElseGet(() -> Candidacy.initial(times, observed));
        candidacy =
                Optional.of(unfit ? before.endedUnfit(observed) : before.attemptFailed(observed));
        if (own && !unfit) candidacy = candidacy.map(c -> c.resigned(observed));
        check();
    }

    private void onTakeOver(LeaderId from) {
        if (node.leading || !mayLead()) return;
        tellReplica(from.replica());
        start(Optional.of(from));
    }

    // The local leader.

    void onHandOver() {
        unfit = true;
        unfitSince = node.state.log().lastId();
        successor = Successors.best(replicating, successors());
        ends = true;
    }

    void onEnd() {
        ends = true;
    }

    private Set<ReplicaId> successors() {
        Set<ReplicaId> others = present();
        others.remove(node.id);
        return others;
    }

    /** An operator requests a leadership transfer, to {@code to} or to any replica. */
    void move(Optional<ReplicaId> to) {
        if (drains || !node.leader.phase().replicates()) return;
        Optional<ReplicaId> next =
                to.isEmpty()
                        ? Successors.best(node.leader, successors())
                        : to.filter(id -> Successors.obstacle(node.leader, id).isEmpty());
        if (next.isEmpty()) return;
        successor = next;
        drain();
    }

    private void stop() {
        if (!drains) drain();
    }

    private void drain() {
        drains = true;
        turns.endLease(node);
        int which = run;
        turns.at(
                node,
                SimTurns.DRAIN_MILLIS,
                () -> {
                    if (which == run && node.leading) ended();
                });
    }

    /** Called after each message to the replica or the leader. */
    void onStep() {
        Optional<LeaderId> follows = node.volatileState.leader();
        if (follows.isPresent() && !follows.equals(heard.map(KnownLeader::id))) {
            onHeard(follows.get());
        }
        if (!node.leading) return;
        if (ends || isDrained()) {
            ended();
        } else if (node.leader.phase().replicates()) {
            replicating = node.leader;
        }
    }

    private boolean isDrained() {
        boolean waits = !node.pending.isEmpty() || !node.reads.isEmpty();
        if (!drains || waits || !node.leader.reads().all().isEmpty()) return false;
        return successor.filter(to -> !Successors.isCaughtUp(node.leader, to)).isEmpty();
    }

    private void ended() {
        LeaderId id = node.leader.id();
        int which = run;
        turns.stopLeader(node);
        turns.tellAll(node, other -> other.onTerminated(node.id, which));
        successor.ifPresent(to -> turns.tell(node, to, next -> next.onTakeOver(id)));
        onLeaderEnded();
    }
}
