package io.ringfence.protocol.leader;

import io.ringfence.protocol.ReplicaId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Decides when a node starts a leader of its group. The node of each voter decides that by itself,
 * and the votes decide which leader serves. The nodes take turns, so that most often only one
 * starts: in the order of their replicas' names, with the lost leader's node last. No turn begins
 * while another node's candidate makes progress ({@link Candidates}).
 *
 * @param lookedAtMillis when time passed last; much later means that the process was paused
 * @param awakeSinceMillis the end of the last pause, in which no leader could be heard
 * @param missingSinceMillis since when there is no leader; empty while one is heard
 * @param restsUntilMillis when this node may start another leader
 * @param attempts leaders that it started in vain, one after another
 * @param unfit whether the last leader here ended for its replica's sake, which has written no
 *     entry since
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
     * A group is founded by all voters, so the first one is there, and leads. Others that start a
     * leader as well would only be in its way.
     */
    private static final int FOUNDING_TURNS = 8;

    private static final int DOUBLINGS_MAX = 10;

    /**
     * All in milliseconds.
     *
     * @param silence after which a leader counts as lost
     * @param turn that each node has before the next one starts a leader too
     * @param election that a candidate has for each step, and a successor for its first one
     * @param backoff the shortest pause after a leader that was started in vain
     */
    public record Times(long silence, long turn, long election, long backoff) {}

    /**
     * What a node knows at a moment.
     *
     * @param chance fresh random bits
     * @param heardAtMillis when the replica last heard a leader that may be alive
     * @param awaitedUntilMillis see {@link Candidates#awaitedUntilMillis}
     * @param before how many nodes have their turn before this one: see {@link #before}
     * @param founded whether the replica belongs to a group; founding one needs all voters
     */
    public record Sight(
            long nowMillis,
            long chance,
            OptionalLong heardAtMillis,
            long awaitedUntilMillis,
            int before,
            boolean founded) {}

    /** When the replica has recovered. */
    public static Candidacy begin(Times times, Sight sight) {
        long now = sight.nowMillis();
        return new Candidacy(times, now, now, OptionalLong.empty(), 0, 0, false);
    }

    /** As time passes, while this node has no leader. */
    public Candidacy on(Sight sight) {
        CandidacyBuilder draft = CandidacyBuilder.builder(this);
        long now = sight.nowMillis();
        if (now - lookedAtMillis > times.silence() / 2) draft.awakeSinceMillis(now);
        draft.lookedAtMillis(now);
        if (isHeard(sight, draft.awakeSinceMillis())) {
            draft.missingSinceMillis(OptionalLong.empty());
            draft.restsUntilMillis(0);
            draft.attempts(0);
        } else if (missingSinceMillis.isEmpty()) {
            draft.missingSinceMillis(OptionalLong.of(now));
        }
        return draft.build();
    }

    private boolean isHeard(Sight sight, long awakeSinceMillis) {
        if (sight.heardAtMillis().isEmpty()) return false;
        long heardAt = sight.heardAtMillis().getAsLong();
        long silentSince = Math.max(heardAt, awakeSinceMillis);
        return sight.nowMillis() - silentSince < times.silence();
    }

    /** Whether it is this node's turn to start a leader. */
    public boolean isDue(Sight sight) {
        if (missingSinceMillis.isEmpty() || sight.nowMillis() < restsUntilMillis) return false;
        long turn = sight.founded() ? times.turn() : FOUNDING_TURNS * times.election();
        // What a node does that is not fit to lead is of use only when nobody else does it.
        long others = unfit ? times.election() : 0;
        long since = Math.max(missingSinceMillis.getAsLong(), sight.awaitedUntilMillis());
        return sight.nowMillis() >= since + sight.before() * turn + others;
    }

    /** The leader's process has ended, or the cluster took its node out. */
    public Candidacy lost(long nowMillis) {
        CandidacyBuilder draft = CandidacyBuilder.builder(this);
        long since = missingSinceMillis.orElse(nowMillis);
        draft.missingSinceMillis(OptionalLong.of(Math.min(since, nowMillis)));
        draft.restsUntilMillis(0);
        return draft.build();
    }

    /**
     * The leader has stopped. Most often it asked a node to take over, and that node may be slow to
     * start.
     */
    public Candidacy stopped(long nowMillis) {
        return missingSinceMillis.isPresent() ? this : lost(nowMillis + times.election());
    }

    /**
     * A leader that this node started has ended, because another one is alive. The pause doubles
     * with each attempt, and half of it is chance.
     */
    public Candidacy endedInVain(Sight sight) {
        long doubled = times.backoff() << Math.min(attempts, DOUBLINGS_MAX);
        long pause = Math.min(doubled, times.silence());
        return CandidacyBuilder.builder(this)
                .lookedAtMillis(sight.nowMillis())
                .missingSinceMillis(OptionalLong.empty())
                .restsUntilMillis(
                        sight.nowMillis()
                                + pause / 2
                                + Math.floorMod(sight.chance(), pause / 2 + 1))
                .attempts(attempts + 1)
                .build();
    }

    /** This node's leader has led, and has stopped. If another voter runs, it is the successor. */
    public Candidacy resigned(Sight sight) {
        return sight.before() > 0 ? stopped(sight.nowMillis()) : this;
    }

    /** A leader that this node started has ended, because its replica is not fit for one. */
    public Candidacy endedUnfit(Sight sight) {
        return CandidacyBuilder.builder(endedInVain(sight)).unfit(true).build();
    }

    /** The replica has written entries: a leader here would do as well as any. */
    public Candidacy wrote() {
        return CandidacyBuilder.builder(this).unfit(false).build();
    }

    /** A voter's node joined the cluster, so that a majority may be there now. */
    public Candidacy joined() {
        return CandidacyBuilder.builder(this).restsUntilMillis(0).build();
    }

    /**
     * How many nodes have their turn before that of {@code replica}.
     *
     * @param voters of the group
     * @param away those whose nodes cannot start a leader, as far as is known
     * @param lost whose node had the last leader
     * @param founded whether there is a group; to found one, nodes that are still to come are
     *     needed as well, and so they keep their turns
     */
    public static int before(
            ReplicaId replica,
            Collection<ReplicaId> voters,
            Collection<ReplicaId> away,
            Optional<ReplicaId> lost,
            boolean founded) {
        boolean last = lost.equals(Optional.of(replica));
        TreeSet<ReplicaId> others = new TreeSet<>(voters);
        if (!last) lost.ifPresent(others::remove);
        if (founded) others.removeAll(away);
        others.remove(replica);
        return last ? others.size() : others.headSet(replica).size();
    }
}
