package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** The response to a request that reports each partition, if the group has any. */
public record PartitionResults(ClientCommand command, JsonNode json) {
    /** Unlike other failures, that of some partitions is returned. */
    public static PartitionResults of(ClientCommand command, HttpRequest request) {
        Result result = command.client().outcomeOf(request);
        JsonNode json =
                result.response()
                        .map(response -> Json.problem(response.body()))
                        .filter(body -> body.has("partitions"))
                        .orElseGet(() -> whole(command.client(), request, result));
        return new PartitionResults(command, json);
    }

    private static JsonNode whole(NodeCalls client, HttpRequest request, Result result) {
        return Json.of(NodeCalls.requireSuccess(client.requireServed(request, result)));
    }

    /**
     * @param whole the line for a group without partitions
     * @param done describes the result of a partition that has not failed
     * @throws CommandFailure after printing, if a partition has failed
     */
    public int print(String whole, Function<JsonNode, String> done) {
        return print(whole, done, List::of);
    }

    /** Also prints further lines, if all partitions are done. */
    int print(String whole, Function<JsonNode, String> done, Supplier<List<String>> then) {
        List<String> lines = new ArrayList<>();
        boolean unknown = false;
        for (JsonNode each : json.path("partitions")) {
            String outcome = each.path("outcome").asText();
            String reason = each.path("reason").asText();
            String text =
                    switch (outcome) {
                        case "done" -> done.apply(each);
                        case "rejected" -> "not done: " + reason;
                        default -> "unknown whether it is applied: " + reason;
                    };
            unknown |= outcome.equals("unknown");
            lines.add(Table.plain(each.path("name").asText() + ": " + text));
        }
        if (!json.has("detail")) lines.addAll(then.get());
        command.printResult(
                json, lines.isEmpty() ? whole : String.join(System.lineSeparator(), lines));
        if (!json.has("detail")) return Exit.OK;
        throw new CommandFailure(
                unknown ? Exit.UNKNOWN : Exit.REJECTED, Table.plain(json.path("detail").asText()));
    }
}
