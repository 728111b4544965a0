package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code ringfence init}. */
@Command(
        name = "init",
        description = {
            "Creates the groups of a new cluster, which are empty. Run it once, while all voters"
                    + " run.",
            "It covers all groups of the node, unless --url ends in /groups/NAME. Never put it into"
                    + " a manifest or a start script: nodes whose disks are missing look like a new"
                    + " cluster."
        })
public final class InitCommand extends ClientCommand {
    @Override
    public Integer call() {
        JsonNode result = sendForJson(client().request("/v1/init").as("POST"));
        List<String> lines = new ArrayList<>();
        for (JsonNode group : result.path("created")) {
            lines.add("Created the group " + Table.plain(group.asText()) + ".");
        }
        return printResult(result, String.join(System.lineSeparator(), lines));
    }
}
