package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The state of a leader. It is lost with the process, and rebuilt from the replicas.
 *
 * @param sinceMillis when the phase started, or last made progress
 * @param wakeAtMillis when a waiting leader starts its next pre-vote
 * @param term the term of the campaign, which becomes the leader's epoch
 * @param id a new one for each campaign
 * @param highest the highest term seen in any response
 * @param serving the last published serving state
 * @param present the replicas whose nodes are in the cluster, as last reported by this node
 * @param resigned the leader that stepped down in favour of this one, if any
 * @param wallClocks what the other replicas reported since the last pre-vote
 * @param groupRelease present for the leader of a partition
 * @param lateAnswers the number of ignored responses to an older campaign, stream or epoch
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record LeaderState(
        Seat seat,
        Clock clock,
        LeaderPhase phase,
        long sinceMillis,
        long wakeAtMillis,
        RetryState retryState,
        Term term,
        LeaderId id,
        Term highest,
        ServingState serving,
        Election election,
        Optional<Replication> replication,
        Reads reads,
        SortedSet<ReplicaId> present,
        Optional<LeaderId> resigned,
        WallClocks wallClocks,
        Optional<Local.GroupRelease> groupRelease,
        long lateAnswers) {
    /** The leader's group, local replica and settings, which never change. */
    public record Seat(Roster roster, ReplicaId localReplica, LeaderSettings settings) {}

    /** The time at which the clocks were last read, and the random bits of the last tick. */
    public record Clock(long nowMillis, long wallMillis, long chance) {
        Moment moment() {
            return new Moment(nowMillis, wallMillis);
        }
    }

    /** A leader before its first tick. */
    public static LeaderState blank(
            Roster roster, ReplicaId localReplica, LeaderSettings settings) {
        return new LeaderState(
                new Seat(roster, localReplica, settings),
                new Clock(0, 0, 0),
                LeaderPhase.WAITING,
                0,
                0,
                RetryState.NONE,
                Term.ZERO,
                new LeaderId(localReplica, "none"),
                Term.ZERO,
                new ServingState.NotServing("starting"),
                Election.initial(new Nonce(0), 0),
                Optional.empty(),
                Reads.NONE,
                Collections.emptySortedSet(),
                Optional.empty(),
                WallClocks.NONE,
                Optional.empty(),
                0);
    }

    /** The configured voters, and all replicas whose nodes are in the cluster. */
    SortedSet<ReplicaId> knownReplicas() {
        SortedSet<ReplicaId> all = new TreeSet<>(seat.roster().voters());
        all.addAll(present);
        return all;
    }

    /** Whether this leader's term is newer than {@code other}, whose leader it may supersede. */
    public boolean isAheadOf(Term other) {
        return other.isBefore(term);
    }

    /** The id of this epoch's no-op entry; empty unless the leader is serving. */
    public Optional<EntryId> fence() {
        if (phase != LeaderPhase.SERVING) return Optional.empty();
        return replication.map(r -> new EntryId(term, r.fence()));
    }

    /** The number of lease reads served in the current epoch. */
    public long readsByLease() {
        return reads.lease().answered();
    }

    LeaderState with(RetryState retryState) {
        return with(serving, retryState);
    }

    LeaderState with(Clock clock) {
        return LeaderStateBuilder.builder(this).clock(clock).build();
    }

    LeaderState with(WallClocks wallClocks) {
        return LeaderStateBuilder.builder(this).wallClocks(wallClocks).build();
    }

    LeaderState in(LeaderPhase phase) {
        return LeaderStateBuilder.builder(this).phase(phase).sinceMillis(clock.nowMillis()).build();
    }

    LeaderState waiting(long wakeAtMillis, RetryState retryState) {
        return LeaderStateBuilder.builder(this)
                .phase(LeaderPhase.WAITING)
                .sinceMillis(clock.nowMillis())
                .wakeAtMillis(wakeAtMillis)
                .retryState(retryState)
                .replication(Optional.empty())
                .reads(Reads.NONE)
                .build();
    }

    LeaderState probing(LeaderId id, Election election) {
        return LeaderStateBuilder.builder(this)
                .phase(LeaderPhase.PROBING)
                .sinceMillis(clock.nowMillis())
                .id(id)
                .election(election)
                .wallClocks(WallClocks.NONE)
                .replication(Optional.empty())
                .reads(Reads.NONE)
                .build();
    }

    LeaderState with(Term term) {
        return LeaderStateBuilder.builder(this).term(term).build();
    }

    LeaderState seen(Term answered) {
        if (!answered.isAfter(highest)) return this;
        return LeaderStateBuilder.builder(this).highest(answered).build();
    }

    LeaderState with(ServingState serving, RetryState retryState) {
        return LeaderStateBuilder.builder(this).retryState(retryState).serving(serving).build();
    }

    LeaderState with(Election election) {
        return LeaderStateBuilder.builder(this).election(election).build();
    }

    LeaderState with(Replication replication) {
        return LeaderStateBuilder.builder(this).replication(Optional.of(replication)).build();
    }

    LeaderState with(Reads reads) {
        return LeaderStateBuilder.builder(this).reads(reads).build();
    }

    LeaderState with(SortedSet<ReplicaId> present) {
        return LeaderStateBuilder.builder(this).present(present).build();
    }

    LeaderState with(Local.GroupRelease release) {
        return LeaderStateBuilder.builder(this).groupRelease(Optional.of(release)).build();
    }

    LeaderState succeeding(LeaderId resigned) {
        return LeaderStateBuilder.builder(this).resigned(Optional.of(resigned)).build();
    }

    LeaderState countLateResponse() {
        return LeaderStateBuilder.builder(this).lateAnswers(lateAnswers + 1).build();
    }
}
