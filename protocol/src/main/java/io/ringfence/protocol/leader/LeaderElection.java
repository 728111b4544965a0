package io.ringfence.protocol.leader;

import static java.util.stream.Collectors.joining;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Nonce;
import io.ringfence.protocol.Quorum;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.message.LogSummary;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Message.Probe;
import io.ringfence.protocol.message.Message.RequestVote;
import io.ringfence.protocol.message.Response.Granted;
import io.ringfence.protocol.message.Response.ProbeAnswer;
import io.ringfence.protocol.message.Response.Refused;
import io.ringfence.protocol.message.Response.VoteTaken;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** The rules of probing and of campaigning for votes. */
final class LeaderElection {
    private final SafetyRules rules;
    private final LeaderRecovery recovery;

    LeaderElection(SafetyRules rules, LeaderRecovery recovery) {
        this.rules = rules;
        this.recovery = recovery;
    }

    void onTick(LeaderStep step) {
        LeaderState s = step.state();
        if (s.phase() == LeaderPhase.WAITING) {
            if (step.now() >= s.wakeAtMillis()) probe(step);
            return;
        }
        if (step.now() - s.sinceMillis() >= step.settings().electionTimeoutMillis()) {
            handOverIfSilent(step);
            step.stepDown(NotServingReasons.notElected(s));
            return;
        }
        if (step.now() - s.election().askedAtMillis() < againMillis(step)) return;
        // Who is silent for so long may vote for nobody.
        if (s.phase() == LeaderPhase.CAMPAIGNING) giveUpIfLost(step, Collections.emptySortedSet());
        if (step.state().phase() == s.phase() && step.state().id().equals(s.id())) ask(step);
    }

    /** Nodes that just start may not have been there for a probe, which costs them nothing. */
    private static long againMillis(LeaderStep step) {
        long retransmit = step.settings().retransmitMillis();
        return step.state().phase() == LeaderPhase.PROBING
                ? Math.min(retransmit, step.settings().backoffMillis())
                : retransmit;
    }

    /**
     * An operator wants a new epoch: this leadership ends, and the next tick, which brings what a
     * fresh leader's id is made of, probes without a pause. That the replicas hear a live leader,
     * this one, is no hindrance: its local replica is ours. Who does not serve is on its way to a
     * new epoch.
     */
    void onPromote(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        step.standBy("an operator asked for a new epoch");
        step.become(step.state().waiting(step.now(), step.state().retryState()));
    }

    private void probe(LeaderStep step) {
        long chance = step.state().clock().chance();
        Election begun = Election.begin(new Nonce(chance), step.now());
        step.become(step.state().probing(fresh(step, chance), begun));
        ask(step);
    }

    private static LeaderId fresh(LeaderStep step, long chance) {
        String name = step.localReplica() + "-" + Long.toString(chance & Long.MAX_VALUE, 36);
        return new LeaderId(step.localReplica(), name);
    }

    /** Asks every replica that has not answered. A repeated question is harmless. */
    void ask(LeaderStep step) {
        step.become(step.election().askedAt(step.now()));
        LeaderState s = step.state();
        Election e = s.election();
        for (ReplicaId to : s.phase() == LeaderPhase.FOUNDING ? founders(e) : step.present()) {
            if (s.phase() == LeaderPhase.PROBING && !e.probed().containsKey(to)) {
                step.send(to, new Probe(e.nonce(), s.id(), step.roster()));
            } else if (s.phase() == LeaderPhase.CAMPAIGNING && !e.grants().containsKey(to)) {
                step.send(to, new RequestVote(s.term(), s.id(), step.roster()));
            } else if (s.phase() == LeaderPhase.FOUNDING && !e.accepted().containsKey(to)) {
                step.send(to, new Message.Found(s.term(), s.id(), e.founding().orElseThrow()));
            }
        }
    }

    private static Set<ReplicaId> founders(Election e) {
        return e.founding().orElseThrow().voters().keySet();
    }

