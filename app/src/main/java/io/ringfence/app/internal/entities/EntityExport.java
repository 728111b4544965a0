package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** {@code export KIND}: prints the lines that the nodes have written, so that no number changes. */
public final class EntityExport {
    /** The nodes limit a page by its bytes. */
    private static final int PAGE_ENTITIES = 100_000;

    private static final JsonFactory JSON = new JsonFactory();

    private final ClientCommand command;
    private final EntityCalls calls;
    private final HttpRequest pages;
    private String after = "";
    private long entities;
    private long unreadable;

    public EntityExport(ClientCommand command, String kind, String prefix) {
        this.command = command;
        this.calls = new EntityCalls(command);
        this.pages =
                EntityCalls.request(kind)
                        .query("prefix=" + NodeCalls.escaped(prefix))
                        .query("limit=" + PAGE_ENTITIES);
    }

    public int count() {
        HttpRequest request = pages.query("keys=true");
        while (true) {
            JsonNode keys = Json.of(next(request)).path("keys");
            if (keys.isEmpty()) break;
            entities += keys.size();
            after = keys.get(keys.size() - 1).asText();
            calls.progressed(entities);
        }
        return command.printResult(Json.object().put("count", entities), Long.toString(entities));
    }

    public int print() {
        for (byte[] page = next(pages).body(); page.length > 0; page = next(pages).body()) {
            new String(page, StandardCharsets.UTF_8).lines().forEach(this::note);
            command.console.out().write(page, 0, page.length);
            if (command.console.isUnread()) return Exit.OK;
            calls.progressed(entities);
        }
        command.console
                .err()
                .println(
                        "exported "
                                + EntityCalls.entities(entities)
                                + (unreadable == 0
                                        ? ""
                                        : ", %,d of them as stored: see the field unreadable"
                                                .formatted(unreadable)));
        return Exit.OK;
    }

    private void note(String line) {
        entities++;
        // Only a state that is a text also ends like this, and its quotes are escaped.
        if (line.endsWith("\"}") && line.contains(",\"asStored\":true,")) unreadable++;
        try (JsonParser json = JSON.createParser(line)) {
            json.nextToken();
            after = "key".equals(json.nextFieldName()) ? json.nextTextValue() : null;
            if (after == null) throw new CommandFailure(Exit.REJECTED, "the response has no key");
            if (!"revision".equals(json.nextFieldName())) throw EntityCalls.earlierRelease();
        } catch (IOException e) {
            throw new CommandFailure(Exit.REJECTED, "the response is not JSON: " + e.getMessage());
        }
    }

    private HttpResponse next(HttpRequest first) {
        HttpRequest request = first.query("after=" + NodeCalls.escaped(after));
        Result result = command.client().outcomeOf(request);
        while (calls.awaitRetry(result)) result = command.client().outcomeOf(request);
        return NodeCalls.requireSuccess(command.client().requireServed(request, result));
    }
}
