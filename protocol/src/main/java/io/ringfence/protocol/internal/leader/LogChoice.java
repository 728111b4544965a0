package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the log that a leader may adopt: the most up-to-date one that a quorum of its own voters
 * elects. A log whose new voters are down therefore does not block an election, as long as other
 * replicas have an older one.
 */
final class LogChoice {
    private final SafetyRules rules;
    private final ReplicaId localReplica;
    private final Optional<Founding> group;
    private final List<LogSummary> votes;

    /**
     * @param answers the replicas' log summaries; those of recovering and empty replicas are
     *     ignored
     */
    LogChoice(SafetyRules rules, ReplicaId localReplica, Collection<LogSummary> answers) {
        this.rules = rules;
        this.localReplica = localReplica;
        List<LogSummary> founded = new ArrayList<>();
        boolean blank = true;
        for (LogSummary each : answers) {
            blank &= isBlank(each);
            if (each.from().isVoter()) founded.add(each);
        }
        this.group = founded.isEmpty() ? Optional.empty() : groupOf(founded);
        boolean named = blank;
        this.votes = founded.stream().filter(each -> isOf(each, group.get(), named)).toList();
    }

    private static boolean isBlank(LogSummary each) {
        return each.last().equals(EntryId.ZERO);
    }

    /**
     * The group of the best log. While all logs are empty, a bootstrap is provisional, and the one
     * with the highest term wins.
     */
    private Optional<Founding> groupOf(List<LogSummary> founded) {
        LogSummary best = rules.best(founded, localReplica);
        if (!isBlank(best)) return best.founding();
        Founding newest = best.founding().orElseThrow();
        for (LogSummary each : founded) {
            Founding f = each.founding().orElseThrow();
            if (f.term().isAfter(newest.term())) newest = f;
        }
        return Optional.of(newest);
    }

    /** Votes from another bootstrap do not count: it was provisional, or is a namesake group. */
    private static boolean isOf(LogSummary vote, Founding group, boolean blank) {
        boolean same = vote.founding().equals(Optional.of(group));
        boolean named = group.names(vote.from().replica(), vote.from().incarnation());
        return same && (!blank || named);
    }

    /** The group that the replicas belong to; empty if none belongs to a group. */
    Optional<Founding> group() {
        return group;
    }

    /** The log that a leader on this node may adopt. The local replica must be an elector. */
    Optional<LogSummary> here() {
        return choose(true);
    }

    /** Like {@link #here}, but empty if the log lacks the recovery source's entries. */
    Optional<LogSummary> adoptable() {
        return here().filter(log -> rules.holdsOrigin(group.orElseThrow(), log.last()));
    }

    /** The log that a leader on any node may adopt. */
    Optional<LogSummary> anywhere() {
        return choose(false);
    }

    private Optional<LogSummary> choose(boolean here) {
        List<LogSummary> left = new ArrayList<>(votes);
        while (!left.isEmpty()) {
            LogSummary log = rules.best(left, localReplica);
            Set<ReplicaId> electors = electors(log);
            boolean local = !here || electors.contains(localReplica);
            if (local && rules.quorum(members(log)).isMetBy(electors)) return Optional.of(log);
            left.removeIf(other -> other.last().equals(log.last()));
        }
        return Optional.empty();
    }

    private Members members(LogSummary log) {
        return log.members().orElseGet(() -> group.orElseThrow().members());
    }

    private Set<ReplicaId> electors(LogSummary log) {
        Set<ReplicaId> electors = new TreeSet<>();
        for (LogSummary vote : votes) {
            if (isVoter(vote, log) && rules.elects(vote, log)) electors.add(vote.from().replica());
        }
        return electors;
    }

    /**
     * Before the first membership change, a summary does not show readmissions, which are checked
     * once the log is fetched. A replica that joined later reports that it is not a voter yet.
     */
    private boolean isVoter(LogSummary vote, LogSummary log) {
        if (log.members().isPresent()) return rules.grantCounts(vote.from(), log.members().get());
        boolean joined =
                vote.members().filter(own -> !rules.grantCounts(vote.from(), own)).isPresent();
        return !joined && members(log).voters().containsKey(vote.from().replica());
    }

    /** Whether the local replica has responded, and is a voter according to {@code log}. */
    boolean isVoterHere(LogSummary log) {
        for (LogSummary vote : votes) {
            if (vote.from().replica().equals(localReplica)) return isVoter(vote, log);
        }
        return false;
    }

    /** Whether the best log lists the local replica as a voter, in any incarnation. */
    boolean mayVoteHere() {
        return members().filter(m -> m.voter(localReplica).isPresent()).isPresent();
    }

    /** The membership according to the best log; empty if no replica belongs to a group. */
    Optional<Members> members() {
        if (votes.isEmpty()) return Optional.empty();
        return Optional.of(members(rules.best(votes, localReplica)));
    }
}
