package io.ringfence.app.internal.admin;

import static io.ringfence.app.internal.support.Table.number;
import static io.ringfence.app.internal.support.Table.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "outbox",
        description = "Shows the outboxes of an application's group, and resumes blocked ones.",
        synopsisSubcommandLabel = "COMMAND")
public final class OutboxCommands {
    /** One line for each outbox that is not being delivered, and for each that has dead letters. */
    public static List<String> problems(JsonNode outboxes) {
        List<String> lines = new ArrayList<>();
        for (JsonNode each : outboxes) {
            if (each.path("problem").isTextual()) {
                lines.add(Table.plain(title(each) + ": " + each.path("problem").asText()));
            }
            long dead = each.path("deadLetters").asLong();
            if (dead > 0) lines.add(Table.plain(title(each) + ": " + deadLetters(dead)));
        }
        return lines;
    }

    private static String deadLetters(long count) {
        return count + (count == 1 ? " dead letter" : " dead letters");
    }

    public static String title(JsonNode outbox) {
        String partition = outbox.has("group") ? " of " + outbox.path("group").asText() : "";
        if (outbox.has("table")) return "table " + outbox.at("/table/name").asText() + partition;
        return (isRetention(outbox) ? "" : "outbox ") + outbox.path("name").asText() + partition;
    }

    /**
     * Returns the tables of states in a list of outboxes, or its outboxes. Neither has retentions.
     */
    public static List<JsonNode> select(JsonNode outboxes, boolean tables) {
        List<JsonNode> selected = new ArrayList<>();
        for (JsonNode each : outboxes) {
            if (each.has("table") == tables && !isRetention(each)) selected.add(each);
        }
        return selected;
    }

    public static boolean isRetention(JsonNode outbox) {
        return outbox.path("name").asText().startsWith(Streams.KEPT);
    }

    /** One line for each retention, and for each outbox whose events wait, over all partitions. */
    static List<String> backlogs(Iterable<JsonNode> outboxes, boolean onlyRetentions) {
        Map<String, List<JsonNode>> byName = new TreeMap<>();
        for (JsonNode each : outboxes) {
            boolean lags =
                    !onlyRetentions
                            && !each.has("table")
                            && each.path("events").asLong() > 0
                            && !each.path("name").asText().contains(".");
            if (lags || isRetention(each)) {
                byName.computeIfAbsent(each.path("name").asText(), any -> new ArrayList<>())
                        .add(each);
            }
        }
        return byName.values().stream().map(OutboxCommands::backlog).toList();
    }

    private static String backlog(List<JsonNode> parts) {
        long events = parts.stream().mapToLong(each -> each.path("events").asLong()).sum();
        long bytes = parts.stream().mapToLong(each -> each.path("bytes").asLong()).sum();
        long millis =
                parts.stream().mapToLong(each -> each.path("ageMillis").asLong()).max().orElse(0);
        String title =
                (isRetention(parts.get(0)) ? "" : "outbox ") + parts.get(0).path("name").asText();
        String age =
                events == 0 ? "" : ", the oldest from " + InspectCommands.span(millis) + " ago";
        return Table.plain(
                String.format(
                        Locale.ROOT,
                        "%s: %s, %.1f MiB%s",
                        title,
                        events(events),
                        bytes / (double) (1 << 20),
                        age));
    }

