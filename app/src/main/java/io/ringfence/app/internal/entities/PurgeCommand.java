package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;

/** {@code ringfence purge}. */
@Command(
        name = "purge",
        description = {
            "Removes what the nodes still store of deleted entities and of earlier states.",
            "It needs all nodes and an admin token, names what may still have such data, and can be"
                + " repeated. It leaves histories and idempotency keys, so use erase for personal"
                + " data."
        })
public final class PurgeCommand extends PurgingCommand {
    @Override
    public Integer call() {
        JsonNode result =
                follow(
                        client().request("/v1/purge"),
                        "purge",
                        "a group of entities or with partitions");
        JsonNode remaining = result.path("remaining");
        String first =
                remaining.isEmpty()
                        ? "Purged the nodes' logs and snapshots. Earlier backups, exports, log"
                                + " files and your own databases are unchanged."
                        : "The purge has ended, but earlier backups, exports, log files and these"
                                + " may still have deleted data:";
        return printResult(result, list(first, remaining));
    }
}
