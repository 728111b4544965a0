package io.ringfence.http.internal.status;

import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The health of a group, as one node sees it.
 *
 * @param summary a human-readable sentence
 * @param missing the voters that are unresponsive or cannot vote; never a learner
 */
record GroupHealth(State state, String summary, List<String> missing) {
    /** From good to bad. */
    enum State {
        HEALTHY("healthy"),
        DEGRADED("degraded"),
        NOT_SERVING("not-serving"),
        NO_QUORUM("no-quorum"),
        POISONED("poisoned");

        private final String text;

        State(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    /** A replica whose status is older than this is considered unresponsive. */
    private static final long UNRESPONSIVE_MILLIS = 5_000;

    /** In any other role a replica has no group, or is being rebuilt. */
    private static final Set<ReplicaRole> HEALTHY_ROLES =
            Set.of(ReplicaRole.LEADER, ReplicaRole.FOLLOWER, ReplicaRole.LEARNER);

    static GroupHealth of(List<ReplicaStatus> replicas, ServingState serving) {
        return of(replicas, serving, List.of());
    }

    /**
     * @param replicas all replicas that this node knows
     * @param serving this node's view of the leader
     * @param strangers the nodes of other groups of this name, which often are why it does not
     *     serve
     */
    static GroupHealth of(
            List<ReplicaStatus> replicas, ServingState serving, List<Stranger> strangers) {
        Optional<Members> members = members(replicas).map(NamedMembers::members);
        boolean failed = serving instanceof ServingState.Poisoned;
        Troubles troubles =
                Troubles.of(failed || members.isEmpty() ? List.of() : replicas, strangers);
        GroupHealth own =
                members.isPresent() && !failed
                        ? ofMembers(members.get(), replicas, serving, troubles)
                        : ofNode(serving, List.of());
        List<String> sentences = new ArrayList<>(List.of(own.summary));
        sentences.addAll(troubles.strangers());
        troubles.warning().ifPresent(sentences::add);
        return new GroupHealth(own.state, String.join(". ", sentences), own.missing);
    }

    /** What this node's view of the leader says alone. */
    private static GroupHealth ofNode(ServingState serving, List<String> missing) {
        if (serving instanceof ServingState.Poisoned s) {
            return new GroupHealth(State.POISONED, "This node has failed: " + s.cause(), missing);
        }
        if (serving instanceof ServingState.NotServing s) {
            return new GroupHealth(State.NOT_SERVING, "Not serving: " + s.reason(), missing);
        }
        String waits = "The group serves. The replica on this node is not a member yet";
        return new GroupHealth(State.DEGRADED, waits, missing);
    }

    private static GroupHealth ofMembers(
            Members members,
            List<ReplicaStatus> replicas,
            ServingState serving,
            Troubles troubles) {
        Set<ReplicaId> sound = sound(replicas);
        List<Set<ReplicaId>> majorities = majorities(members);
        Set<ReplicaId> voters = new TreeSet<>();
        majorities.forEach(voters::addAll);
        int spare = majorities.stream().mapToInt(of -> spare(of, sound)).min().orElse(0);
        List<String> missing =
                voters.stream().filter(r -> !sound.contains(r)).map(ReplicaId::name).toList();
        if (spare < 0) {
            return new GroupHealth(State.NO_QUORUM, "No quorum: " + absent(missing), missing);
        }
        if (serving instanceof ServingState.NotServing) return ofNode(serving, missing);
        List<String> sentences = new ArrayList<>();
        // Comes first, because clients notice it.
        if (!troubles.full().isEmpty()) {
            sentences.add(
                    String.join("; ", troubles.full()) + ". Commands that add data are rejected");
        }
        int present = voters.size() - missing.size();
        sentences.add(
                "%d of %d replicas, %s"
                        .formatted(present, voters.size(), outlook(spare, missing.isEmpty())));
        sentences.addAll(faults(replicas));
        boolean healthy =
                missing.isEmpty() && sentences.size() == 1 && troubles.strangers().isEmpty();
        String summary = (healthy ? "Healthy: " : "Degraded: ") + String.join(". ", sentences);
        return new GroupHealth(healthy ? State.HEALTHY : State.DEGRADED, summary, missing);
    }

    /** One sentence for each kind of fault. */
    private static List<String> faults(List<ReplicaStatus> replicas) {
        Map<String, List<String>> all = new LinkedHashMap<>();
        all.put("Quarantined", Fault.QUARANTINED.in(replicas));
        all.put("Halted", Fault.HALTED.in(replicas));
        all.put("Rolled back", RollbackHealth.of(replicas).stream().toList());
        all.put("Snapshots fail", Fault.SNAPSHOTS_FAIL.in(replicas));
        all.put("Outboxes are blocked", DeliveryHealth.blockedOutboxes(replicas));
        all.put("Tasks have not returned", Fault.TASK_OVERDUE.in(replicas));
        all.values().removeIf(List::isEmpty);
        return all.keySet().stream().map(k -> k + ": " + String.join(", ", all.get(k))).toList();
    }

    /** The newest membership, preferring those that reachable replicas report. */
    static Optional<NamedMembers> members(List<ReplicaStatus> replicas) {
        Comparator<ReplicaStatus> byAnswer = Comparator.comparing(ReplicaStatus::reachable);
        return replicas.stream()
                .filter(each -> each.members().isPresent())
                .max(byAnswer.thenComparing(each -> each.members().orElseThrow().at()))
                .flatMap(ReplicaStatus::members);
    }

    /** The voter sets that each need a majority: two during joint consensus, otherwise one. */
    private static List<Set<ReplicaId>> majorities(Members members) {
        return members.areChanging()
                ? List.of(members.voters().keySet(), members.before().keySet())
                : List.of(members.voters().keySet());
    }

    private static Set<ReplicaId> sound(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(GroupHealth::isHealthy)
                .map(each -> ReplicaId.of(each.replica()))
                .collect(Collectors.toSet());
    }

    private static boolean isHealthy(ReplicaStatus each) {
        boolean answers = each.reachable() && each.ageMillis() < UNRESPONSIVE_MILLIS;
        return answers && HEALTHY_ROLES.contains(each.replicaRole());
    }

    /** How many more voters may fail; negative without a majority. */
    private static int spare(Set<ReplicaId> voters, Set<ReplicaId> sound) {
        int there = (int) voters.stream().filter(sound::contains).count();
        return there - (voters.size() / 2 + 1);
    }

    private static String outlook(int spare, boolean complete) {
        if (spare > 0) return spare + (complete ? " may fail" : " more may fail");
        return complete ? "one loss stops writes" : "one more loss stops writes";
    }

    private static String absent(List<String> missing) {
        int last = missing.size() - 1;
        if (last == 0) return missing.get(0) + " is missing";
        String others = String.join(", ", missing.subList(0, last));
        return others + " and " + missing.get(last) + " are missing";
    }
}
