package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.machines.RegistryCommand;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code list} and {@code delete}, and paging through the keys of a prefix. */
public final class KeyCommands {
    private static final int PAGE = 100;
    private static final int NOT_FOUND = 404;

    private KeyCommands() {}

    /** The options that select a page of a listing. */
    static final class Listing {
        @Parameters(
                paramLabel = "PREFIX",
                arity = "0..1",
                defaultValue = "",
                description = "Else all.")
        private String prefix;

        @Option(
                names = "--limit",
                paramLabel = "N",
                description =
                        "The maximum number of results, up to 1000 (default: ${DEFAULT-VALUE}).")
        private int limit;

        @Option(
                names = "--after",
                paramLabel = "NAME",
                defaultValue = "",
                description = "Start after this name, to continue a listing.")
        private String after;

        /**
         * Prints the page, and the option with which to continue after it.
         *
         * @param limitMax the largest limit that the route at {@code path} accepts
         * @param name the JSON field with an item's name
         * @param row adds an item to the table
         */
        int show(
                ClientCommand command,
                String path,
                int limitMax,
                Table table,
                String name,
                Consumer<JsonNode> row) {
            CommandFailure.requireBetween("--limit", limit, 1, limitMax);
            String query =
                    "?prefix=" + NodeCalls.escaped(prefix) + "&after=" + NodeCalls.escaped(after);
            JsonNode listing =
                    command.sendForJson(command.client().request(path + query + "&limit=" + limit));
            JsonNode items = listing.path("items");
            items.forEach(row);
            command.printResult(listing, String.join(System.lineSeparator(), table.lines()));
            if (!command.options.json && listing.path("more").asBoolean()) {
                String last = items.path(items.size() - 1).path(name).asText();
                command.console
                        .err()
                        .println("there are more: --after '" + Table.plain(last) + "'");
            }
            return Exit.OK;
        }
    }

    @Command(name = "list", description = "Lists the keys that begin with a prefix, in order.")
    public static final class ListAll extends ClientCommand {
        @Mixin private Listing part;

        @Override
        public Integer call() {
            Table table =
                    new Table(Table.text("KEY"), Table.number("VERSION"), Table.number("BYTES"));
            return part.show(
                    this,
                    "/v1/registry",
                    RegistryCommand.LISTING_MAX,
                    table,
                    "key",
                    item ->
                            table.row(
                                    item.path("key").asText(),
                                    item.path("version"),
                                    item.path("bytes")));
        }
    }

    @Command(name = "delete", aliases = "del", description = "Removes a key.")
    public static final class Delete extends ClientCommand {
        @Parameters(paramLabel = "KEY")
        private String key;

        @Option(
                names = "--prefix",
                description = "Remove all keys that begin with KEY, some at a time.")
        private boolean prefix;

        @Option(
                names = "--if-version",
                paramLabel = "V",
                description = "Only if the key has this version now.")
        private Long version;

        @Override
        public Integer call() {
            if (prefix) return deletePrefix();
            HttpRequest request = client().key(key).as("DELETE");
            if (version != null) request = request.header("If-Match", "\"" + version + "\"");
            JsonNode deleted = sendForJson(request);
            return printResult(deleted, describeWrite("deleted", deleted));
        }

        private int deletePrefix() {
            if (key.isEmpty()) {
                throw new CommandFailure(Exit.USAGE, "an empty prefix would remove every key");
            }
            if (version != null) {
                throw new CommandFailure(
                        Exit.USAGE, "--if-version is for one key, without --prefix");
            }
            AtomicLong deleted = new AtomicLong();
            try {
                KeyWriter.deleteAll(client(), key, deleted);
            } catch (CommandFailure e) {
                String line =
                        "%s; at least %d keys were deleted"
                                .formatted(e.getMessage(), deleted.get());
                throw new CommandFailure(e.exit(), line);
            }
            return printResult(
                    Json.object().put("deleted", deleted.get()),
                    "deleted " + deleted + (deleted.get() == 1 ? " key" : " keys"));
        }
    }

    /** Describes the result of a write in one line. */
    static String describeWrite(String verb, JsonNode written) {
        return "%s %s, version %d (epoch %d, index %d)"
                .formatted(
                        verb,
                        Table.plain(written.path("key").asText()),
                        written.path("version").asLong(),
                        written.path("epoch").asLong(),
                        written.path("index").asLong());
    }

    /**
     * Passes the keys with a prefix to {@code isLast}, in order and page by page, until it returns
     * true.
     *
     * @param query further query parameters: empty, or {@code &name=value}
     */
    static void forPages(
            NodeCalls client, String prefix, String query, Predicate<List<String>> isLast) {
        String path = "/v1/registry?limit=" + PAGE + "&prefix=" + NodeCalls.escaped(prefix) + query;
        String after = "";
        boolean more = true;
        while (more) {
            HttpRequest page = client.request(path + "&after=" + NodeCalls.escaped(after));
            JsonNode listing = Json.of(client.send(page));
            List<String> keys = new ArrayList<>();
            for (JsonNode item : listing.path("items")) keys.add(item.path("key").asText());
            boolean last = keys.isEmpty() || isLast.test(keys);
            more = listing.path("more").asBoolean() && !last;
            if (more) after = keys.get(keys.size() - 1);
        }
    }

    /**
     * Passes each key with a prefix, and the response with its value, to {@code print}. Stops early
     * if the output is closed.
     *
     * @param query a query parameter for all reads, as {@code name=value}
     */
    static void forValues(
            ClientCommand command,
            String prefix,
            String query,
            BiConsumer<String, HttpResponse> print) {
        NodeCalls client = command.client();
        forPages(
                client,
                prefix,
                "&" + query,
                keys -> {
                    var reads = keys.stream().map(key -> client.key(key).query(query)).toList();
                    Iterator<String> names = keys.iterator();
                    for (HttpResponse value : client.sendAllUnchecked(reads)) {
                        String key = names.next();
                        if (!isGone(value)) print.accept(key, NodeCalls.requireSuccess(value));
                    }
                    return command.console.isUnread();
                });
    }

    /** Whether another client deleted the key after it was listed. */
    static boolean isGone(HttpResponse response) {
        return response.status() == NOT_FOUND;
    }
}
