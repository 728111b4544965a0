package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "inspect",
        description =
                "Shows the entries, the state, the timers and the outboxes of a running replica, or"
                        + " of all partitions, as one line of JSON for each item.",
        // Not in CommandTree, for which they would have to be public.
        subcommands = {
            InspectCommands.Entities.class,
            InspectCommands.Entity.class,
            InspectCommands.History.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class InspectCommands {
    static String span(long millis) {
        Duration span = Duration.ofMillis(millis);
        if (span.toDays() > 1) return span.toDays() + " days";
        return span.toHours() > 1 ? span.toHours() + " hours" : span.toSeconds() + " s";
    }

    /** Reads pages until it has enough items. */
    abstract static class Listing extends ClientCommand {
        private static final int PAGE_ITEMS_MAX = 500;

        @Option(
                names = "--search",
                paramLabel = "WORDS",
                defaultValue = "",
                description = "Show only what contains all these words, or this trace id.")
        private String search;

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "20",
                description = "How many items to show at most (default: ${DEFAULT-VALUE}).")
        private int limit;

        @Option(
                names = "--from",
                paramLabel = "POSITION",
                description = "Where to continue, as the previous call has printed it.")
        private String from;

        @Option(
                names = "--partition",
                paramLabel = "N",
                description = "Show only this partition, of a group that has partitions.")
        private String partition;

        /** The path below {@code /v1/inspect/}. */
        abstract String route();

        @Override
        public Integer call() {
            if (limit < 1) throw new CommandFailure(Exit.USAGE, "--limit must be at least 1");
            if (from != null && !from.matches("-?\\d+|[\\dxu.]+|k[\\w-]+")) {
                throw new CommandFailure(
                        Exit.USAGE, "--from must be what a previous call has printed");
            }
            Map<String, String> unanswered = new LinkedHashMap<>();
            int shown = 0;
            JsonNode page;
            do {
                page = read(Math.min(limit - shown, PAGE_ITEMS_MAX));
                if (page.has("value")) print(page.get("value"));
                if (page.has("messages")) printEntity(page);
                page.path("items").forEach(this::print);
                shown += page.path("items").size();
                for (JsonNode each : page.path("unanswered")) {
                    unanswered.putIfAbsent(
                            each.path("name").asText(), each.path("reason").asText());
                }
                from = page.path("next").asText(null);
            } while (from != null && shown < limit);
            if (from != null) console.err().println("for more, add --from " + from);
            else if (shown == 0 && !page.has("value") && !page.has("entity")) {
                console.err().println("nothing was found");
            }
            printReach(page);
            unanswered.forEach(this::printMissing);
            return unanswered.isEmpty() ? Exit.OK : Exit.REJECTED;
        }

        private void printEntity(JsonNode page) {
            print(page.<ObjectNode>deepCopy().remove(List.of("items", "next", "unanswered")));
        }

        /** Says what the entries or the history of an entity lack. */
        private void printReach(JsonNode page) {
            String text;
            if (page.has("retentionMillis")) {
                text =
                        "the table %s is at entry %s, and keeps decisions for %s"
                                .formatted(
                                        page.path("table").asText(),
                                        page.path("at").asText("0/0"),
                                        span(page.path("retentionMillis").asLong()));
            } else if (page.has("entriesSince")) {
                text =
                        "the log has the entries since "
                                + page.path("entriesSince").asText()
                                + (page.hasNonNull("history")
                                        ? "; inspect history shows earlier decisions"
                                        : "");
            } else return;
            console.err().println(Table.plain(text));
        }

        private void printMissing(String partition, String reason) {
            console.err().println(Table.plain("the result lacks " + partition + ": " + reason));
        }

        private JsonNode read(int items) {
            HttpRequest request =
                    client().request("/v1/inspect/" + route())
                            .query("search=" + NodeCalls.escaped(search))
                            .query("limit=" + items);
            if (partition != null) {
                request = request.query("partition=" + NodeCalls.escaped(partition));
            }
            return sendForJson(from == null ? request : request.query("from=" + from));
        }

        private void print(JsonNode item) {
            console.out().println(options.json ? Json.text(item) : Table.plain(Json.text(item)));
        }
    }

    @Command(
            name = "entries",
            description = "Shows the entries that the log still holds, the newest first.")
    public static final class Entries extends Listing {
        @Override
        String route() {
            return "entries";
        }
    }

    @Command(name = "state", description = "Shows the parts of the state, or of a value in it.")
    public static final class State extends Listing {
        @Parameters(
                paramLabel = "PATH",
                arity = "0..1",
                defaultValue = "",
                description = "Fields, keys and positions, such as /jobs/17.")
        private String path;

        @Override
        String route() {
            return "state?path=" + NodeCalls.escaped(path);
        }
    }

    @Command(
            name = "entities",
            description =
                    "Shows the entities of one kind with their states, in the order of their keys.")
    static final class Entities extends Listing {
        @Parameters(index = "0", paramLabel = "KIND", description = "The name of the kind.")
        private String kind;

        @Parameters(
                index = "1",
                paramLabel = "PREFIX",
                arity = "0..1",
                defaultValue = "",
                description = "Show only the keys that start with this text.")
        private String prefix;

        @Override
        String route() {
            return "entities?kind="
                    + NodeCalls.escaped(kind)
                    + "&prefix="
                    + NodeCalls.escaped(prefix);
        }
    }

    @Command(
            name = "entity",
            description =
                    "Shows the state, the timers and the messages of one entity, and then its"
                            + " entries, the newest first.")
    static class Entity extends Listing {
        @Parameters(index = "0", paramLabel = "KIND", description = "The name of the kind.")
        private String kind;

        @Parameters(index = "1", paramLabel = "KEY", description = "The key of the entity.")
        private String key;

        @Override
        String route() {
            return "entity" + query();
        }

        final String query() {
            return "?kind=" + NodeCalls.escaped(kind) + "&key=" + NodeCalls.escaped(key);
        }
    }

    @Command(
            name = "history",
            description =
                    "Shows the decisions of one entity from the history of its kind's table, with"
                            + " the states before and after, the newest first.")
    static final class History extends Entity {
        @Override
        String route() {
            return "history" + query();
        }
    }

    @Command(name = "timers", description = "Shows the timers, the earliest first.")
    public static final class Timers extends Listing {
        @Override
        String route() {
            return "timers";
        }
    }

    @Command(
            name = "outbox",
            description =
                    "Shows the events that wait in an outbox, or those of kept.KIND, the oldest"
                            + " first.")
    public static final class Outbox extends Listing {
        @Parameters(paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Override
        String route() {
            return "outboxes/" + NodeCalls.escaped(name);
        }
    }

    @Command(
            name = "dead-letters",
            description = "Shows the dead letters of an outbox, with their last errors.")
    public static final class DeadLetters extends Listing {
        @Parameters(paramLabel = "OUTBOX", description = "The name of the outbox.")
        private String name;

        @Override
        String route() {
            return "outboxes/" + NodeCalls.escaped(name) + "/dead-letters";
        }
    }
}
