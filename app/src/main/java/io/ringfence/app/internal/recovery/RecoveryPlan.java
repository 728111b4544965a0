package io.ringfence.app.internal.recovery;

import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.support.Console;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.internal.partition.RecoveryChoice;
import io.ringfence.protocol.internal.partition.RecoveryChoice.Step;
import io.ringfence.protocol.internal.partition.RecoveryRules;
import io.ringfence.protocol.internal.partition.ReplicaFinding;
import io.ringfence.protocol.internal.partition.ReplicaFinding.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The recovery of a group with partitions. Every node derives the same choices from the findings of
 * all, and carries out its own steps.
 *
 * @param own what this node has now
 * @param choices by group: the partitions in their order, and then the table
 */
record RecoveryPlan(NodeFindings own, Map<String, RecoveryChoice> choices) {
    /** Throws a {@link StartupException} if the findings are foreign, stale or incomplete. */
    static RecoveryPlan of(
            NodeFindings own, List<NodeFindings> all, List<String> lost, boolean quarantined) {
        NodeFindings written =
                all.stream()
                        .filter(each -> each.node().equals(own.node()))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        refusal(
                                                "there are no findings of %s: run this command"
                                                        + " without --yes first",
                                                own.node()));
        requireOneCluster(own.group(), all);
        requireOneMoment(all);
        int count = all.stream().mapToInt(NodeFindings::partitions).max().orElseThrow();
        Map<String, RecoveryChoice> choices = new LinkedHashMap<>();
        IntStream.range(0, count)
                .mapToObj(p -> Partition.name(own.group(), p))
                .forEach(name -> choices.put(name, choice(name, all, quarantined)));
        choices.put(own.group(), choice(own.group(), all, quarantined));
        RecoveryPlan plan = new RecoveryPlan(own, choices);
        plan.requireComplete(all, lost);
        plan.requireUnchanged(written);
        return plan;
    }

    private static RecoveryChoice choice(String name, List<NodeFindings> all, boolean quarantined) {
        return RecoveryChoice.of(
                all.stream().flatMap(each -> each.replica(name).stream()).toList(), quarantined);
    }

    private static void requireOneCluster(String group, List<NodeFindings> all) {
        Optional<ReplicaFinding> first = Optional.empty();
        for (NodeFindings each : all) {
            if (!each.group().equals(group)) {
                throw refusal(
                        "the findings of %s are of the group %s, not of %s: remove that file",
                        each.node(), each.group(), group);
            }
            Optional<ReplicaFinding> table =
                    each.replica(group).filter(t -> t.hasEntries() && !t.groupNonce().isEmpty());
            if (first.isEmpty()) first = table;
            if (table.isPresent()
                    && !table.map(RecoveryRules::cluster)
                            .equals(first.map(RecoveryRules::cluster))) {
                throw refusal(
                        "the findings of %s and %s are of different clusters: check their"
                                + " --data-dir, and repeat the dry runs",
                        first.orElseThrow().node(), each.node());
            }
        }
    }

    /** A file from an earlier attempt is older than the last entry of another node. */
    private static void requireOneMoment(List<NodeFindings> all) {
        for (NodeFindings each : all) {
            for (NodeFindings other : all) {
                if (each.writtenMillis() >= other.activeMillis()) continue;
                throw refusal(
                        "the findings of %1$s are stale, because %2$s ran after they were written:"
                                + " stop all nodes, repeat the dry run on %1$s, and copy its file"
                                + " again. If its disk is lost, remove that file",
                        each.node(), other.node());
            }
        }
    }

    private void requireComplete(List<NodeFindings> all, List<String> lost) {
        Set<String> missing = new TreeSet<>();
        choices.values()
                .forEach(each -> each.best().ifPresent(best -> missing.addAll(best.members())));
        lost.forEach(missing::remove);
        for (NodeFindings each : all) {
            missing.remove(each.node());
            if (lost.contains(each.node())) {
                throw refusal(
                        "%s has findings, so it has a disk: leave it out of --lost, or remove its"
                                + " file",
                        each.node());
            }
        }
        if (!missing.isEmpty()) {
            throw refusal(
                    "there are no findings of %s yet. Run this command on each node that has its"
                            + " disk, and copy all files to each of them. Name the other nodes with"
                            + " --lost",
                    String.join(", ", missing));
        }
        if (choices.size() == 1 || choices.get(own.group()).best().isEmpty()) {
            throw refusal(
                    "no node in the findings knows where the partitions of %s are: add the findings"
                            + " of the other nodes, try --quarantined, or restore a backup",
                    own.group());
        }
    }

    /** Only this node's own steps may have changed its replicas since the dry run. */
    private void requireUnchanged(NodeFindings written) {
        for (String name : choices.keySet()) {
            if (own.replica(name).equals(written.replica(name)) || isDone(name)) continue;
            throw refusal(
                    "the findings of %s are stale, because its replica of %s has changed since:"
                            + " stop all nodes, repeat the dry runs, and copy their files again",
                    own.node(), name);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private static StartupException refusal(String format, Object... arguments) {
        return new StartupException(format.formatted(arguments));
    }

    /** An emptied replica of the table also has to wait for the chosen one. */
    private Step step(String name) {
        RecoveryChoice choice = choices.get(name);
        Step step = choice.stepOf(own.node());
        return step == Step.NONE && isTable(name) && !choice.majority() ? Step.EMPTY : step;
    }

    boolean isTable(String name) {
        return name.equals(own.group());
    }

    /** Whether an earlier run has left the replica as its step does, or was interrupted in it. */
    private boolean isDone(String name) {
        Optional<ReplicaFinding> now = own.replica(name);
        return switch (step(name)) {
            case NONE -> false;
            case EMPTY ->
                    now.isEmpty()
                            || (isTable(name)
                                    && now.get().kind() == Kind.UNUSABLE
                                    && !now.get().hasEntries());
            case CONTINUE -> now.filter(replica -> continues(name, replica)).isPresent();
        };
    }

    private boolean continues(String name, ReplicaFinding now) {
        ReplicaFinding chosen = choices.get(name).best().orElseThrow();
        if (!isTable(name)) return now.kind() == Kind.SOURCE && now.last().equals(chosen.last());
        return now.index() == chosen.index() + 1
                && now.voters().keySet().equals(Set.of(own.node()))
                && !now.groupNonce().equals(chosen.groupNonce());
    }

    /** Takes the steps of this node that an earlier run has not taken. */
    void carryOut(StoppedNode node, Console console) {
        List<String> names =
                choices.keySet().stream().filter(name -> step(name) != Step.NONE).toList();
        Console.Progress progress = console.progress("replicas prepared", names.size());
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (step(name) == Step.EMPTY) empty(node, name);
            else if (!isDone(name)) choose(node, name);
            progress.at(i + 1L);
        }
    }

    private void empty(StoppedNode node, String name) {
        node.empty(name);
        if (!isTable(name)) return;
        String nonce = UUID.randomUUID().toString();
        node.write(name, blank -> RecoveryRules.awaitTable(name, choices.get(name), nonce));
    }

    private void choose(StoppedNode node, String name) {
        if (!isTable(name)) {
            node.foundAnew(name, true);
            return;
        }
        String nonce = UUID.randomUUID().toString();
        long now = System.currentTimeMillis();
        node.write(
                name,
                state -> RecoveryRules.continueTable(name, state, choices.get(name), nonce, now));
    }
}
