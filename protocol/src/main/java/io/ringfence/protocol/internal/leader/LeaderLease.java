package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Local.LeaseRead;
import io.ringfence.protocol.internal.message.Message.HoldVote;
import io.ringfence.protocol.internal.message.Response.VoteHeld;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Round;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of lease reads. While a quorum holds its votes for this leader, no other leader can be
 * elected, so reads are served without contacting the replicas.
 */
final class LeaderLease {
    /** The number of renewals per lease duration. */
    private static final int RENEWALS = 4;

    private final SafetyRules rules;
    private final LeaderReads reads;
    private final long leaseMillis;

    /**
     * @param leaseMillis 0 disables lease reads
     */
    LeaderLease(SafetyRules rules, LeaderReads reads, long leaseMillis) {
        this.rules = rules;
        this.reads = reads;
        this.leaseMillis = leaseMillis;
    }

    /** If so, the leader needs ticks for renewals even while the group is idle. */
    boolean isEnabled() {
        return leaseMillis > 0;
    }

    void onTick(LeaderStep step) {
        ReadLease lease = step.state().reads().lease();
        boolean leads = step.state().phase() == LeaderPhase.SERVING;
        if (leaseMillis == 0 || !leads || lease.released()) return;
        Moment now = step.state().clock().moment();
        boolean fresh =
                lease.lastSent().filter(s -> s.isWithin(leaseMillis / RENEWALS, now)).isPresent();
        if (fresh) return;
        become(step, lease.renewing(now, RENEWALS));
        sendHoldVote(step, leaseMillis);
    }

    private static void become(LeaderStep step, ReadLease lease) {
        step.become(step.state().with(step.state().reads().with(lease)));
    }

    private static void sendHoldVote(LeaderStep step, long millis) {
        LeaderState s = step.state();
        Round round = s.reads().lease().round();
        for (Progress p : step.replication().progress().values()) {
            step.send(p.replica(), new HoldVote(s.term(), s.id(), p.stream(), round, millis));
        }
    }

    /**
     * The lease counts from when the request was sent, which precedes the replica's promise. The
     * promise survives the stream, because a replica that restarts keeps holding its vote.
     */
    void onVoteHeld(LeaderStep step, VoteHeld m) {
        ReadLease lease = step.state().reads().lease();
        Moment sent = lease.sent().get(m.round());
        if (sent == null) {
            step.become(step.state().countLateResponse());
            return;
        }
        Moment from = rules.leaseStart(sent, step.state().clock().moment());
        become(step, lease.holding(new ReadLease.Held(m.from(), from)));
    }

    /**
     * The read carries its own timestamp, because the last tick may predate a process pause.
     * Without a valid lease, it falls back to a quorum read.
     */
    void onLeaseRead(LeaderStep step, LeaseRead m) {
        boolean leads = step.state().phase() == LeaderPhase.SERVING;
        Moment now = rules.readAt(step.state().clock().moment(), m);
        if (leads && isHeld(step, now)) {
            Index last = step.replication().log().lastId().index();
            reads.allow(step, m.request(), last, LeaderReads.time(step.state(), now.nowMillis()));
            become(step, step.state().reads().lease().answering());
        } else {
            reads.onRead(step, new Local.Read(m.request()));
        }
    }

    private boolean isHeld(LeaderStep step, Moment now) {
        return leaseStart(step).filter(from -> from.isWithin(leaseMillis, now)).isPresent();
    }

    /**
     * The time since which a majority has held its votes. The majority must include the local
     * replica, so that another process that takes over this replica also waits for the lease.
     */
    private Optional<Moment> leaseStart(LeaderStep step) {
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
     * Releases the lease, so that the next leader need not wait for it. Reads already allowed under
     * it stay linearizable, because they saw the newest state at their time.
     */
    static void end(LeaderStep step) {
        if (!step.state().reads().lease().wasRequested()) return;
        sendHoldVote(step, 0);
        become(step, step.state().reads().lease().ended());
    }

    /** A leadership transfer has started. The leader continues without a lease. */
    void onEndLease(LeaderStep step) {
        if (!step.state().phase().replicates()) return;
        end(step);
        become(step, step.state().reads().lease().ended());
    }
}
