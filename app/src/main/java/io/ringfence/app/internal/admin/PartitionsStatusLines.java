package io.ringfence.app.internal.admin;

import static io.ringfence.app.internal.support.Table.number;
import static io.ringfence.app.internal.support.Table.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ringfence.app.internal.support.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** What {@code status} prints for a group with partitions. */
final class PartitionsStatusLines {

    private PartitionsStatusLines() {}

    /** The summary, a row for each partition, and the remarks on their replicas. */
    static List<String> of(JsonNode cluster) {
        Table table =
                new Table(
                        text("PARTITION"),
                        text("LEADER"),
                        number("EPOCH"),
                        number("COMMIT"),
                        number("LAG"),
                        number("TIMERS"),
                        text("OTHER REPLICAS"));
        List<String> remarks = new ArrayList<>();
        for (JsonNode partition : cluster.path("partitions")) {
            table.row(cells(partition));
            remarks.addAll(remarks(partition.path("name").asText(), partition));
        }
        remarks.addAll(remarks("placement table", cluster));
        List<String> lines = new ArrayList<>(summary(cluster.path("health")));
        lines.add("");
        lines.addAll(table.lines());
        lines.addAll(OutboxCommands.backlogs(outboxesOfLeaders(cluster), false));
        for (JsonNode each : cluster.path("tables")) {
            lines.add(
                    Table.plain(
                            "table "
                                    + each.path("name").asText()
                                    + ": "
                                    + each.path("summary").asText()));
        }
        lines.addAll(remarks);
        return lines;
    }

    private static List<JsonNode> outboxesOfLeaders(JsonNode cluster) {
        List<JsonNode> outboxes = new ArrayList<>();
        for (JsonNode partition : cluster.path("partitions")) {
            for (JsonNode replica : partition.path("replicas")) {
                if (replica.path("replica").equals(partition.path("leader"))) {
                    replica.path("outboxes").forEach(outboxes::add);
                }
            }
        }
        return outboxes;
    }

    /** The summary of a group's health, with each problem on a line of its own. */
    static List<String> summary(JsonNode health) {
        String summary = Table.plain(health.path("summary").asText());
        for (JsonNode problem : health.path("problems")) {
            String sentence = Table.plain(problem.asText());
            summary = summary.replace(". " + sentence, ".\n" + sentence);
        }
        return summary.lines().toList();
    }

    private static Object[] cells(JsonNode partition) {
        JsonNode leader = MissingNode.getInstance();
        StringJoiner others = new StringJoiner(", ");
        long applied = Long.MAX_VALUE;
        for (JsonNode r : partition.path("replicas")) {
            boolean reachable = r.path("reachable").asBoolean();
            if (reachable) applied = Math.min(applied, r.path("appliedIndex").asLong());
            String role = reachable ? StatusCommand.role(r, 0) : "unreachable";
            if (r.path("replica").equals(partition.path("leader"))) leader = r;
            else others.add(r.path("replica").asText() + " " + role);
        }
        return new Object[] {
            partition.path("name").asText(),
            partition.path("leader").asText("none"),
            leader.path("term").asText("-"),
            leader.path("commitIndex").asText("-"),
            leader.isObject() ? Math.max(0, leader.path("commitIndex").asLong() - applied) : "-",
            leader.at("/timers/count").asText("-"),
            others
        };
    }

    /** The table already says which replicas are unreachable, and how many timers there are. */
    private static List<String> remarks(String name, JsonNode group) {
        List<String> lines = new ArrayList<>();
        for (JsonNode r : group.path("replicas")) {
            if (!r.path("reachable").asBoolean()) continue;
            for (String remark : StatusCommand.remarks(r, false)) {
                lines.add(Table.plain(name + " on " + r.path("replica").asText() + ": " + remark));
            }
        }
        return lines;
    }
}
