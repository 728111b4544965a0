package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringfence rewrite}. */
@Command(
        name = "rewrite",
        description = {
            "Converts all entities of a kind to the last revision of their state, so that a release"
                    + " may drop the earlier steps of the migration.",
            "Afterwards, no release without that revision starts. The command yields to other"
                    + " writes, needs all nodes and an admin token, and can be repeated. Exit code"
                    + " 4 means that something remains. A watch that is far behind fails."
        })
public final class RewriteCommand extends PurgingCommand {
    @Parameters(index = "0", paramLabel = "KIND", description = "The name of the kind.")
    private String kind;

    @Option(
            names = "--remove",
            description =
                    "Instead, verify that the kind is empty, and close it, so that a release may"
                            + " drop the kind. This deletes nothing.")
    private boolean remove;

    @Option(names = "--reopen", description = "Undo --remove.")
    private boolean reopen;

    @Override
    public Integer call() {
        if (remove && reopen) throw new CommandFailure(Exit.USAGE, "give --remove or --reopen");
        String goal = remove ? "remove" : reopen ? "reopen" : "convert";
        String query = "kind=" + URLEncoder.encode(kind, StandardCharsets.UTF_8) + "&goal=" + goal;
        JsonNode result =
                follow(
                        client().request("/v1/rewrite").query(query),
                        "rewrite",
                        "a group of entities");
        JsonNode remaining = result.path("remaining");
        String converted = "Converted entities: %,d. ".formatted(result.path("entities").asLong());
        if (remaining.isEmpty()) return printResult(result, done(converted, result));
        String first =
                remove
                        ? "The kind %s is not empty. Deal with these, and repeat the command:"
                        : converted
                                + "The rewrite of %s is incomplete. Correct the migration, or"
                                + " replace or delete the entities that are named. Deal with"
                                + " these, and repeat the command:";
        printResult(result, list(first.formatted(kind), remaining));
        return Exit.INCOMPLETE;
    }

    private String done(String converted, JsonNode result) {
        if (reopen) return "The kind " + kind + " is open.";
        if (remove) {
            return "The kind %s is empty and closed. A release without it can now start."
                    .formatted(kind);
        }
        return converted
                + ("All states of %s have revision %2$d. A release may now start its migration"
                                + " with Migration.from(%2$d, State.class).")
                        .formatted(kind, result.path("revision").asInt());
    }
}
