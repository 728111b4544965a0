package io.ringfence.app.command.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.command.support.Json;
import io.ringfence.app.command.support.Table;
import io.ringfence.protocol.partition.RecoveryChoice;
import io.ringfence.protocol.partition.ReplicaFinding;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The output of {@code recover-group} for a group with partitions. */
record RecoveryReport(RecoveryPlan plan) {
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        plan.choices()
                .forEach(
                        (name, choice) -> {
                            lines.addAll(
                                    plan.isTable(name)
                                            ? ofTable(choice)
                                            : ofPartition(name, choice));
                            choice.found().forEach(each -> describe(choice, each, lines));
                        });
        return lines.stream().map(Table::plain).toList();
    }

    private static List<String> ofTable(RecoveryChoice choice) {
        return List.of(
                choice.majority()
                        ? "The placement of the partitions keeps its majority."
                        : "The placement of the partitions is recovered from %s. No writes depend on it."
                                .formatted(choice.best().orElseThrow().node()));
    }

    private List<String> ofPartition(String name, RecoveryChoice choice) {
        if (choice.majority()) return List.of(name + " keeps its majority, and loses nothing.");
        if (choice.best().isEmpty()) {
            return List.of(
                    name
                            + " has NO SURVIVOR, and stays down. Restore it from a backup, and"
                            + " repeat the dry run:",
                    "    ringfence restore BACKUP/%1$s.backup --group %1$s --replica %2$s --data-dir DIR"
                            .formatted(name, plan.own().node()));
        }
        ReplicaFinding best = choice.best().get();
        Instant time = Instant.ofEpochMilli(best.stampMillis()).truncatedTo(ChronoUnit.SECONDS);
        return List.of(
                "%s is recovered from %s, whose last entry is %s, of %s. Later writes are lost."
                        .formatted(name, best.node(), best.last(), time));
    }

    /** Adds a line for a replica that is emptied, or that is damaged. */
    private static void describe(
            RecoveryChoice choice, ReplicaFinding replica, List<String> lines) {
        boolean emptied = choice.stepOf(replica.node()) == RecoveryChoice.Step.EMPTY;
        if (!replica.hasEntries() || (!emptied && replica.damage().isEmpty())) return;
        boolean quarantined = replica.kind() == ReplicaFinding.Kind.QUARANTINED;
        lines.add(
                "    The replica on %s ends with %s%s%s%s."
                        .formatted(
                                replica.node(),
                                replica.last(),
                                emptied ? ", and is emptied" : "",
                                replica.damage().isEmpty()
                                        ? ""
                                        : (quarantined
                                                        ? ". It is QUARANTINED: "
                                                        : ". It cannot be used: ")
                                                + replica.damage(),
                                quarantined && choice.best().isEmpty()
                                        ? ". --quarantined accepts it"
                                        : ""));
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
        plan.choices()
                .forEach(
                        (name, choice) -> {
                            if (!plan.isTable(name))
                                put(partitions.addObject().put("name", name), choice);
                        });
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
