package io.ringfence.app.command.admin;

import static io.ringfence.app.command.support.Table.number;
import static io.ringfence.app.command.support.Table.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.support.ClientCommand;
import io.ringfence.app.command.support.CommandFailure;
import io.ringfence.app.command.support.Exit;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.app.command.support.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "outbox",
        description = "Shows the outboxes of an application's group, and resumes blocked ones.",
        synopsisSubcommandLabel = "COMMAND")
public final class OutboxCommands {
    /** One line for each outbox that is not being delivered, and for each that has dead letters. */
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
            long dead = each.path("deadLetters").asLong();
            if (dead > 0) {
                lines.add(
                        Table.plain(
                                "outbox "
                                        + each.path("name").asText()
                                        + ": "
                                        + dead
                                        + (dead == 1 ? " dead letter" : " dead letters")));
            }
        }
        return lines;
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

    /** An earlier build reports only the entry of the next event. */
    private static String next(JsonNode outbox) {
        JsonNode position = outbox.path("oldestPosition");
        return outbox.at("/oldest/epoch").asLong()
                + "/"
                + outbox.at("/oldest/index").asLong()
                + (position.isNumber() ? "." + position.asInt() : "");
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
                            number("WAITING"),
                            number("CALL"));
            for (JsonNode each : outboxes) {
                JsonNode call = each.path("callAgeMillis");
                boolean waiting = each.path("oldest").isObject();
                table.row(
                        each.path("name").asText(),
                        each.path("events").asLong(),
                        each.path("bytes").asLong(),
                        waiting ? next(each) : "-",
                        waiting ? each.path("ageMillis").asLong() / 1000 + " s" : "-",
                        call.isNumber() ? call.asLong() / 1000 + " s" : "-");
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
                paramLabel = "E/I[.P]",
                required = true,
                description =
                        "The last event that is removed, as outbox list prints it under NEXT, such"
                            + " as 3/1207.1. An entry, such as 3/1207, stands for all its events.")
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
                    "skipped the events of "
                            + name
                            + " up to "
                            + (upTo.contains(".") ? "event " : "entry ")
                            + upTo);
        }
    }

    @Command(
            name = "accept",
            description =
                    "Resumes an outbox that has stopped at a gap in its read model, or at the"
                            + " position of another group. Lost events stay lost.")
    public static final class Accept extends ClientCommand {
        @Parameters(paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Override
        public Integer call() {
            String path = "/v1/outboxes/" + NodeCalls.escaped(name) + "/accept";
            return printResult(
                    sendForJson(client().request(path).as("POST")),
                    "accepted the position of " + name + "; delivery continues");
        }
    }

    /** Changes one dead letter, or all of an outbox. */
    abstract static class DeadLetterCommand extends ClientCommand {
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
                    "/v1/outboxes/%s/dead-letters/%s?%s"
                            .formatted(
                                    NodeCalls.escaped(name),
                                    action,
                                    all ? "all=true" : "event=" + NodeCalls.escaped(event));
            return printResult(
                    sendForJson(client().request(path).as("POST")),
                    done
                            + (all ? " all dead letters" : " the dead letter " + event)
                            + " of "
                            + name);
        }
    }

    @Command(name = "retry", description = "Appends dead letters to their outbox again.")
    public static final class Retry extends DeadLetterCommand {
        @Override
        public Integer call() {
            return send("retry", "retried");
        }
    }

    @Command(name = "drop", description = "Removes dead letters. This cannot be undone.")
    public static final class Drop extends DeadLetterCommand {
        @Override
        public Integer call() {
            return send("drop", "dropped");
        }
    }
}
