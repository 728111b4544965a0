package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.entities.EntityCalls;
import io.ringfence.app.internal.entities.EntityExport;
import io.ringfence.app.internal.entities.EntityImport;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.JsonFile;
import io.ringfence.app.internal.support.Utf8;
import io.ringfence.http.internal.message.StrictJson;
import io.ringfence.internal.client.HttpResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands {@code export} and {@code import}. Each line is {@code {"key":"a","value":"text"}},
 * with {@code valueBase64} instead for a binary value. In a group of entities, their first
 * parameter is a kind.
 */
public final class KeyFiles {
    private static final String VALUE = "value";
    private static final String BASE64 = "valueBase64";

    private KeyFiles() {}

    @Command(
            name = "export",
            description = {
                "Prints all keys that begin with a prefix, with their values, a line of JSON each:"
                        + " see import.",
                "Each key is as it was when it was read. For one state of the whole group see"
                        + " backup.",
                "In a group of entities, export KIND [PREFIX] prints the states and timers of a"
                        + " kind."
            })
    public static final class Export extends ClientCommand {
        @Parameters(
                index = "0",
                paramLabel = "PREFIX|KIND",
                arity = "0..1",
                defaultValue = "",
                description = "A prefix of keys (default: all), or a kind of entity.")
        private String first;

        @Parameters(
                index = "1",
                paramLabel = "PREFIX",
                arity = "0..1",
                description = "After a kind: only the keys that start with this text.")
        private String prefix;

        @Option(names = "--count", description = "Print only the number of entities.")
        private boolean count;

        @Override
        public Integer call() {
            if (EntityCalls.hasEntities(client())) return exportEntities();
            if (count || prefix != null) throw EntityCalls.noEntities();
            KeyCommands.forValues(this, first, "consistency=linearizable", this::print);
            return Exit.OK;
        }

        private int exportEntities() {
            if (first.isEmpty()) {
                throw new CommandFailure(
                        Exit.USAGE, "this group has entities: use export KIND [PREFIX]");
            }
            EntityExport export = new EntityExport(this, first, prefix == null ? "" : prefix);
            return count ? export.count() : export.print();
        }

        private void print(String key, HttpResponse value) {
            ObjectNode line = Json.putValue(Json.object().put("key", key), value.body());
            console.out().println(Json.text(line));
        }
    }

    @Command(
            name = "import",
            description = {
                "Stores keys with their values, from a line of JSON each, as export prints them:",
                "  {\"key\":\"a\",\"value\":\"text\"}   {\"key\":\"b\",\"valueBase64\":\"/w==\"}",
                "The file may also be a JSON array of such objects.",
                "Existing keys are overwritten. The command can be repeated after a failure.",
                "In a group of entities, import KIND [FILE] creates entities, with an admin token:",
                "  {\"key\":\"17\",\"state\":{\"status\":\"OPEN\"}}",
                "These lines are in UTF-8 or UTF-16. A number may be quoted, and a text may be an"
                        + " integer. No line removes a state."
            })
    public static final class Import extends ClientCommand {
        private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

        @Parameters(
                index = "0",
                paramLabel = "FILE|KIND",
                arity = "0..1",
                defaultValue = Input.STANDARD,
                description = "A file of keys (default: standard input), or a kind of entity.")
        private String file;

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                arity = "0..1",
                description = "After a kind: its file (default: standard input).")
        private String entities;

        @Mixin private EntityImport.Options entityOptions;

        private KeyWriter keys;
        private long lastProgressNanos = System.nanoTime();

        @Override
        public Integer call() {
            boolean ofEntities = entityOptions.isAnyGiven() || entities != null;
            boolean mayBeKind = !file.equals(Input.STANDARD) && file.matches("[\\w-]+");
            if (!mayBeKind && ofEntities) {
                throw new CommandFailure(Exit.USAGE, "name the kind first: import KIND [FILE]");
            }
            if (mayBeKind && isKind(ofEntities)) {
                return new EntityImport(this, file, entityOptions)
                        .from(entities == null ? Input.STANDARD : entities);
            }
            if (ofEntities) throw EntityCalls.noEntities();
            return importKeys();
        }

        /** Without a node's response, a sole word that names no file is a usage error. */
        private boolean isKind(boolean ofEntities) {
            try {
                return EntityCalls.hasEntities(client());
            } catch (CommandFailure e) {
                if (ofEntities || Files.exists(Path.of(file))) throw e;
                throw new CommandFailure(
                        Exit.USAGE,
                        "there is no file %s. If it is a kind: %s".formatted(file, e.getMessage()));
            }
        }

        private int importKeys() {
            KeyWriter writer = new KeyWriter(client());
            keys = writer;
            JsonFile lines = new JsonFile(file);
            try (lines;
                    writer) {
                store(lines);
            } catch (JsonFile.Malformed e) {
                throw failure(invalidLine(e.place(), e.getMessage()));
            } catch (CommandFailure e) {
                throw failure(e);
            }
            return printResult(
                    Json.object().put("imported", keys.written()), "imported " + written());
        }

        private CommandFailure failure(CommandFailure cause) {
            String before = "; " + written() + " were imported before";
            return new CommandFailure(cause.exit(), cause.getMessage() + before);
        }

        private String written() {
            return "%,d %s".formatted(keys.written(), keys.written() == 1 ? "key" : "keys");
        }

        private void store(JsonFile lines) throws JsonFile.Malformed {
            for (var line = lines.nextItem(); line != null; line = lines.nextItem()) {
                add(new String(line.json(), StandardCharsets.UTF_8), line.place());
                if (System.nanoTime() - lastProgressNanos < PROGRESS_NANOS) continue;
                lastProgressNanos = System.nanoTime();
                console.err().println(written() + " so far");
            }
            keys.flush();
        }

        private void add(String line, String place) {
            try {
                JsonNode json = StrictJson.read(line);
                if (json.has("state") && !json.has(VALUE) && !json.has(BASE64)) {
                    throw invalidLine(place, "it is an entity: use import KIND [FILE]");
                }
                boolean text = json.path(VALUE).isTextual();
                if (json.path("key").isTextual() && text != json.has(BASE64)) {
                    byte[] value =
                            text
                                    ? Utf8.bytes(VALUE, json.path(VALUE).textValue())
                                    : json.path(BASE64).binaryValue();
                    keys.put(json.path("key").textValue(), value);
                    return;
                }
            } catch (IOException | IllegalArgumentException e) {
                throw invalidLine(place, e.getMessage());
            }
            throw invalidLine(place, "it is not like {\"key\":\"a\",\"value\":\"text\"}");
        }

        private static CommandFailure invalidLine(String place, String reason) {
            return new CommandFailure(Exit.USAGE, place + " cannot be read: " + reason);
        }
    }
}
