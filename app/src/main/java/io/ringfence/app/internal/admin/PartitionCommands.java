package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.Deadline;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for a group with partitions. */
public final class PartitionCommands {
    private static final int NOT_FOUND = 404;
    private static final long MB = 1_000_000;

    private PartitionCommands() {}

    private static JsonNode send(NodeCalls client, HttpRequest request) {
        HttpResponse response = client.sendUnchecked(request);
        if (response.status() != NOT_FOUND) return Json.of(NodeCalls.requireSuccess(response));
        throw new CommandFailure(
                Exit.REJECTED,
                "the group at "
                        + client.url()
                        + " has no partitions: name another with --url URL/groups/NAME");
    }

    private static Stream<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    private static String joined(JsonNode array) {
        return items(array).map(JsonNode::asText).collect(Collectors.joining(" "));
    }

    /** The state of a row's move; empty without one. */
    private static String move(JsonNode row) {
        JsonNode move = row.path("move");
        if (!move.isObject()) return shortage(row);
        String from = move.path("grows").asBoolean() ? "a new replica" : move.path("from").asText();
        String text = from + " to " + move.path("to").asText();
        for (JsonNode replica : row.path("replicas")) {
            boolean receives =
                    replica.path("node").equals(move.path("to"))
                            && replica.path("receivedPercent").isNumber();
            if (receives) return text + ", " + replica.path("receivedPercent") + " %";
        }
        return text;
    }

    /** Why a row's drain or growth cannot start; empty unless it waits for room. */
    static String shortage(JsonNode row) {
        JsonNode room = row.path("waitsForRoom");
        if (!room.isObject()) return "";
        long freeBytes = room.path("freeBytes").asLong();
        // A node whose disk is short reports no free heap.
        String free =
                freeBytes > 0 ? freeBytes / MB + " MB free" : "too little free heap or disk space";
        return "waits for room: needs %s MB of heap, and %s has %s"
                .formatted(
                        room.path("neededBytes").asLong() / MB + 1,
                        room.path("node").asText(),
                        free);
    }

    @Command(
            name = "partitions",
            description =
                    "Shows where the partitions are, their moves, and the messages that wait.")
    public static final class Show extends ClientCommand {
        @Option(
                names = "--key",
                paramLabel = "KEY",
                description = "Only the partition of this key. For an entity, pass KIND/KEY.")
        private String key;

        @Override
        public Integer call() {
            String query = key == null ? "" : "?key=" + NodeCalls.escaped(key);
            JsonNode all = send(client(), client().request("/v1/partitions" + query));
            List<String> lines = new ArrayList<>();
            if (key == null) {
                lines.addAll(PartitionsStatusLines.summary(all.path("health")));
                lines.add("");
                lines.addAll(nodes(all.path("nodes")).lines());
                lines.add("");
            }
            lines.addAll(rows(all.path("partitions")).lines());
            return printResult(all, String.join(System.lineSeparator(), lines));
        }

        private static Table nodes(JsonNode nodes) {
            Table table =
                    new Table(
                            Table.text("NODE"),
                            Table.text("ZONE"),
                            Table.text("STATE"),
                            Table.number("REPLICAS"),
                            Table.number("LEADS"),
                            Table.detail("URL"));
            for (JsonNode node : nodes) {
                String state =
                        (node.path("reachable").asBoolean() ? "up" : "down")
                                + (node.path("draining").asBoolean() ? ", draining" : "");
                table.row(
                        node.path("node").asText(),
                        node.path("zone").asText(),
                        state,
                        node.path("replicas"),
                        node.path("leaders"),
                        node.path("url").asText(""));
            }
            return table;
        }

