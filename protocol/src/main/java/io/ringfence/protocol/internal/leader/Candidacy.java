package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Decides when a node starts a leader for its group. Each voter's node decides locally, and the
 * election determines which leader serves. Election timeouts are staggered, so that usually only
 * one node campaigns: the nodes take turns in the order of their replica ids, with the lost
 * leader's node last. No turn starts while another node's candidate makes progress ({@link
 * Candidates}).
 *
 * @param lookedAtMillis the time of the last check; a long gap means that the process was paused
 * @param awakeSinceMillis the end of the last pause, during which no heartbeat could arrive
 * @param missingSinceMillis when the leader was found missing; empty while heartbeats arrive
 * @param restsUntilMillis the end of the backoff before this node may start another leader
 * @param attempts the number of consecutive failed attempts to start a leader
 * @param unfit whether the last local leader stopped because of its replica, and that replica has
 *     written no entry since
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record Candidacy(
        Times times,
        long lookedAtMillis,
        long awakeSinceMillis,
        OptionalLong missingSinceMillis,
        long restsUntilMillis,
        int attempts,
        boolean unfit) {
    /**
     * Bootstrap needs all voters, so the first one is certain to be up. A turn then lasts this many
     * election timeouts, because a second candidate would only disrupt the first.
     */
    private static final int FOUNDING_TURNS = 8;

    private static final int DOUBLINGS_MAX = 10;

    /**
     * The timeouts, in milliseconds.
     *
     * @param silence the time without heartbeats after which a leader is considered lost
     * @param turn the head start that each node has over the next one
     * @param election the time that a candidate has for each step, and a successor for its first
     * @param backoff the shortest pause after a failed attempt
     */
    public record Times(long silence, long turn, long election, long backoff) {}

    /**
     * A node's current view of its group.
     *
     * @param randomBits fresh random bits
     * @param heardAtMillis when the replica last heard from a leader that may still be alive
     * @param awaitedUntilMillis see {@link Candidates#awaitedUntilMillis}
     * @param before the number of nodes whose turn precedes this node's: see {@link
     *     Candidacy#before}
     * @param founded whether the replica belongs to a bootstrapped group
     */
    public record Observation(
            long nowMillis,
            long randomBits,
            OptionalLong heardAtMillis,
            long awaitedUntilMillis,
            int before,
            boolean founded) {}

    /** The initial state, once the replica has recovered from its journal. */
    public static Candidacy initial(Times times, Observation observed) {
        long now = observed.nowMillis();
        return new Candidacy(times, now, now, OptionalLong.empty(), 0, 0, false);
    }

    /** Updates leader failure detection. Called periodically while this node runs no leader. */
    public Candidacy on(Observation observed) {
        CandidacyBuilder draft = CandidacyBuilder.builder(this);
        long now = observed.nowMillis();
        if (now - lookedAtMillis > times.silence() / 2) draft.awakeSinceMillis(now);
        draft.lookedAtMillis(now);
        if (isLeaderAlive(observed, draft.awakeSinceMillis())) {
            draft.missingSinceMillis(OptionalLong.empty());
            draft.restsUntilMillis(0);
            draft.attempts(0);
        } else if (missingSinceMillis.isEmpty()) {
            draft.missingSinceMillis(OptionalLong.of(now));
        }
        return draft.build();
    }

    private boolean isLeaderAlive(Observation observed, long awakeSinceMillis) {
        if (observed.heardAtMillis().isEmpty()) return false;
        long heardAt = observed.heardAtMillis().getAsLong();
        long silentSince = Math.max(heardAt, awakeSinceMillis);
        return observed.nowMillis() - silentSince < times.silence();
    }

    /** Whether it is this node's turn to start a leader. */
    public boolean isDue(Observation observed) {
        if (missingSinceMillis.isEmpty() || observed.nowMillis() < restsUntilMillis) return false;
        long turn = observed.founded() ? times.turn() : FOUNDING_TURNS * times.election();
        // A node whose replica is unfit to lead campaigns only if no other node does.
        long others = unfit ? times.election() : 0;
        long since = Math.max(missingSinceMillis.getAsLong(), observed.awaitedUntilMillis());
        return observed.nowMillis() >= since + observed.before() * turn + others;
    }

    /** The leader's process has exited, or the cluster has removed its node. */
    public Candidacy lost(long nowMillis) {
        CandidacyBuilder draft = CandidacyBuilder.builder(this);
        long since = missingSinceMillis.orElse(nowMillis);
        draft.missingSinceMillis(OptionalLong.of(Math.min(since, nowMillis)));
        draft.restsUntilMillis(0);
        return draft.build();
    }

    /** The leader has stopped. Its successor, if any, gets one election timeout to start. */
    public Candidacy stopped(long nowMillis) {
        return missingSinceMillis.isPresent() ? this : lost(nowMillis + times.election());
    }

    /**
     * The local leader has stopped because another leader is alive. The backoff doubles with each
     * attempt, and half of it is random jitter.
     */
    public Candidacy attemptFailed(Observation observed) {
        long doubled = times.backoff() << Math.min(attempts, DOUBLINGS_MAX);
        long pause = Math.min(doubled, times.silence());
        return CandidacyBuilder.builder(this)
                .lookedAtMillis(observed.nowMillis())
                .missingSinceMillis(OptionalLong.empty())
                .restsUntilMillis(
                        observed.nowMillis()
                                + pause / 2
                                + Math.floorMod(observed.randomBits(), pause / 2 + 1))
                .attempts(attempts + 1)
                .build();
    }

    /** The local leader has led and then stopped. Leaves time for a successor, if one is up. */
    public Candidacy resigned(Observation observed) {
        return observed.before() > 0 ? stopped(observed.nowMillis()) : this;
    }

    /** The local leader has stopped because its replica is unfit to lead. */
    public Candidacy endedUnfit(Observation observed) {
        return CandidacyBuilder.builder(attemptFailed(observed)).unfit(true).build();
    }

    /** The replica has written entries again, so it is no longer considered unfit. */
    public Candidacy wrote() {
        return CandidacyBuilder.builder(this).unfit(false).build();
    }

    /** A voter's node has joined the cluster. Cancels the backoff, as a quorum may now be up. */
    public Candidacy joined() {
        return CandidacyBuilder.builder(this).restsUntilMillis(0).build();
    }

    /**
     * The number of nodes whose turn precedes that of {@code replica}.
     *
     * @param down the replicas whose nodes are known to be unable to start a leader
     * @param lost the replica whose node ran the last leader
     * @param founded whether the group is bootstrapped. Until then, nodes that are not up yet keep
     *     their turns, because bootstrap needs them too
     */
    public static int before(
            ReplicaId replica,
            Collection<ReplicaId> voters,
            Collection<ReplicaId> down,
            Optional<ReplicaId> lost,
            boolean founded) {
        boolean last = lost.equals(Optional.of(replica));
        TreeSet<ReplicaId> others = new TreeSet<>(voters);
        if (!last) lost.ifPresent(others::remove);
        if (founded) others.removeAll(down);
        others.remove(replica);
        return last ? others.size() : others.headSet(replica).size();
    }
}
