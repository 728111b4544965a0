package io.ringfence.app.command.admin;

import static io.ringfence.app.command.support.Table.number;
import static io.ringfence.app.command.support.Table.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.support.ClientCommand;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.app.command.support.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "outbox",
        description = "Shows the outboxes of an application's group, and skips events.",
        synopsisSubcommandLabel = "COMMAND")
public final class OutboxCommands {
    /** One line for each outbox that is not being delivered, with the reason. */
    static List<String> problems(JsonNode outboxes) {
        List<String> lines = new ArrayList<>();
        for (JsonNode each : outboxes) {
            if (each.path("problem").isTextual()) {
                lines.add(
                        Table.plain(
                                "outbox "
                                        + each.path("name").asText()
                                        + ": "
                                        + each.path("problem").asText()));
            }
        }
        return lines;
    }

    @Command(
            name = "list",
            description =
                    "Lists the outboxes that contain events or have a handler, with their last"
                            + " errors.")
    public static final class ListAll extends ClientCommand {
        @Override
        public Integer call() {
            JsonNode response = sendForJson(client().request("/v1/outboxes"));
            JsonNode outboxes = response.path("outboxes");
            if (outboxes.isEmpty()) {
                return printResult(response, "no outbox contains events or has a handler");
            }
            Table table =
                    new Table(
                            text("OUTBOX"),
                            number("EVENTS"),
                            number("BYTES"),
                            number("NEXT"),
                            number("WAITING"));
            for (JsonNode each : outboxes) {
                JsonNode next = each.path("oldest");
                table.row(
                        each.path("name").asText(),
                        each.path("events").asLong(),
                        each.path("bytes").asLong(),
                        next.isObject()
                                ? next.path("epoch").asLong() + "/" + next.path("index").asLong()
                                : "-",
                        next.isObject() ? each.path("ageMillis").asLong() / 1000 + " s" : "-");
            }
            List<String> lines = new ArrayList<>(table.lines());
            lines.addAll(problems(outboxes));
            return printResult(response, String.join(System.lineSeparator(), lines));
        }
    }

    @Command(
            name = "skip",
            description =
                    "Removes events from an outbox without delivering them. This cannot be undone.")
    public static final class Skip extends ClientCommand {
        @Parameters(paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Option(
                names = "--up-to",
                paramLabel = "E/I",
                required = true,
                description =
                        "The last entry whose events are removed, as outbox list prints it under"
                                + " NEXT.")
        private String upTo;

        @Override
        public Integer call() {
            String path =
                    "/v1/outboxes/"
                            + NodeCalls.escaped(name)
                            + "/skip?up-to="
                            + NodeCalls.escaped(upTo);
            return printResult(
                    sendForJson(client().request(path).as("POST")),
                    "skipped the events of " + name + " up to entry " + upTo);
        }
    }
}