        private static Table rows(JsonNode rows) {
            Table table =
                    new Table(
                            Table.text("PARTITION"),
                            Table.text("LEADER"),
                            Table.text("NODES"),
                            Table.number("MESSAGES"),
                            Table.number("PARKED"),
                            Table.detail("HELD UP BY"),
                            Table.text("MOVING"));
            for (JsonNode row : rows) {
                JsonNode messages = row.path("messages");
                table.row(
                        row.path("name").asText(),
                        row.path("leader").asText("none"),
                        joined(row.path("nodes")),
                        messages.path("waiting"),
                        messages.path("parked"),
                        joined(messages.path("waitsFor")),
                        move(row));
            }
            return table;
        }
    }

    @Command(
            name = "drain",
            description = {
                "Moves all partitions off a node, which may be down, and waits until it is empty.",
                "The moves go on if you interrupt the command. Afterwards, see member remove."
            })
    public static final class Drain extends ClientCommand {
        private static final Duration POLL = Duration.ofMillis(500);
        private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

        @Parameters(paramLabel = "NODE", description = "Its replica id.")
        private String node;

        @Option(names = "--cancel", description = "Stop draining, so that the node fills again.")
        private boolean cancel;

        /** The last line of progress; empty until a node has shown the draining. */
        private String shown = "";

        @Override
        public Integer call() throws InterruptedException {
            ObjectNode body = Json.object().put("node", node).put("cancel", cancel);
            JsonNode accepted = send(client(), client().json("POST", "/v1/partitions/drain", body));
            if (cancel) return printResult(accepted, node + " is not draining");
            while (!isEmpty(placement())) TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
            return printResult(
                    ((ObjectNode) accepted).put("replicas", 0),
                    node + " is empty. Remove it with: ringfence member remove " + node);
        }

        /** The node that responds may restart, or have a table that is behind. */
        private JsonNode placement() throws InterruptedException {
            Deadline end = Deadline.in(SILENCE_MAX);
            HttpRequest request = client().request("/v1/partitions");
            while (true) {
                Result result = client().outcomeOf(request);
                if (!result.isUnserved() || end.isOver()) {
                    JsonNode all =
                            Json.of(
                                    NodeCalls.requireSuccess(
                                            client().requireServed(request, result)));
                    boolean behind =
                            all.path("count").asInt() == 0
                                    || (shown.isEmpty() && !own(all).path("draining").asBoolean());
                    if (!behind || end.isOver()) return all;
                }
                TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
            }
        }

        private JsonNode own(JsonNode all) {
            return items(all.path("nodes"))
                    .filter(each -> each.path("node").asText().equals(node))
                    .findFirst()
                    .orElse(MissingNode.getInstance());
        }

        private boolean isEmpty(JsonNode all) {
            if (!own(all).path("draining").asBoolean()) {
                throw new CommandFailure(Exit.REJECTED, node + " is no longer draining");
            }
            int left = own(all).path("replicas").asInt();
            if (left == 0) return true;
            String line =
                    "replicas left on "
                            + node
                            + ": "
                            + left
                            + "; "
                            + activity(all.path("partitions"));
            if (!line.equals(shown)) console.err().println(line);
            shown = line;
            return false;
        }

        private String activity(JsonNode rows) {
            List<String> moves =
                    items(rows)
                            .filter(row -> row.path("move").isObject())
                            .map(
                                    row ->
                                            row.path("name").asText()
                                                    + (row.at("/move/grows").asBoolean()
                                                            ? ": "
                                                            : " from ")
                                                    + move(row))
                            .toList();
            if (!moves.isEmpty()) return "moving " + String.join("; ", moves);
            String waiting =
                    items(rows)
                            .filter(row -> !shortage(row).isEmpty())
                            .map(row -> row.path("name").asText() + " " + shortage(row))
                            .collect(Collectors.joining("; "));
            if (!waiting.isEmpty()) {
                return waiting + ". Add a node, raise the heaps, or free disk space";
            }
            boolean placed =
                    items(rows)
                            .flatMap(row -> items(row.path("nodes")))
                            .anyMatch(each -> each.asText().equals(node));
            return placed
                    ? "no move yet: one needs another reachable node, and its partition's majority"
                    : "deleting";
        }
    }
}
