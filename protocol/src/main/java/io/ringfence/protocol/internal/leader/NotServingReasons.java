package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** Builds the status messages that explain why a leader is not serving. */
final class NotServingReasons {
    private NotServingReasons() {}

    static String notElected(LeaderState s) {
        Election e = s.election();
        LogChoice choice =
                new LogChoice(
                        SafetyRules.ALL, s.seat().localReplica(), LogSummary.ofAll(e.probed()));
        Optional<Members> members = choice.members();
        Quorum quorum = members.map(Quorum::of).orElseGet(s.seat().roster()::majority);
        int all = quorum.all().size();
        String refused = e.refusals().isEmpty() ? "" : "; " + refusals(e);
        if (s.phase() == LeaderPhase.PROBING) {
            if (all == 0) {
                return "waiting to be added to a group: no group member responds" + refused;
            }
            if (!quorum.isMetBy(e.probed().keySet())) {
                return "no quorum: "
                        + counted(quorum, e.probed())
                        + " of "
                        + all
                        + " replicas answer"
                        + members.filter(Members::areChanging)
                                .map(m -> ", while the voters change: " + Describe.members(m))
                                .orElse("")
                        + refused
                        + objections(e).map(text -> "; " + text).orElse("");
            }
            if (objections(e).isPresent()) return uninitialized(s) + objections(e).get() + refused;
            return why(s, quorum)
                    + ": "
                    + standings(s)
                    + remedy(e, s.seat().roster().group())
                    + refused;
        }
        if (s.phase() == LeaderPhase.FOUNDING) {
            return "bootstrapping needs all "
                    + all
                    + " voters, "
                    + e.accepted().size()
                    + " agreed"
                    + silent(e, quorum.all(), e.accepted())
                    + refused;
        }
        return "epoch "
                + s.term()
                + " was granted by "
                + counted(quorum, e.grants())
                + " of "
                + all
                + " replicas"
                + silent(e, quorum.all(), e.grants())
                + refused;
    }

    /** Present if all responding replicas are empty, and one of them prevents an empty group. */
    static Optional<String> objections(Election e) {
        boolean blank =
                LogSummary.origin(LogSummary.ofAll(e.probed())).equals(Optional.of(EntryId.ZERO));
        if (!blank || SafetyRules.ALL.mayCreate(e.consents())) return Optional.empty();
        List<String> all = e.consents().stream().flatMap(c -> c.objection().stream()).toList();
        return Optional.of(String.join("; ", all) + ". " + Consent.REMEDY);
    }

    /** A voter that does not respond may have the group's data. */
    private static String uninitialized(LeaderState s) {
        String silent = silent(s.election(), s.knownReplicas(), s.election().probed());
        return s.election().probed().keySet().containsAll(s.knownReplicas())
                ? "the group is not initialized: "
                : "no responding replica has data" + silent + ": ";
    }

    /** Lists the replicas that have not responded; an empty string if all have. */
    private static String silent(
            Election e, Collection<ReplicaId> asked, SortedMap<ReplicaId, ?> answers) {
        Set<ReplicaId> silent = new TreeSet<>(asked);
        silent.removeAll(answers.keySet());
        silent.removeAll(e.refusals().keySet());
        silent.removeAll(e.taken().keySet());
        return silent.isEmpty()
                ? ""
                : ", no response from "
                        + String.join(", ", silent.stream().map(ReplicaId::name).toList());
    }

    /** The number of responses that came from voters. */
    private static long counted(Quorum quorum, SortedMap<ReplicaId, ?> answers) {
        return answers.keySet().stream().filter(quorum.all()::contains).count();
    }

    /** Explains why a replica's pre-vote response prevents a campaign. */
    static String preVoteBlocked(ReplicaId by, LeaderId leader) {
        return leader.equals(LeaderId.SPENT)
                ? by + " restarted, and may hold its vote for a lease"
                : by + " hears a live leader: " + leader;
    }

    private static String why(LeaderState s, Quorum quorum) {
        List<LogSummary> all = LogSummary.ofAll(s.election().probed());
        int voters = quorum.all().size();
        long sources = all.stream().filter(LogSummary::isRecoverySource).count();
        if (sources > 1) return "a group is recovered from one replica only";
        if (sources == 1 && counted(quorum, s.election().probed()) < voters) {
            return "the recovery needs all " + voters + " voters";
        }
        Optional<EntryId> lacking = lacking(all);
        if (lacking.isPresent()) {
            return "the group was recovered from a log up to "
                    + lacking.get()
                    + ", and needs all of its first voters until a quorum holds that";
        }
        boolean founding = LogSummary.origin(all).isPresent();
        return founding
                ? "a group is bootstrapped once all replicas in the cluster respond"
                : "no quorum: too few responding replicas hold this group's data";
    }

    /** Tells the operator which replicas to wipe, and how, to unblock a disaster recovery. */
    private static String remedy(Election e, String group) {
        List<LogSummary> all = LogSummary.ofAll(e.probed());
        List<LogSummary> sources = all.stream().filter(LogSummary::isRecoverySource).toList();
        if (sources.isEmpty()) return "";
        LogSummary kept = Collections.max(sources, Comparator.comparing(LogSummary::last));
        List<ReplicaId> others = new ArrayList<>();
        for (LogSummary each : all) {
            boolean blank = each.last().equals(EntryId.ZERO) && !each.from().isRecovering();
            if (!blank && !each.equals(kept)) others.add(each.from().replica());
        }
        if (others.isEmpty()) return "";
        return ". Keep "
                + kept.from().replica()
                + (sources.size() > 1 ? ", chosen last" : "")
                + ", and empty the replica of "
                + String.join(" and ", others.stream().map(ReplicaId::name).toList())
                + ": stop the node, run "
                + GroupRecovery.emptyCommand(group, others.get(0))
                + (others.size() > 1
                        ? ", start it, and do the same for the next"
                        : ", and start it");
    }

    /** The entry that the newest group was recovered from, while no replica has a later one. */
    private static Optional<EntryId> lacking(List<LogSummary> all) {
        Optional<Founding> newest = Optional.empty();
        for (LogSummary h : all) {
            if (h.founding().isEmpty()) continue;
            Term term = h.founding().get().term();
            if (newest.isEmpty() || term.isAfter(newest.get().term())) newest = h.founding();
        }
        if (newest.isEmpty() || !newest.get().isAnew()) return Optional.empty();
        EntryId origin = newest.get().origin();
        boolean beyond = all.stream().anyMatch(h -> h.last().compareTo(origin) > 0);
        return beyond ? Optional.empty() : Optional.of(origin);
    }

    private static String refusals(Election e) {
        List<String> all = new ArrayList<>();
        e.refusals().forEach((by, reason) -> all.add(by + " refused: " + reason));
        return String.join("; ", all);
    }

    private static String standings(LeaderState s) {
        List<String> all = new ArrayList<>();
        for (Response.ProbeAnswer a : s.election().probed().values()) {
            String of = a.founding().map(f -> " of " + f.group()).orElse("");
            boolean sources = LogSummary.of(a).isRecoverySource();
            String is = sources ? "the recovery source, up to " + a.last() : kind(a.from().kind());
            all.add(a.from().replica() + " is " + is + of);
        }
        String silent = silent(s.election(), s.knownReplicas(), s.election().probed());
        return String.join(", ", all) + silent;
    }

    private static String kind(Standing.Kind kind) {
        if (kind == Standing.Kind.VOTER) return "a voter";
        if (kind == Standing.Kind.RECOVERING) return "a recovering replica";
        return "empty, in no group";
    }
}
