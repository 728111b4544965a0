package io.ringfence.app.command.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.command.Console;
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

    /** The answer to a request, in JSON. */
    public final JsonNode ask(HttpRequest request) {
        return Json.of(client().send(request));
    }

    /** Prints the answer as it came, or a line for people. */
    public final int tell(JsonNode answer, String line) {
        console.out().println(options.json ? Json.text(answer) : line);
        return Exit.OK;
    }
}
