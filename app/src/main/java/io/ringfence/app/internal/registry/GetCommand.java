package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpResponse;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        description = "Prints the value of a key unchanged, and a line feed on a terminal.")
public final class GetCommand extends ClientCommand {
    @Parameters(paramLabel = "KEY")
    private String key;

    @Option(
            names = "--prefix",
            description =
                    "Print all keys that begin with KEY, in order: each on a line, and its value on"
                            + " the next.")
    private boolean prefix;

    @Mixin private Consistency consistency;

    /** The options for read consistency. */
    static final class Consistency {
        private static final List<String> NAMES =
                List.of("linearizable", "lease", "local", "at-least");

        @Option(
                names = "--consistency",
                paramLabel = "C",
                description = {
                    "linearizable: everything done before; lease: the same, by the leader's clock"
                        + " if the group allows it; local: what the asked node has; at-least: the"
                        + " same, and at least the entry of --index (default: ${DEFAULT-VALUE})."
                })
        private String consistency;

        @Option(
                names = "--index",
                paramLabel = "I",
                description = "The entry that an at-least read must include.")
        private Optional<Long> index = Optional.empty();

        /**
         * Returns the query parameters for these options.
         *
         * @throws CommandFailure when the consistency is unknown, or lacks its index
         */
        String query() {
            if (!NAMES.contains(consistency)) {
                throw new CommandFailure(
                        Exit.USAGE,
                        "unknown consistency '"
                                + consistency
                                + "'; use linearizable, lease, local or at-least");
            }
            if (consistency.equals("at-least") && index.isEmpty()) {
                throw new CommandFailure(
                        Exit.USAGE,
                        "--consistency at-least needs the index of an entry: --index I");
            }
            return "consistency=" + consistency + index.map(i -> "&index=" + i).orElse("");
        }
    }

    @Override
    public Integer call() {
        if (prefix) {
            KeyCommands.forValues(this, key, consistency.query(), this::print);
            return Exit.OK;
        }
        HttpResponse value = client().send(client().key(key).query(consistency.query()));
        if (options.json) {
            console.out().println(Json.text(json(key, value)));
            return Exit.OK;
        }
        console.out().write(value.body(), 0, value.body().length);
        if (System.console() != null) console.out().println();
        console.out().flush();
        return Exit.OK;
    }

    /** Prints one of the keys of a prefix. */
    private void print(String name, HttpResponse value) {
        if (options.json) {
            console.out().println(Json.text(json(name, value)));
            return;
        }
        console.out().println(Table.plain(name));
        console.out().write(value.body(), 0, value.body().length);
        console.out().println();
    }

    private static ObjectNode json(String key, HttpResponse value) {
        ObjectNode json = Json.object();
        json.put("key", key);
        String tag = value.header("ETag").orElse("").replace("\"", "");
        json.put("version", Long.valueOf(tag));
        json.put("epoch", number(value, "Ringfence-Epoch"));
        json.put("index", number(value, "Ringfence-Index"));
        json.put("ageMillis", number(value, "Ringfence-Age-Millis"));
        return Json.putValue(json, value.body());
    }

    private static long number(HttpResponse value, String header) {
        return value.header(header).map(Long::parseLong).orElse(-1L);
    }
}
