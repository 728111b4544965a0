package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Durations;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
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
import picocli.CommandLine.Option;

/** A command that purges. The node does the work, and reports its progress. */
abstract class PurgingCommand extends ClientCommand {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(60);
    private static final int NOT_FOUND = 404;

    @Option(
            names = "--wait",
            paramLabel = "T",
            defaultValue = "30m",
            description = "How long all of it may take (default: ${DEFAULT-VALUE}).")
    private String limit;

    /**
     * Returns the node's last line, unless the work was rejected or has failed.
     *
     * @param name of the work
     * @param group what the route needs, as a phrase
     */
    final JsonNode follow(HttpRequest request, String name, String group) {
        long seconds = Math.max(1, Durations.parse(limit).toSeconds());
        // This finds a node that responds, which a stream cannot do.
        client().sendUnchecked(client().request("/v1/partitions"));
        try (HttpStream response = client().open(request.query("seconds=" + seconds).as("POST"))) {
            response.errorResponse().ifPresent(error -> refuse(error, name, group));
            return follow(
                    new BufferedReader(
                            new InputStreamReader(
                                    response.body(IDLE_TIMEOUT), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new CommandFailure(
                    Exit.UNKNOWN,
                    "the " + name + " may be incomplete, so repeat it: " + e.getMessage());
        }
    }

    private static void refuse(HttpResponse response, String name, String group) {
        if (response.status() == NOT_FOUND) {
            throw new CommandFailure(
                    Exit.REJECTED,
                    "no %s: it needs %s, on nodes of this release: %s"
                            .formatted(name, group, NodeCalls.detail(response)));
        }
        NodeCalls.requireSuccess(response);
    }

    private JsonNode follow(BufferedReader lines) throws IOException {
        String shown = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            JsonNode json = Json.read(line);
            if (json.has("remaining")) return json;
            if (json.has("outcome")) {
                throw new CommandFailure(
                        json.path("outcome").asText().equals("rejected")
                                ? Exit.REJECTED
                                : Exit.UNKNOWN,
                        Table.plain(json.path("detail").asText()));
            }
            String progress = json.path("progress").asText();
            if (!progress.equals(shown)) console.err().println(Table.plain(progress));
            shown = progress;
        }
        throw new IOException("the node has closed the connection");
    }

    /** The first line, and a line for each of the sentences. */
    static String list(String first, JsonNode sentences) {
        List<String> lines = new ArrayList<>(List.of(first));
        sentences.forEach(each -> lines.add("- " + Table.plain(each.asText())));
        return String.join(System.lineSeparator(), lines);
    }
}