    /**
     * Moves the leader when the local replica is silent in several attempts, while a majority of
     * others answers. After a single attempt it may just be starting.
     */
    private void handOverIfSilent(LeaderStep step) {
        SortedMap<ReplicaId, ProbeAnswer> probed = step.election().probed();
        boolean often = step.state().retryState().failures() >= LocalReplicaFailure.ATTEMPTS;
        boolean failed = step.state().retryState().retry().isPresent();
        if ((often || failed) && LocalReplicaFailure.othersVote(step)) {
            String reason = "the replica on this node, " + step.localReplica() + ", does not vote";
            step.act(new LeaderAction.HandOver(reason));
            return;
        }
        if (step.state().phase() != LeaderPhase.PROBING) return;
        boolean led = probed.values().stream().anyMatch(answer -> answer.hears().isPresent());
        LogChoice choice = choice(step);
        String replica = "the replica on this node, " + step.localReplica() + ",";
        if (step.roster().isJoining() && !choice.mayVoteHere()) {
            step.act(new LeaderAction.HandOver(replica + " cannot bootstrap a group"));
        }
        if (led || choice.anywhere().isEmpty()) return;
        if (!probed.containsKey(step.localReplica())) {
            if (often) step.act(new LeaderAction.HandOver(replica + " does not answer"));
        } else if (choice.here().isEmpty()) {
            // Others have a lower log, which names voters that do answer.
            String reason = replica + " has a log whose new voters do not answer";
            step.act(new LeaderAction.HandOver(reason));
        }
    }

    private LogChoice choice(LeaderStep step) {
        List<LogSummary> answers = LogSummary.ofAll(step.election().probed());
        return new LogChoice(rules, step.localReplica(), answers);
    }

    void onProbeAnswer(LeaderStep step, ProbeAnswer m) {
        if (!m.nonce().equals(step.election().nonce())) return;
        Optional<LeaderId> heard = other(step, m);
        if (heard.filter(leader -> isGone(step, leader)).isPresent()) {
            // That replica finds out in a moment, and is asked again at the next tick.
            askSoon(step);
            return;
        }
        step.become(step.election().probed(m));
        Election e = step.election();
        if (!e.probed().containsKey(step.localReplica())) return;
        LogChoice choice = choice(step);
        boolean quorum = electorate(step, choice).isMetBy(e.probed().keySet());
        if (!quorum && choice.anywhere().isEmpty()) return;
        for (ProbeAnswer answer : e.probed().values()) {
            // Leader stickiness: who hears a live leader is not to be disturbed.
            Optional<LeaderId> other = other(step, answer);
            if (other.isPresent()) {
                step.standBy(other.get(), answer.from().replica());
                return;
            }
        }
        if (mayWin(step, choice)) campaign(step);
        else handOverIfUnfit(step, choice);
    }

    /** The leader elsewhere that the replica hears, unless that one made room for this. */
    private static Optional<LeaderId> other(LeaderStep step, ProbeAnswer answer) {
        return answer.hears()
                .filter(leader -> !leader.replica().equals(step.localReplica()))
                .filter(leader -> !step.state().resigned().equals(Optional.of(leader)));
    }

    /** Who is heard for longer than news may take is there, whatever this node was told. */
    private static boolean isGone(LeaderStep step, LeaderId leader) {
        long probesFor = step.now() - step.state().sinceMillis();
        return !leader.equals(LeaderId.SPENT)
                && step.isGone(leader.replica())
                && probesFor < step.settings().electionTimeoutMillis() / 2;
    }

    private static void askSoon(LeaderStep step) {
        step.become(step.election().askedAt(step.now() - step.settings().retransmitMillis()));
    }

    /** The voters of the highest log that is known; those configured while there is no group. */
    private Quorum electorate(LeaderStep step, LogChoice choice) {
        return choice.members().map(rules::quorum).orElseGet(() -> step.roster().majority());
    }

    /** Whether enough voters answered. A campaign without them would only use up a term. */
    private static boolean mayWin(LeaderStep step, LogChoice choice) {
        if (choice.whole().isPresent()) return true;
        SortedMap<ReplicaId, ProbeAnswer> probed = step.election().probed();
        return !step.roster().isJoining()
                && probed.keySet().containsAll(step.present())
                && LogSummary.origin(LogSummary.ofAll(probed)).isPresent();
    }

    /** Moves the leader when the local replica cannot lead, while a majority of others could. */
    private static void handOverIfUnfit(LeaderStep step, LogChoice choice) {
        Optional<LogSummary> log = choice.anywhere();
        if (log.isEmpty() || choice.isVoterHere(log.get())) return;
        String reason = "the replica on this node, " + step.localReplica() + ", is not a voter now";
        step.act(new LeaderAction.HandOver(reason));
        step.stepDown(reason);
    }

