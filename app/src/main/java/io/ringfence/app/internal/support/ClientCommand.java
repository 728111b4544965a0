package io.ringfence.app.internal.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.HttpRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that talks to a running node. */
public abstract class ClientCommand implements Callable<Integer> {
    /** Set by {@code CommandTree}. */
    public Console console;

    @Mixin public ClientOptions options;

    private NodeCalls client;

    public final NodeCalls client() {
        if (client == null) client = new NodeCalls(options);
        return client;
    }

    /** Sends a request, and parses the body of its successful response. */
    public final JsonNode sendForJson(HttpRequest request) {
        return Json.of(client().send(request));
    }

    /** Prints the response with {@code --json}, and otherwise the line. */
    public final int printResult(JsonNode response, String line) {
        console.out().println(options.json ? Json.text(response) : line);
        return Exit.OK;
    }
}
