package io.ringfence.app.internal.entities;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.JsonFile;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "entity",
        description = "Repairs one entity without running its code. Needs an admin token.",
        synopsisSubcommandLabel = "COMMAND")
public final class EntityCommands {
    abstract static class Repair extends ClientCommand {
        private static final int NOT_FOUND = 404;

        @Parameters(index = "0", paramLabel = "KIND", description = "The name of the kind.")
        private String kind;

        @Parameters(index = "1", paramLabel = "KEY", description = "The key of the entity.")
        private String key;

        @Option(
                names = "--digest",
                paramLabel = "D",
                description =
                        "Only if the state still has this digest, which inspect entity shows.")
        private String digest;

        final HttpRequest request(String method, Integer revision) {
            HttpRequest request =
                    EntityCalls.request(kind, revision)
                            .query("key=" + NodeCalls.escaped(key))
                            .as(method);
            return digest == null ? request : request.query("digest=" + NodeCalls.escaped(digest));
        }

        final int send(HttpRequest request, String done) {
            HttpResponse response = client().sendUnchecked(request);
            if (response.status() == NOT_FOUND) throw EntityCalls.noEntities();
            JsonNode result = Json.of(NodeCalls.requireSuccess(response));
            String id = Table.plain(result.path("entity").asText());
            return printResult(
                    result,
                    result.path("changed").asBoolean()
                            ? done + " " + id
                            : id + " already has this state");
        }
    }

    @Command(
            name = "replace",
            description =
                    "Replaces the state of an entity, even an unreadable one. Its timers remain.")
    public static final class Replace extends Repair {
        @Parameters(
                index = "2",
                paramLabel = "STATE",
                arity = "0..1",
                description = "JSON, like the field state of export. Default: standard input.")
        private String state;

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "Read the state from this file.")
        private String file;

        @Option(
                names = "--revision",
                paramLabel = "N",
                description = "The revision of the state. A kind with a migration needs it.")
        private Integer revision;

        @Override
        public Integer call() {
            if (state != null && file != null) {
                throw new CommandFailure(Exit.USAGE, "give either STATE or --file");
            }
            byte[] json = state == null ? read() : state.getBytes(StandardCharsets.UTF_8);
            EntityCalls.requireRevisions(client());
            return send(
                    request("PUT", revision).header("Content-Type", "application/json").body(json),
                    "replaced");
        }

        private byte[] read() {
            try (JsonFile json = new JsonFile(file == null ? Input.STANDARD : file)) {
                JsonFile.Value value = json.next();
                if (value != null && json.next() == null) return value.json();
                throw new CommandFailure(Exit.USAGE, "the state must be one JSON value");
            } catch (JsonFile.Malformed e) {
                throw new CommandFailure(
                        Exit.USAGE, e.place() + " of the state cannot be read: " + e.getMessage());
            }
        }
    }

    @Command(
            name = "delete",
            description = "Deletes an entity, even an unreadable one, and cancels its timers.")
    public static final class Delete extends Repair {
        @Override
        public Integer call() {
            return send(request("DELETE", null), "deleted");
        }
    }
}