    static String events(long count) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? "event" : "events");
    }

    public static String lag(JsonNode table) {
        return Table.plain(title(table) + ": " + table.at("/table/summary").asText());
    }

    /** One line for each leader task that has not returned after its epoch. */
    static List<String> overdueTasks(JsonNode tasks) {
        List<String> lines = new ArrayList<>();
        for (JsonNode each : tasks) {
            long seconds = each.path("ageMillis").asLong() / 1000;
            String name = Table.plain(each.path("name").asText());
            lines.add("task " + name + " has not returned, " + seconds + " s after its epoch");
        }
        return lines;
    }

    private static String next(JsonNode outbox) {
        return "%d/%d.%d"
                .formatted(
                        outbox.at("/oldest/epoch").asLong(),
                        outbox.at("/oldest/index").asLong(),
                        outbox.path("oldestPosition").asInt());
    }

    /** A command for the outboxes of a group, which covers all its partitions or one. */
    abstract static class OutboxCommand extends ClientCommand {
        @Option(
                names = "--partition",
                paramLabel = "N",
                description =
                        "Only this partition of the group, such as 17 or accounts-17. Needed with"
                                + " the id of an event, because each partition has its own ids.")
        private String partition;

        final HttpRequest request(String path) {
            HttpRequest request = client().request("/v1/outboxes" + path);
            return partition == null
                    ? request
                    : request.query("partition=" + NodeCalls.escaped(partition));
        }

        final PartitionResults post(String path) {
            return PartitionResults.of(this, request(path).as("POST"));
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the outboxes that contain events or have a handler, the tables of states"
                            + " and the kept events, with their last errors.")
    public static final class ListAll extends OutboxCommand {
        @Override
        public Integer call() {
            JsonNode response = sendForJson(request(""));
            JsonNode outboxes = response.path("outboxes");
            List<String> silent = new ArrayList<>();
            for (JsonNode each : response.path("unanswered")) {
                silent.add(each.path("name").asText() + " (" + each.path("reason").asText() + ")");
            }
            List<String> lines = new ArrayList<>();
            List<JsonNode> queues = select(outboxes, false);
            if (!queues.isEmpty()) lines.addAll(table(queues).lines());
            else if (silent.isEmpty()) lines.add("no outbox contains events or has a handler");
            select(outboxes, true).forEach(table -> lines.add(lag(table)));
            lines.addAll(backlogs(outboxes, true));
            lines.addAll(problems(outboxes));
            printResult(response, String.join(System.lineSeparator(), lines));
            if (silent.isEmpty()) return Exit.OK;
            throw new CommandFailure(
                    Exit.REJECTED,
                    Table.plain("these partitions did not answer: " + String.join(", ", silent)));
        }

        private static Table table(List<JsonNode> outboxes) {
            boolean partitioned = outboxes.get(0).has("group");
            List<Table.Column> columns = new ArrayList<>(List.of(text("OUTBOX")));
            if (partitioned) columns.add(text("PARTITION"));
            Stream.of("EVENTS", "BYTES", "NEXT", "WAITING", "CALL")
                    .forEach(heading -> columns.add(number(heading)));
            Table table = new Table(columns.toArray(Table.Column[]::new));
            for (JsonNode each : outboxes) {
                JsonNode call = each.path("callAgeMillis");
                boolean waiting = each.path("oldest").isObject();
                List<Object> cells = new ArrayList<>(List.of(each.path("name").asText()));
                if (partitioned) cells.add(each.path("group").asText());
                cells.add(each.path("events").asLong());
                cells.add(each.path("bytes").asLong());
                cells.add(waiting ? next(each) : "-");
                cells.add(waiting ? each.path("ageMillis").asLong() / 1000 + " s" : "-");
                cells.add(call.isNumber() ? call.asLong() / 1000 + " s" : "-");
                table.row(cells.toArray());
            }
            return table;
        }
    }

    @Command(
            name = "skip",
            description =
                    "Removes events from an outbox without delivering them. This cannot be undone.")
    public static final class Skip extends OutboxCommand {
        @Parameters(
                paramLabel = "OUTBOX",
                description =
                        "The name of the outbox, or table.NAME to leave a gap in its history.")
        private String name;

        @Option(
                names = "--up-to",
                paramLabel = "E/I[.P]",
                description =
                        "The last event that is removed, as outbox list prints it under NEXT, such"
                            + " as 3/1207.1. An entry, such as 3/1207, stands for all its events. A"
                            + " table needs none.")
        private String upTo;

        @Override
        public Integer call() {
            if (upTo == null) return skipHistory();
            String path = "/" + NodeCalls.escaped(name) + "/skip?up-to=" + NodeCalls.escaped(upTo);
            return printResult(
                    post(path).json(),
                    "skipped the events of "
                            + name
                            + " up to "
                            + (upTo.contains(".") ? "event " : "entry ")
                            + upTo);
        }

        private int skipHistory() {
            if (!name.startsWith(OutboxStatus.TABLE)) {
                throw new CommandFailure(
                        Exit.USAGE, "give the last event to skip, such as --up-to 3/1207.1");
            }
            return post("/" + NodeCalls.escaped(name) + "/skip")
                    .print(
                            "",
                            each ->
                                    String.format(
                                            Locale.ROOT,
                                            "skipped %,d decisions of the history",
                                            each.path("events").asLong()));
        }
    }

    @Command(
            name = "accept",
            description =
                    "Resumes an outbox that has stopped at a gap in its read model or its messages,"
                        + " at the position of another group, or after a rewind. Lost events stay"
                        + " lost.")
    public static final class Accept extends OutboxCommand {
        @Parameters(arity = "0..1", paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Option(
                names = "--all",
                description =
                        "Every outbox that has stopped, unless it was rewound, and every gap in the"
                                + " messages between partitions. It is no error if there is none.")
        private boolean all;

        @Override
        public Integer call() {
            if (all == (name != null)) {
                throw new CommandFailure(Exit.USAGE, "give either the name of an outbox or --all");
            }
            PartitionResults results = post((all ? "" : "/" + NodeCalls.escaped(name)) + "/accept");
            return results.print(all ? accepted(results.json()) : accepted(name), Accept::accepted);
        }

        private static String accepted(JsonNode result) {
            List<String> names = new ArrayList<>();
            result.path("changed").fieldNames().forEachRemaining(names::add);
            return names.isEmpty() ? "nothing to accept" : accepted(String.join(", ", names));
        }

        private static String accepted(String names) {
            String next =
                    names.contains(OutboxStatus.TABLE) ? "the table refills" : "delivery continues";
            return "accepted the position of " + Table.plain(names) + "; " + next;
        }
    }

    /** Changes one dead letter, or all of an outbox. */
    abstract static class DeadLetterCommand extends OutboxCommand {
        @Parameters(index = "0", paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "E/I.P",
                description =
                        "The dead letter, as inspect dead-letters prints its id, such as 3/1207.0.")
        private String event;

        @Option(names = "--all", description = "All dead letters of the outbox.")
        private boolean all;

        final int send(String action, String done) {
            if (all == (event != null)) {
                throw new CommandFailure(
                        Exit.USAGE, "give either the id of a dead letter or --all");
            }
            String path =
                    "/%s/dead-letters/%s?%s"
                            .formatted(
                                    NodeCalls.escaped(name),
                                    action,
                                    all ? "all=true" : "event=" + NodeCalls.escaped(event));
            String one = name.equals(Envelope.HELD) ? " the message " : " the dead letter ";
            String which = all ? " all dead letters" : one + event;
            return post(path).print(done + which + " of " + name, each -> changed(done, each));
        }

        private String changed(String done, JsonNode partition) {
            long count = partition.path("changed").path(name).asLong();
            return count == 0 ? "no dead letters" : done + " " + deadLetters(count);
        }
    }

    @Command(name = "retry", description = "Appends dead letters to their outbox again.")
    public static final class Retry extends DeadLetterCommand {
        @Override
        public Integer call() {
            return send("retry", "retried");
        }
    }

    @Command(
            name = "drop",
            description = "Removes dead letters, or one of messages.held. This cannot be undone.")
    public static final class Drop extends DeadLetterCommand {
        @Override
        public Integer call() {
            return send("drop", "dropped");
        }
    }
}
