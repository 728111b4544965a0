package io.ringfence.app.command.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.support.ClientCommand;
import io.ringfence.app.command.support.CommandFailure;
import io.ringfence.app.command.support.Durations;
import io.ringfence.app.command.support.Exit;
import io.ringfence.app.command.support.Json;
import io.ringfence.app.command.support.NodeCalls;
import io.ringfence.app.command.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.HttpStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringfence purge}. The node does the work, and reports its progress. */
@Command(
        name = "purge",
        description = {
            "Removes what the nodes still store of deleted entities and of earlier states.",
            "It needs all nodes and an admin token, names what may still have such data, and can be"
                    + " repeated."
        })
public final class PurgeCommand extends ClientCommand {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int NOT_FOUND = 404;

    @Option(
            names = "--wait",
            paramLabel = "T",
            defaultValue = "30m",
            description = "How long the whole purge may take (default: ${DEFAULT-VALUE}).")
    private String limit;

    @Override
    public Integer call() {
        long seconds = Math.max(1, Durations.parse(limit).toSeconds());
        // This finds a node that responds, which a stream cannot do.
        client().sendUnchecked(client().request("/v1/partitions"));
        HttpRequest request = client().request("/v1/purge?seconds=" + seconds).as("POST");
        try (HttpStream response = client().open(request)) {
            response.errorResponse().ifPresent(PurgeCommand::refuse);
            return follow(
                    new BufferedReader(
                            new InputStreamReader(
                                    response.body(IDLE_TIMEOUT), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new CommandFailure(
                    Exit.UNKNOWN, "the purge may be incomplete, so repeat it: " + e.getMessage());
        }
    }

    private static void refuse(HttpResponse response) {
        if (response.status() == NOT_FOUND) {
            throw new CommandFailure(
                    Exit.REJECTED,
                    "no purge: it needs a group of entities or with partitions, on nodes of this"
                            + " release: "
                            + NodeCalls.detail(response));
        }
        NodeCalls.requireSuccess(response);
    }

    private int follow(BufferedReader lines) throws IOException {
        String shown = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            JsonNode json = Json.read(line);
            if (json.has("outcome")) return print(json);
            String progress = json.path("progress").asText();
            if (!progress.equals(shown)) console.err().println(Table.plain(progress));
            shown = progress;
        }
        throw new IOException("the node has closed the connection");
    }

    private int print(JsonNode result) {
        String outcome = result.path("outcome").asText();
        if (!outcome.equals("done")) {
            throw new CommandFailure(
                    outcome.equals("rejected") ? Exit.REJECTED : Exit.UNKNOWN,
                    Table.plain(result.path("detail").asText()));
        }
        List<String> lines = new ArrayList<>();
        lines.add("Purged. Earlier backups, exports and logs are unchanged.");
        if (!result.path("remaining").isEmpty()) lines.add("These may still have deleted data:");
        result.path("remaining").forEach(each -> lines.add("- " + Table.plain(each.asText())));
        return printResult(result, String.join(System.lineSeparator(), lines));
    }
}
