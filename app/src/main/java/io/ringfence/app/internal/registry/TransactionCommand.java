package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.app.internal.support.Utf8;
import io.ringfence.internal.client.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "txn",
        description = {
            "Changes several keys as one, if what it checks holds.",
            "Exits with 1 when a check did not hold."
        },
        footerHeading = "%nThe file is in JSON. Each part can be left out:%n",
        footer = {
            "  {\"if\":   [{\"key\":\"stock\",\"version\":12},"
                    + " {\"key\":\"order/9\",\"absent\":true},",
            "            {\"key\":\"shop\",\"value\":\"open\"},"
                    + " {\"lease\":\"jobs\",\"token\":\"3/17\"}],",
            "   \"then\": [{\"put\":\"stock\",\"value\":\"6\"}, {\"delete\":\"cart/3\"},"
                    + " {\"get\":\"shop\"}],",
            "   \"else\": [{\"get\":\"stock\"}]}"
        })
public final class TransactionCommand extends ClientCommand {
    private static final int BAD_REQUEST = 400;

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            defaultValue = Input.STANDARD,
            description = "Default: standard input.")
    private String file;

    @Override
    public Integer call() {
        HttpResponse response =
                client().sendUnchecked(
                                client().request("/v1/transactions")
                                        .header("Content-Type", "application/json")
                                        .as("POST")
                                        .body(body()));
        // Scripts read exit code 1 as a check that did not hold.
        if (response.status() == BAD_REQUEST) {
            throw new CommandFailure(Exit.USAGE, NodeCalls.detail(response));
        }
        JsonNode reply = Json.of(NodeCalls.requireSuccess(response));
        if (options.json) console.out().println(Json.text(reply));
        else print(reply);
        return reply.path("succeeded").asBoolean() ? Exit.OK : Exit.REJECTED;
    }

    private byte[] body() {
        try (InputStream text = Input.open(file)) {
            byte[] bytes = text.readAllBytes();
            Utf8.text(bytes);
            return bytes;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(Exit.USAGE, Input.name(file) + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CommandFailure(Exit.USAGE, "cannot read " + file + ": " + e.getMessage());
        }
    }

    private void print(JsonNode reply) {
        String what =
                reply.path("succeeded").asBoolean()
                        ? "succeeded (epoch %d, index %d)"
                        : "a check did not hold (epoch %d, index %d)";
        console.out()
                .println(
                        what.formatted(reply.path("epoch").asLong(), reply.path("index").asLong()));
        for (JsonNode result : reply.path("results")) console.out().println(line(result));
    }

    private static String line(JsonNode result) {
        if (result.has("put")) {
            return "put %s, version %d"
                    .formatted(
                            Table.plain(result.path("put").asText()),
                            result.path("version").asLong());
        }
        boolean found = result.path("found").asBoolean();
        if (result.has("delete")) {
            String key = Table.plain(result.path("delete").asText());
            return "delete " + key + (found ? "" : ": there is no such key");
        }
        String key = Table.plain(result.path("get").asText());
        if (!found) return "get " + key + ": there is no such key";
        return "get %s, version %d: %s"
                .formatted(key, result.path("version").asLong(), value(result));
    }

    private static String value(JsonNode result) {
        return result.has("valueBase64")
                ? "(in Base64) " + result.path("valueBase64").asText()
                : Table.plain(result.path("value").asText());
    }
}
