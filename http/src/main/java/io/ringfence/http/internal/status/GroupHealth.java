package io.ringfence.http.internal.status;

import io.ringfence.ClockStatus;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.internal.context.ReplicaIdentity.Stranger;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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

    /**
     * @param replicas all replicas that this node knows
     * @param serving this node's view of the leader
     */
    static GroupHealth of(List<ReplicaStatus> replicas, ServingState serving) {
        if (serving instanceof ServingState.Poisoned s) {
            return new GroupHealth(State.POISONED, "This node has failed: " + s.cause(), List.of());
        }
        Optional<Members> members = members(replicas).map(NamedMembers::members);
        if (members.isPresent()) {
            return of(members.get(), sound(replicas), serving)
                    .degradedBy("Quarantined", quarantined(replicas))
                    .degradedBy("Halted", halted(replicas))
                    .degradedBy("Rolled back", RollbackHealth.of(replicas).stream().toList())
                    .degradedBy("Snapshots fail", failingSnapshots(replicas))
                    .degradedBy("Outboxes are blocked", DeliveryHealth.blockedOutboxes(replicas))
                    .degradedBy("Tasks have not returned", DeliveryHealth.overdueTasks(replicas))
                    .full(shortages(replicas, true))
                    .warning(warnings(replicas));
        }
        if (serving instanceof ServingState.NotServing s) return notServing(s, List.of());
        String waits = "The group serves. The replica on this node is not a member yet";
        return new GroupHealth(State.DEGRADED, waits, List.of());
    }

    /** Names the nodes of other groups of this name, which often are why it does not serve. */
    GroupHealth with(List<Stranger> strangers) {
        List<String> present = sentences(strangers, true);
        if (present.isEmpty()) return warning(sentences(strangers, false));
        return new GroupHealth(
                        state == State.HEALTHY ? State.DEGRADED : state,
                        summary.replace("Healthy:", "Degraded:")
                                + ". "
                                + String.join(". ", present),
                        missing)
                .warning(sentences(strangers, false));
    }

    static List<String> sentences(List<Stranger> strangers, boolean present) {
        return strangers.stream()
                .filter(each -> each.present() == present)
                .map(Stranger::sentence)
                .toList();
    }

    private static GroupHealth of(Members members, Set<ReplicaId> sound, ServingState serving) {
        List<Set<ReplicaId>> majorities = majorities(members);
        Set<ReplicaId> voters = new TreeSet<>();
        majorities.forEach(voters::addAll);
        int spare = majorities.stream().mapToInt(of -> spare(of, sound)).min().orElse(0);
        List<String> missing =
                voters.stream().filter(r -> !sound.contains(r)).map(ReplicaId::name).toList();
        if (spare < 0) {
            return new GroupHealth(State.NO_QUORUM, "No quorum: " + absent(missing), missing);
        }
        if (serving instanceof ServingState.NotServing s) return notServing(s, missing);
        State state = missing.isEmpty() ? State.HEALTHY : State.DEGRADED;
        String summary =
                "%s: %d of %d replicas, %s"
                        .formatted(
                                missing.isEmpty() ? "Healthy" : "Degraded",
                                voters.size() - missing.size(),
                                voters.size(),
                                outlook(spare, missing.isEmpty()));
        return new GroupHealth(state, summary, missing);
    }

    /** Each quarantined replica that responds, with the reason. */
    private static List<String> quarantined(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.reachable() && each.quarantine().isPresent())
                .map(each -> each.replica() + " (" + each.quarantine().orElseThrow() + ")")
                .toList();
    }

    /** Replicas that store entries and vote, but cannot apply the entries. */
    private static List<String> halted(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.versions().flatMap(VersionStatus::halted).isPresent())
                .map(ReplicaStatus::replica)
                .toList();
    }

    private static List<String> failingSnapshots(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.snapshotFailure().isPresent())
                .map(ReplicaStatus::replica)
                .toList();
    }

    private GroupHealth degradedBy(String trouble, List<String> replicas) {
        if (replicas.isEmpty() || state.compareTo(State.DEGRADED) > 0) return this;
        String longer = summary + ". " + trouble + ": " + String.join(", ", replicas);
        return new GroupHealth(State.DEGRADED, longer.replace("Healthy:", "Degraded:"), missing);
    }

    /** A sentence for each heap and disk that is full, or else for each that is filling up. */
    static List<String> shortages(List<ReplicaStatus> replicas, boolean full) {
        List<String> all = new ArrayList<>();
        for (ReplicaStatus each : replicas) {
            each.heap()
                    .filter(heap -> heap.isFull() == full)
                    .flatMap(heap -> heap.warning(each.replica()))
                    .ifPresent(all::add);
            each.process()
                    .filter(process -> each.reachable() && process.isDiskFull() == full)
                    .flatMap(process -> process.diskWarning(each.replica()))
                    .ifPresent(all::add);
        }
        return all;
    }

    /** Comes first in the summary, because clients notice it. */
    private GroupHealth full(List<String> nodes) {
        if (nodes.isEmpty() || state.compareTo(State.DEGRADED) > 0) return this;
        String replicas = summary.substring(summary.indexOf(": ") + 2);
        String cause = String.join("; ", nodes) + ". Commands that add data are rejected. ";
        return new GroupHealth(State.DEGRADED, "Degraded: " + cause + replicas, missing);
    }

    static List<String> warnings(List<ReplicaStatus> replicas) {
        List<String> all = new ArrayList<>(shortages(replicas, false));
        clock(replicas).map(ClockStatus::warnings).ifPresent(all::addAll);
        all.addAll(DeliveryHealth.deadLetters(replicas));
        return all;
    }

    /**
     * A wrong clock, a heap that is filling up and dead letters stop nothing, so the state stays.
     */
    private GroupHealth warning(List<String> warnings) {
        if (warnings.isEmpty()) return this;
        return new GroupHealth(
                state, summary + ". Warning: " + String.join("; ", warnings), missing);
    }

    /** The clocks as the newest reachable leader sees them. */
    static Optional<ClockStatus> clock(List<ReplicaStatus> replicas) {
        return replicas.stream()
                .filter(each -> each.reachable() && each.clock().isPresent())
                .max(Comparator.comparingLong(ReplicaStatus::term))
                .flatMap(ReplicaStatus::clock);
    }

    private static GroupHealth notServing(ServingState.NotServing s, List<String> missing) {
        return new GroupHealth(State.NOT_SERVING, "Not serving: " + s.reason(), missing);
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
