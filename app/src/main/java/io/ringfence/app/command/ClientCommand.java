package io.ringfence.app.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.HttpRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that talks to a running node. */
abstract class ClientCommand implements Callable<Integer> {
    /** Set by {@link CommandTree}, or {@link PlainLine}. */
    Console console;

    @Mixin ClientOptions options;

    private NodeCalls client;

    final NodeCalls client() {
        if (client == null) client = new NodeCalls(options);
        return client;
    }

    /** The answer to a request, in JSON. */
    final JsonNode ask(HttpRequest request) {
        return Json.of(client().send(request));
    }

    /** Prints the answer as it came, or a line for people. */
    final int tell(JsonNode answer, String line) {
        console.out().println(options.json ? Json.text(answer) : line);
        return Exit.OK;
    }
}
