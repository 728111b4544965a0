package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.Json;
import io.ringfence.http.internal.message.StrictJson;
import io.ringfence.internal.client.HttpRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ringfence erase}. */
@Command(
        name = "erase",
        description = {
            "Erases entities from the nodes, from their tables and from their histories. This"
                    + " cannot be undone.",
            "It needs all nodes and an admin token, and can be repeated. Exit code 0 means that the"
                    + " entities are gone, and 4 that the named places still have their data."
        })
public final class EraseCommand extends PurgingCommand {
    @Parameters(index = "0", paramLabel = "KIND", description = "The name of the kind.")
    private String kind;

    @Parameters(index = "1..*", paramLabel = "KEY", description = "The keys of the entities.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Also erase the key on each line of this file; - is standard input.")
    private String file;

    @Option(
            names = "--jsonl",
            description =
                    "Each line of the file is a JSON object with the field key, as export writes"
                            + " it. The field kind may name another kind.")
    private boolean jsonl;

    @Override
    public Integer call() {
        if (jsonl && file == null) throw new CommandFailure(Exit.USAGE, "--jsonl needs --file");
        ObjectNode all = Json.object();
        keys.forEach(key -> all.withArrayProperty(kind).add(key));
        if (file != null) read(all);
        int count = 0;
        for (JsonNode each : all) count += each.size();
        if (count == 0) throw new CommandFailure(Exit.USAGE, "give a KEY, or a --file with keys");
        HttpRequest request =
                client().request("/v1/erase")
                        .header("Content-Type", "application/json")
                        .body(Json.text(all).getBytes(StandardCharsets.UTF_8));
        JsonNode result = follow(request, "erasure", "a group of entities");
        String counts =
                "Keys: %,d. Deleted entities: %,d. Deleted history rows: %,d."
                        .formatted(
                                count,
                                result.path("entities").asLong(),
                                result.path("historyRows").asLong());
        JsonNode remaining = result.path("remaining");
        if (remaining.isEmpty()) {
            String first = "Erased. " + counts + " Ringfence cannot reach these copies:";
            return printResult(result, list(first, result.path("outOfReach")));
        }
        String first =
                "The erasure is incomplete. " + counts + " Deal with these, and erase again:";
        printResult(result, list(first, remaining));
        return Exit.INCOMPLETE;
    }

    /** Only an empty line is skipped, because a key may start or end with a space. */
    private void read(ObjectNode all) {
        try (BufferedReader lines =
                new BufferedReader(Input.text(file, CodingErrorAction.REPORT))) {
            long number = 1;
            for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
                if (line.isEmpty()) continue;
                if (jsonl) add(all, line, number);
                else all.withArrayProperty(kind).add(key(line, number));
            }
        } catch (CharacterCodingException e) {
            throw new CommandFailure(Exit.USAGE, Input.name(file) + " is not text in UTF-8");
        } catch (IOException e) {
            throw Input.unreadable(Input.name(file), e);
        }
    }

    /** Taking a line of an export for a key would erase nothing, and succeed. */
    private String key(String line, long number) {
        if (!line.stripLeading().startsWith("{")) return line;
        throw invalid(
                number, "looks like JSON: add --jsonl, which also takes keys that start with {");
    }

    private void add(ObjectNode all, String line, long number) {
        JsonNode json;
        try {
            json = StrictJson.read(line);
        } catch (JsonProcessingException e) {
            throw invalid(number, "is not JSON: " + e.getOriginalMessage());
        }
        if (!json.path("key").isTextual() || (json.has("kind") && !json.get("kind").isTextual())) {
            throw invalid(
                    number, "must be like {\"key\":\"17\"} or {\"kind\":\"order\",\"key\":\"17\"}");
        }
        all.withArrayProperty(json.path("kind").asText(kind)).add(json.get("key"));
    }

    private CommandFailure invalid(long number, String why) {
        return new CommandFailure(
                Exit.USAGE, "line " + number + " of " + Input.name(file) + " " + why);
    }
}