    private void campaign(LeaderStep step) {
        Term highest = step.state().highest().max(step.state().term());
        step.become(step.state().with(highest.next()).in(LeaderPhase.CAMPAIGNING));
        ask(step);
    }

    /** Each vote counts once. The local replica's must be among them. */
    void onGranted(LeaderStep step, Granted m) {
        if (!m.term().equals(step.state().term())) return;
        step.become(step.election().granted(m));
        recovery.judge(step);
        if (step.state().phase() == LeaderPhase.CAMPAIGNING) giveUpIfLost(step, unanswered(step));
    }

    void onVoteTaken(LeaderStep step, VoteTaken m) {
        if (!m.term().equals(step.state().term())) return;
        step.become(step.election().taken(m.from().replica(), m.takenBy()));
        giveUpIfLost(step, unanswered(step));
    }

    private static Set<ReplicaId> unanswered(LeaderStep step) {
        Set<ReplicaId> unanswered = new TreeSet<>(step.present());
        unanswered.removeIf(step::isGone);
        unanswered.removeAll(step.election().grants().keySet());
        unanswered.removeAll(step.election().taken().keySet());
        return unanswered;
    }

    /**
     * Once others have too many votes for this candidate to win. If none of them can win either,
     * the first in the order of names campaigns again at once. Who gives up leaves the others the
     * time to serve.
     *
     * @param open who may still vote for any of them
     */
    private void giveUpIfLost(LeaderStep step, Set<ReplicaId> open) {
        SortedMap<ReplicaId, LeaderId> taken = step.election().taken();
        if (taken.isEmpty()) return;
        Quorum needed = needed(step);
        Set<ReplicaId> granted = step.election().grants().keySet();
        Set<ReplicaId> own = new TreeSet<>(open);
        own.addAll(granted);
        if (needed.isMetBy(own)) {
            // Only the vote of its own replica is missing, and nobody else can win.
            boolean missed = taken.containsKey(step.localReplica()) && needed.isMetBy(granted);
            if (missed) campaignAgain(step);
            return;
        }
        List<LeaderId> rivals = taken.values().stream().distinct().toList();
        boolean first = true;
        boolean won = false;
        boolean mayWin = false;
        for (LeaderId rival : rivals) {
            Set<ReplicaId> votes = new TreeSet<>(taken.keySet());
            votes.removeIf(by -> !taken.get(by).equals(rival));
            won |= needed.isMetBy(votes);
            votes.addAll(open);
            mayWin |= needed.isMetBy(votes);
            first &= step.localReplica().compareTo(rival.replica()) < 0;
        }
        if (!won && mayWin) return;
        if (!won && first) {
            campaignAgain(step);
            return;
        }
        String names = rivals.stream().map(LeaderId::name).collect(joining(", "));
        step.makeWay("epoch " + step.state().term() + " went to " + names);
    }

    /** In the next term, and as another leader: no vote of this term counts there. */
    private void campaignAgain(LeaderStep step) {
        LeaderState s = step.state();
        LeaderId fresh = fresh(step, s.clock().chance() + s.term().value());
        step.become(s.probing(fresh, s.election().anew()));
        campaign(step);
    }

    /** Founding a group needs all votes. */
    private Quorum needed(LeaderStep step) {
        List<ReplicaId> founders = step.roster().voters();
        return choice(step)
                .members()
                .map(rules::quorum)
                .orElseGet(() -> new Quorum(founders, founders.size()));
    }

    /** Noted for people; only a fetch refused ends the attempt. */
    void onRefused(LeaderStep step, Refused m) {
        step.become(step.election().refused(m.from().replica(), m.reason()));
        if (m.boundary() == Boundary.FETCH && step.state().phase() == LeaderPhase.RECOVERING) {
            step.stepDown("the log of " + m.from().replica() + " changed while it was read");
        }
        // The vote may still be held for the lease of the leader that made room.
        boolean campaigns = step.state().phase() == LeaderPhase.CAMPAIGNING;
        if (campaigns && step.state().resigned().isPresent()) askSoon(step);
    }
}
