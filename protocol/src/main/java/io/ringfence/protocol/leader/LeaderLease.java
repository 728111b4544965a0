package io.ringfence.protocol.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Moment;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Local.LeaseRead;
import io.ringfence.protocol.message.Message.HoldVote;
import io.ringfence.protocol.message.Response.VoteHeld;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of reads by lease: while a quorum holds its votes for this leader, no other can be
 * elected, and it answers reads without asking anybody.
 */
final class LeaderLease {
    /** So often is a lease renewed in its length. */
    private static final int RENEWALS = 4;

    private final SafetyRules rules;
    private final LeaderReads reads;
    private final long leaseMillis;

    /**
     * @param leaseMillis 0 for a group without lease reads: it asks for nothing
     */
    LeaderLease(SafetyRules rules, LeaderReads reads, long leaseMillis) {
        this.rules = rules;
        this.reads = reads;
        this.leaseMillis = leaseMillis;
    }

    /** Then time also passes while there are no reads. */
    boolean isOffered() {
        return leaseMillis > 0;
    }

    void onTick(LeaderStep step) {
        ReadLease lease = step.state().reads().lease();
        boolean leads = step.state().phase() == LeaderPhase.SERVING;
        if (leaseMillis == 0 || !leads || lease.over()) return;
        Moment now = step.state().clock().moment();
        boolean fresh =
                lease.lastSent().filter(s -> s.isWithin(leaseMillis / RENEWALS, now)).isPresent();
        if (fresh) return;
        become(step, lease.asking(now, RENEWALS));
        say(step, leaseMillis);
    }

    private static void become(LeaderStep step, ReadLease lease) {
        step.become(step.state().with(step.state().reads().with(lease)));
    }

    private static void say(LeaderStep step, long millis) {
        LeaderState s = step.state();
        Round round = s.reads().lease().round();
        for (Progress p : step.replication().progress().values()) {
            step.send(p.replica(), new HoldVote(s.term(), s.id(), p.stream(), round, millis));
        }
    }

    /**
     * The vote was held when the answer was written, so from before the question arrived on. It is
     * held whatever became of the stream since, because a replica that restarts holds its vote.
     */
    void onVoteHeld(LeaderStep step, VoteHeld m) {
        ReadLease lease = step.state().reads().lease();
        Moment sent = lease.sent().get(m.round());
        if (sent == null) {
            step.become(step.state().late());
            return;
        }
        Moment from = rules.leaseBegins(sent, step.state().clock().moment());
        become(step, lease.holding(new ReadLease.Held(m.from(), from)));
    }

    /**
     * The read brings the time at which it is looked at: the last tick may be from before a pause.
     * Without a lease it is confirmed like any other.
     */
    void onLeaseRead(LeaderStep step, LeaseRead m) {
        boolean leads = step.state().phase() == LeaderPhase.SERVING;
        if (leads && isHeld(step, rules.readAt(step.state().clock().moment(), m))) {
            Index commit = step.replication().commitIndex();
            step.act(new LeaderAction.AnswerRead(m.request(), commit));
            become(step, step.state().reads().lease().answering());
        } else {
            reads.onRead(step, new Local.Read(m.request()));
        }
    }

    private boolean isHeld(LeaderStep step, Moment now) {
        return begins(step).filter(from -> from.isWithin(leaseMillis, now)).isPresent();
    }

    /**
     * When a majority began to hold its votes. The local replica has to be among them, so that
     * another process that becomes this replica waits for its lease too.
     */
    private Optional<Moment> begins(LeaderStep step) {
        Replication r = step.replication();
        Members voters = rules.leaseVoters(step.members(), r.founding());
        Map<ReplicaId, Moment> held = new TreeMap<>();
        for (ReadLease.Held vote : step.state().reads().lease().held().values()) {
            if (!rules.acknowledgementCounts(vote.by(), voters)) continue;
            held.put(vote.by().replica(), vote.from());
        }
        Optional<Moment> localReplica = Optional.ofNullable(held.get(step.localReplica()));
        return rules.quorum(voters).reached(held).flatMap(m -> localReplica.map(m::earlier));
    }

    /**
     * The next leader need not wait for this lease. Reads that it allowed stay right, because they
     * saw the newest state at their time.
     */
    static void end(LeaderStep step) {
        if (!step.state().reads().lease().isAsked()) return;
        say(step, 0);
        become(step, step.state().reads().lease().ended());
    }

    /** The leader is moving, and continues without a lease until then. */
    void onEndLease(LeaderStep step) {
        if (!step.state().phase().replicates()) return;
        end(step);
        become(step, step.state().reads().lease().ended());
    }
}
