package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Input;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.client.EntryId;
import io.ringfence.internal.client.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "put", description = "Stores a value under a key.")
public final class PutCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "1 to 512 bytes of UTF-8.")
    private String key;

    @Parameters(
            index = "1",
            paramLabel = "VALUE",
            arity = "0..1",
            description = "Stored as UTF-8; - for what standard input has.")
    private String value;

    @Option(names = "--file", paramLabel = "F", description = "Store the bytes of this file.")
    private Path file;

    @ArgGroup private Condition condition = new Condition();

    @ArgGroup(exclusive = false)
    private Owner owner;

    /** At most one of these options is given. */
    static final class Condition {
        @Option(
                names = "--if-version",
                paramLabel = "V",
                description = "Only if the key has this version now.")
        Long version;

        @Option(names = "--if-absent", description = "Only if there is no such key.")
        boolean absent;
    }

    /** Both options are given, or neither. */
    static final class Owner {
        @Option(
                names = "--lease",
                paramLabel = "NAME",
                required = true,
                description = "Remove the key when this lease expires or is released.")
        String lease;

        @Option(
                names = "--token",
                paramLabel = "E/I",
                required = true,
                converter = LeaseCommands.TokenConverter.class,
                description = "The token that lease acquire printed.")
        EntryId token;
    }

    private byte[] bytes() {
        if (file != null && value != null) {
            throw new CommandFailure(Exit.USAGE, "give VALUE or --file, not both");
        }
        if (file != null) return Input.value(file);
        if (value == null) {
            throw new CommandFailure(
                    Exit.USAGE, "Missing required parameter: 'VALUE', or --file, or - to read it");
        }
        return value.equals(Input.STANDARD)
                ? Input.value()
                : value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public Integer call() {
        HttpRequest request = client().put(key, bytes());
        if (owner != null) {
            request =
                    request.query(
                            "lease=" + NodeCalls.escaped(owner.lease) + "&token=" + owner.token);
        }
        if (condition.version != null) {
            request = request.header("If-Match", "\"" + condition.version + "\"");
        }
        if (condition.absent) request = request.header("If-None-Match", "*");
        JsonNode stored = sendForJson(request);
        return printResult(stored, KeyCommands.describeWrite("stored", stored));
    }
}
