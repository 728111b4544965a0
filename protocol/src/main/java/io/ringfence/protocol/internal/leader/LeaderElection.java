package io.ringfence.protocol.internal.leader;

import static java.util.stream.Collectors.joining;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Message.Probe;
import io.ringfence.protocol.internal.message.Message.RequestVote;
import io.ringfence.protocol.internal.message.Response.Granted;
import io.ringfence.protocol.internal.message.Response.ProbeAnswer;
import io.ringfence.protocol.internal.message.Response.Refused;
import io.ringfence.protocol.internal.message.Response.VoteTaken;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Nonce;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** The rules of the pre-vote and of the campaign for votes. */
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
        if (step.now() - s.election().askedAtMillis() < resendMillis(step)) return;
        // A replica that has not responded by now may never vote, so stop counting on it.
        if (s.phase() == LeaderPhase.CAMPAIGNING) giveUpIfLost(step, Collections.emptySortedSet());
        if (step.state().phase() == s.phase() && step.state().id().equals(s.id())) {
            sendRequests(step);
        }
    }

    /** Pre-votes are resent sooner: they are cheap, and a starting node may have missed one. */
    private static long resendMillis(LeaderStep step) {
        long retransmit = step.settings().retransmitMillis();
        return step.state().phase() == LeaderPhase.PROBING
                ? Math.min(retransmit, step.settings().backoffMillis())
                : retransmit;
    }

    /**
     * Forces a new epoch at an operator's request. The leader steps down, and starts a pre-vote
     * without backoff at the next tick, which supplies the random bits for a new leader id. Recent
     * heartbeats do not block that pre-vote, because they came from this node. A leader that is not
     * serving ignores the request, since it is already heading for a new epoch.
     */
    void onPromote(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        step.standBy("an operator asked for a new epoch");
        step.become(step.state().waiting(step.now(), step.state().retryState()));
    }

    private void probe(LeaderStep step) {
        long chance = step.state().clock().chance();
        Election started = Election.initial(new Nonce(chance), step.now());
        step.become(step.state().probing(newLeaderId(step, chance), started));
        sendRequests(step);
    }

    private static LeaderId newLeaderId(LeaderStep step, long chance) {
        String name = step.localReplica() + "-" + Long.toString(chance & Long.MAX_VALUE, 36);
        return new LeaderId(step.localReplica(), name);
    }

    /** Sends the current phase's request to each replica that has not responded. Idempotent. */
    void sendRequests(LeaderStep step) {
        step.become(step.election().askedAt(step.now()));
        LeaderState s = step.state();
        Election e = s.election();
        for (ReplicaId to :
                s.phase() == LeaderPhase.FOUNDING ? initialVoters(e) : step.knownReplicas()) {
            if (s.phase() == LeaderPhase.PROBING && !e.probed().containsKey(to)) {
                step.send(to, new Probe(e.nonce(), s.id(), step.roster()));
            } else if (s.phase() == LeaderPhase.CAMPAIGNING && !e.grants().containsKey(to)) {
                step.send(to, new RequestVote(s.term(), s.id(), step.roster()));
            } else if (s.phase() == LeaderPhase.FOUNDING && !e.accepted().containsKey(to)) {
                step.send(to, new Message.Found(s.term(), s.id(), e.founding().orElseThrow()));
            }
        }
    }

    private static Set<ReplicaId> initialVoters(Election e) {
        return e.founding().orElseThrow().voters().keySet();
    }

    /**
     * Transfers leadership if the local replica is unresponsive in several attempts, while a
     * majority of the others responds. After a single attempt, it may still be starting.
     */
    private void handOverIfSilent(LeaderStep step) {
        SortedMap<ReplicaId, ProbeAnswer> probed = step.election().probed();
        boolean repeated = step.state().retryState().failures() >= LocalReplicaFailure.ATTEMPTS;
        boolean failed = step.state().retryState().retry().isPresent();
        if ((repeated || failed) && LocalReplicaFailure.othersVote(step)) {
            String reason = "the replica on this node, " + step.localReplica() + ", does not vote";
            step.act(new LeaderAction.HandOver(reason));
            return;
        }
        if (step.state().phase() != LeaderPhase.PROBING) return;
        boolean led = probed.values().stream().anyMatch(response -> response.hears().isPresent());
        LogChoice choice = choice(step);
        String replica = "the replica on this node, " + step.localReplica() + ",";
        if (step.roster().isJoining() && !choice.mayVoteHere()) {
            step.act(new LeaderAction.HandOver(replica + " cannot bootstrap a group"));
        }
        if (led || choice.anywhere().isEmpty()) return;
        if (!probed.containsKey(step.localReplica())) {
            if (repeated) step.act(new LeaderAction.HandOver(replica + " does not answer"));
        } else if (choice.here().isEmpty()) {
            // Other replicas have a less up-to-date log, whose voters do respond.
            String reason = replica + " has a log whose new voters do not respond";
            step.act(new LeaderAction.HandOver(reason));
        }
    }

    private LogChoice choice(LeaderStep step) {
        List<LogSummary> answers = LogSummary.ofAll(step.election().probed());
        return new LogChoice(rules, step.localReplica(), answers);
    }

    void onProbeAnswer(LeaderStep step, ProbeAnswer m) {
        if (!m.nonce().equals(step.election().nonce())) return;
        Optional<LeaderId> heard = remoteLeader(step, m);
        if (heard.filter(leader -> isGone(step, leader)).isPresent()) {
            // That replica will soon learn that its leader is gone. Retry at the next tick.
            resendAtNextTick(step);
            return;
        }
        step.become(step.election().probed(m));
        Election e = step.election();
        if (!e.probed().containsKey(step.localReplica())) return;
        LogChoice choice = choice(step);
        boolean quorum = electorate(step, choice).isMetBy(e.probed().keySet());
        if (!quorum && choice.anywhere().isEmpty()) return;
        for (ProbeAnswer response : e.probed().values()) {
            // Leader stickiness: do not disrupt a replica that has a live leader.
            Optional<LeaderId> other = remoteLeader(step, response);
            if (other.isPresent()) {
                step.standBy(other.get(), response.from().replica());
                return;
            }
        }
        if (mayWin(step, choice)) campaign(step);
        else if (lacksOnlyConsent(step)) step.stepDown(NotServingReasons.notElected(step.state()));
        else handOverIfUnfit(step, choice);
    }

    /** No further response can come, so the candidate reports the objections at once. */
    private static boolean lacksOnlyConsent(LeaderStep step) {
        return step.election().probed().keySet().containsAll(step.knownReplicas())
                && NotServingReasons.objections(step.election()).isPresent();
    }

    /** The remote leader that the replica follows, unless it has resigned in favour of this one. */
    private static Optional<LeaderId> remoteLeader(LeaderStep step, ProbeAnswer response) {
        return response.hears()
                .filter(leader -> !leader.replica().equals(step.localReplica()))
                .filter(leader -> !step.state().resigned().equals(Optional.of(leader)));
    }

    /**
     * Whether the leader's node has left the cluster. A leader that replicas still report after
     * half an election timeout is assumed alive, whatever the cluster membership says.
     */
    private static boolean isGone(LeaderStep step, LeaderId leader) {
        long probesFor = step.now() - step.state().sinceMillis();
        return !leader.equals(LeaderId.SPENT)
                && step.isGone(leader.replica())
                && probesFor < step.settings().electionTimeoutMillis() / 2;
    }

    private static void resendAtNextTick(LeaderStep step) {
        step.become(step.election().askedAt(step.now() - step.settings().retransmitMillis()));
    }

    /** The quorum of the best known log, or of the configured voters before bootstrap. */
    private Quorum electorate(LeaderStep step, LogChoice choice) {
        return choice.members().map(rules::quorum).orElseGet(() -> step.roster().majority());
    }

    /** Whether enough voters responded. A campaign without them would only waste a term. */
    private boolean mayWin(LeaderStep step, LogChoice choice) {
        if (choice.adoptable().isPresent()) return true;
        SortedMap<ReplicaId, ProbeAnswer> probed = step.election().probed();
        return !step.roster().isJoining()
                && probed.keySet().containsAll(step.knownReplicas())
                && recovery.origin(step, LogSummary.ofAll(probed)).isPresent();
    }

    /** Transfers leadership if the local replica is not a voter, while another node could lead. */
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
        sendRequests(step);
    }

    /** Each vote counts once. The local replica's must be among them. */
    void onGranted(LeaderStep step, Granted m) {
        if (!m.term().equals(step.state().term())) return;
        step.become(step.election().granted(m));
        recovery.evaluateVotes(step);
        if (step.state().phase() == LeaderPhase.CAMPAIGNING) giveUpIfLost(step, unanswered(step));
    }

    void onVoteTaken(LeaderStep step, VoteTaken m) {
        if (!m.term().equals(step.state().term())) return;
        step.become(step.election().taken(m.from().replica(), m.takenBy()));
        giveUpIfLost(step, unanswered(step));
    }

    private static Set<ReplicaId> unanswered(LeaderStep step) {
        Set<ReplicaId> unanswered = new TreeSet<>(step.knownReplicas());
        unanswered.removeIf(step::isGone);
        unanswered.removeAll(step.election().grants().keySet());
        unanswered.removeAll(step.election().taken().keySet());
        return unanswered;
    }

    /**
     * Handles a campaign that can no longer win, because too many votes went to rivals. If no rival
     * can win either (a split vote), the candidate with the lowest replica id campaigns again at
     * once. A candidate that gives up backs off, so that the winner has time to start serving.
     *
     * @param open the replicas that may still vote for any candidate
     */
    private void giveUpIfLost(LeaderStep step, Set<ReplicaId> open) {
        SortedMap<ReplicaId, LeaderId> taken = step.election().taken();
        if (taken.isEmpty()) return;
        Quorum needed = needed(step);
        Set<ReplicaId> granted = step.election().grants().keySet();
        Set<ReplicaId> own = new TreeSet<>(open);
        own.addAll(granted);
        if (needed.isMetBy(own)) {
            // If only the local replica's vote is missing, no rival can win either.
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
        step.yieldToRival("epoch " + step.state().term() + " went to " + names);
    }

    /** Campaigns in the next term under a new leader id, so that no earlier vote counts. */
    private void campaignAgain(LeaderStep step) {
        LeaderState s = step.state();
        LeaderId fresh = newLeaderId(step, s.clock().chance() + s.term().value());
        step.become(s.probing(fresh, s.election().withoutVotes()));
        campaign(step);
    }

    /** Bootstrap needs the votes of all initial voters. */
    private Quorum needed(LeaderStep step) {
        List<ReplicaId> founders = step.roster().voters();
        return choice(step)
                .members()
                .map(rules::quorum)
                .orElseGet(() -> new Quorum(founders, founders.size()));
    }

    /** Records the reason for diagnostics. Only a rejected log fetch aborts the attempt. */
    void onRefused(LeaderStep step, Refused m) {
        step.become(step.election().refused(m.from().replica(), m.reason()));
        if (m.boundary() == Boundary.FETCH && step.state().phase() == LeaderPhase.RECOVERING) {
            step.stepDown("the log of " + m.from().replica() + " changed while it was read");
        }
        // The vote may still be held for the read lease of the leader that resigned.
        boolean campaigns = step.state().phase() == LeaderPhase.CAMPAIGNING;
        if (campaigns && step.state().resigned().isPresent()) resendAtNextTick(step);
    }
}
