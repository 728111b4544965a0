package io.ringfence.app.internal.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.Table;
import io.ringfence.protocol.internal.partition.RecoveryChoice;
import io.ringfence.protocol.internal.partition.ReplicaFinding;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The output of {@code recover-group} for a group with partitions. */
record RecoveryReport(RecoveryPlan plan) {
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (var each : plan.choices().entrySet()) {
            RecoveryChoice choice = each.getValue();
            if (plan.isTable(each.getKey())) lines.add(ofTable(choice));
            else lines.addAll(ofPartition(each.getKey(), choice));
            choice.found().forEach(replica -> ofReplica(choice, replica).ifPresent(lines::add));
        }
        return lines.stream().map(Table::plain).toList();
    }

    private static String ofTable(RecoveryChoice choice) {
        if (choice.majority()) return "The placement of the partitions keeps its majority.";
        return "The placement of the partitions is recovered from %s. No writes depend on it."
                .formatted(choice.best().orElseThrow().node());
    }

    private List<String> ofPartition(String name, RecoveryChoice choice) {
        if (choice.majority()) return List.of(name + " keeps its majority, and loses nothing.");
        if (choice.best().isEmpty()) {
            return List.of(
                    name
                            + " has NO SURVIVOR, and stays down. Restore it from a backup, and"
                            + " repeat the dry run:",
                    "    ringfence restore BACKUP/%1$s.backup --group %1$s".formatted(name)
                            + " --replica %s --data-dir DIR".formatted(plan.own().node()));
        }
        ReplicaFinding best = choice.best().get();
        Instant time = Instant.ofEpochMilli(best.stampMillis()).truncatedTo(ChronoUnit.SECONDS);
        return List.of(
                "%s is recovered from %s, whose last entry is %s, of %s. Later writes are lost."
                        .formatted(name, best.node(), best.last(), time));
    }

    /** A line for a replica that is emptied, or that is damaged. */
    private static Optional<String> ofReplica(RecoveryChoice choice, ReplicaFinding replica) {
        boolean emptied = choice.stepOf(replica.node()) == RecoveryChoice.Step.EMPTY;
        String damage = damage(replica, choice.best().isEmpty());
        if (!replica.hasEntries() || (!emptied && damage.isEmpty())) return Optional.empty();
        String line = "    The replica on " + replica.node() + " ends with " + replica.last();
        return Optional.of(line + (emptied ? ", and is emptied." : ".") + damage);
    }

    private static String damage(ReplicaFinding replica, boolean needed) {
        if (replica.damage().isEmpty()) return "";
        if (replica.kind() != ReplicaFinding.Kind.QUARANTINED) {
            return " It cannot be used: " + replica.damage() + ".";
        }
        return " It is QUARANTINED: "
                + replica.damage()
                + (needed ? ". --quarantined accepts it." : ".");
    }

    List<String> next(boolean done) {
        Set<String> nodes = new TreeSet<>();
        plan.choices()
                .values()
                .forEach(choice -> choice.found().forEach(each -> nodes.add(each.node())));
        String all = String.join(", ", nodes);
        return List.of(
                "",
                done
                        ? "%s is prepared. To continue:".formatted(plan.own().node())
                        : "Nothing is changed yet. Make sure that no node runs, and that the lost"
                                + " disks never return.",
                "1. Run this command with --yes and the same findings on each of " + all + ".",
                "2. Start those nodes, and then the lost ones with empty disks. Drain a node that"
                        + " does not return.",
                "3. When all partitions serve, accept the lost messages: ringfence outbox accept"
                        + " --all",
                "4. Take a backup.");
    }

    JsonNode json(boolean done) {
        ObjectNode json = Json.object().put("replica", plan.own().node()).put("done", done);
        ArrayNode partitions = json.putArray("partitions");
        for (var each : plan.choices().entrySet()) {
            if (plan.isTable(each.getKey())) continue;
            put(partitions.addObject().put("name", each.getKey()), each.getValue());
        }
        lines().forEach(json.putArray("cost")::add);
        next(done).forEach(json.putArray("next")::add);
        return json;
    }

    private static void put(ObjectNode json, RecoveryChoice choice) {
        json.put("majority", choice.majority());
        if (choice.majority() || choice.best().isEmpty()) return;
        ReplicaFinding best = choice.best().get();
        json.put("source", best.node());
        json.putObject("last").put("epoch", best.epoch()).put("index", best.index());
    }
}
