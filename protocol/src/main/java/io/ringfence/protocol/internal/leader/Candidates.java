package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The progress of the candidates that a replica has responded to since it last acknowledged a
 * leader. A node does not campaign for one election timeout after each new step of another
 * candidate. A step that the same node has reached before does not count, so a candidate that is
 * stuck or keeps restarting delays the others only for a bounded time.
 *
 * <p>This is only a hint about when to campaign. Votes decide who leads.
 *
 * @param term the term of the replica's last response
 * @param led the replica whose node ran the leader that was acknowledged last
 * @param steps the furthest step of each node's candidates
 */
public record Candidates(Term term, Optional<ReplicaId> led, SortedMap<ReplicaId, Step> steps) {
    public static final Candidates NONE =
            new Candidates(Term.ZERO, Optional.empty(), Collections.emptySortedMap());

    private static final long NO_STEP = -1;
    private static final long PRE_VOTE = 0;
    private static final long VOTE = 1;
    private static final long BOOTSTRAP = 2;

    /** The index of the fetched entries is added to this stage. */
    private static final long FETCH = 3;

    /**
     * @param rank higher for later steps of an election
     * @param untilMillis when the candidate no longer counts as making progress; 0 if it has to
     *     yield
     */
    public record Step(long rank, long untilMillis) {}

    /**
     * Records a response of the replica. The write that precedes a response can be slow, so its
     * start and its end count as two steps.
     *
     * @param sent false before that write, true after it
     * @param timeoutMillis the election timeout
     */
    public Candidates after(Response response, boolean sent, long nowMillis, long timeoutMillis) {
        ReplicaId here = response.from().replica();
        ReplicaId candidate = response.leader().replica();
        if (response instanceof Response.Appended) return ledBy(candidate, response.term());
        long stage = stage(response);
        long rank = 2 * stage + (sent ? 1 : 0);
        Step last = steps.get(candidate);
        boolean repeated = last != null && rank <= last.rank() && !candidate.equals(here);
        if (stage == NO_STEP || repeated) return new Candidates(response.term(), led, steps);
        boolean yields = stage == PRE_VOTE && hasToYield(candidate, here, nowMillis);
        SortedMap<ReplicaId, Step> next = new TreeMap<>(steps);
        next.put(candidate, new Step(rank, yields ? 0 : nowMillis + timeoutMillis));
        return new Candidates(response.term(), led, Collections.unmodifiableSortedMap(next));
    }

    private static long stage(Response response) {
        if (response instanceof Response.ProbeAnswer m) {
            // A pre-vote that finds a live leader does not lead to a campaign. The local candidate
            // may repeat its pre-vote until a read lease expires, and keeps its place meanwhile.
            boolean local = m.leader().replica().equals(m.from().replica());
            return local || m.hears().isEmpty() ? PRE_VOTE : NO_STEP;
        }
        if (response instanceof Response.Granted) return VOTE;
        if (response instanceof Response.FoundAccepted) return BOOTSTRAP;
        if (response instanceof Response.LogFetched m) return FETCH + m.after().index().value();
        return NO_STEP;
    }

    /** On the write path: allocates nothing unless the state changes. */
    private Candidates ledBy(ReplicaId replica, Term now) {
        boolean known = steps.isEmpty() && now.equals(term) && hasLed(replica);
        return known ? this : new Candidates(now, Optional.of(replica), NONE.steps);
    }

    private boolean hasLed(ReplicaId replica) {
        return led.isPresent() && led.get().equals(replica);
    }

    /**
     * Of two concurrent pre-votes, the one with the lower replica id continues: replicas may
     * disagree on who led last, but not on ids. The lost leader's node is not waited for until it
     * gets a vote, because it may be partitioned in one direction.
     */
    private boolean hasToYield(ReplicaId candidate, ReplicaId here, long nowMillis) {
        if (candidate.equals(here)) return false;
        if (hasLed(candidate)) return true;
        Step own = steps.get(here);
        boolean probes = own != null && nowMillis < own.untilMillis();
        return probes && here.compareTo(candidate) < 0;
    }

    /**
     * The time until which {@code here} defers to other candidates; 0 if there are none.
     *
     * @param alive the replicas whose processes are not known to have exited
     */
    public long awaitedUntilMillis(ReplicaId here, Collection<ReplicaId> alive) {
        long until = 0;
        for (ReplicaId other : alive) {
            Step last = other.equals(here) ? null : steps.get(other);
            if (last != null) until = Math.max(until, last.untilMillis());
        }
        return until;
    }

    /**
     * Stops the local leader before it handles {@code next}, if its campaign would supersede
     * another candidate. A leader that has already requested votes continues.
     */
    public Optional<LeaderAction.End> end(LeaderState leader, Message next) {
        if (!isAboutToCampaign(leader, next)) return Optional.empty();
        ReplicaId here = leader.seat().localReplica();
        long now = next instanceof Local.Tick m ? m.nowMillis() : leader.clock().nowMillis();
        Response.ProbeAnswer local = leader.election().probed().get(here);
        boolean outdated =
                leader.phase() == LeaderPhase.PROBING
                        && local != null
                        && local.term().isBefore(term);
        return outdated || now < awaitedUntilMillis(here, leader.present())
                ? Optional.of(new LeaderAction.End("another candidate is ahead"))
                : Optional.empty();
    }

    private static boolean isAboutToCampaign(LeaderState leader, Message next) {
        if (leader.phase() == LeaderPhase.PROBING) return next instanceof Response.ProbeAnswer;
        return leader.phase() == LeaderPhase.WAITING
                && next instanceof Local.Tick m
                && m.nowMillis() >= leader.wakeAtMillis()
                && !(leader.serving() instanceof ServingState.Poisoned);
    }
}
