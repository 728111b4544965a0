package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Program;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of an election: pre-vote responses, votes, bootstrap acknowledgements, and the log that
 * is being fetched.
 *
 * @param probed the pre-vote responses
 * @param grants the votes granted in the current term
 * @param refusals the human-readable reason of each replica that rejected a request
 * @param taken the votes of the current term that went to other candidates
 * @param founding the bootstrap record that is being proposed, or that of the existing group
 * @param accepted the replicas that accepted the bootstrap, with the state machine version and the
 *     data format that each supports
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record Election(
        Nonce nonce,
        SortedMap<ReplicaId, Response.ProbeAnswer> probed,
        SortedMap<ReplicaId, Response.Granted> grants,
        SortedMap<ReplicaId, String> refusals,
        SortedMap<ReplicaId, LeaderId> taken,
        Optional<Founding> founding,
        SortedMap<ReplicaId, Program> accepted,
        Optional<Recovery> recovery,
        long askedAtMillis) {
    /**
     * The progress of adopting the best log. The leader fetches the local replica's log first, and
     * then the entries that the source has beyond it.
     *
     * @param source the vote with the best log
     * @param reading the vote of the replica whose log is being fetched
     * @param log the entries fetched so far
     */
    record Recovery(Response.Granted source, Response.Granted reading, Log log) {}

    static Election initial(Nonce nonce, long now) {
        return new Election(
                nonce,
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                now);
    }

    private static <V> SortedMap<ReplicaId, V> put(
            SortedMap<ReplicaId, V> map, ReplicaId key, V value) {
        SortedMap<ReplicaId, V> copy = new TreeMap<>(map);
        copy.put(key, value);
        return Collections.unmodifiableSortedMap(copy);
    }

    Election probed(Response.ProbeAnswer m) {
        return ElectionBuilder.builder(this).probed(put(probed, m.from().replica(), m)).build();
    }

    Election granted(Response.Granted m) {
        return ElectionBuilder.builder(this).grants(put(grants, m.from().replica(), m)).build();
    }

    Election refused(ReplicaId by, String reason) {
        return ElectionBuilder.builder(this).refusals(put(refusals, by, reason)).build();
    }

    Election taken(ReplicaId by, LeaderId leader) {
        return ElectionBuilder.builder(this).taken(put(taken, by, leader)).build();
    }

    /** Clears the votes for another campaign, and keeps the pre-vote responses. */
    Election withoutVotes() {
        return ElectionBuilder.builder(this).grants(new TreeMap<>()).taken(new TreeMap<>()).build();
    }

    /** What the nodes that have responded to the pre-vote say to an empty group. */
    List<Consent> consents() {
        return probed.values().stream().map(Response.ProbeAnswer::consent).toList();
    }

    Election founding(Founding agreed) {
        return ElectionBuilder.builder(this).founding(Optional.of(agreed)).build();
    }

    Election accepted(ReplicaId by, Program program) {
        return ElectionBuilder.builder(this).accepted(put(accepted, by, program)).build();
    }

    Election recovery(Recovery of) {
        return ElectionBuilder.builder(this).recovery(Optional.of(of)).build();
    }

    /** The fetched log would otherwise stay in memory for as long as the leader leads. */
    Election adopted() {
        return ElectionBuilder.builder(this).recovery(Optional.empty()).build();
    }

    Election askedAt(long now) {
        return ElectionBuilder.builder(this).askedAtMillis(now).build();
    }
}
