package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Durations;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.client.EntryId;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.machines.LeaseCommand;
import io.ringfence.machines.ListLeases;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "lease",
        description = {
            "Leases: one client holds a name at a time, and later tokens are always higher.",
            "The resource that a lease protects has to check the token, because a paused holder may"
                    + " act too late."
        },
        synopsisSubcommandLabel = "COMMAND")
public final class LeaseCommands {
    private static final Duration TTL_MAX = Duration.ofMillis(LeaseCommand.TTL_MILLIS_MAX);

    /** Parses {@code --ttl}. Throws a {@link CommandFailure} if it is out of range. */
    static long ttlMillis(String ttl) {
        Duration duration = Durations.parse(ttl);
        boolean tooShort = duration.compareTo(Duration.ofMillis(1)) < 0;
        if (tooShort || duration.compareTo(TTL_MAX) > 0) {
            throw new CommandFailure(Exit.USAGE, "--ttl must be from 1ms to 1d, but was " + ttl);
        }
        return duration.toMillis();
    }

    private static String path(String name) {
        return "/v1/leases/" + NodeCalls.escaped(name);
    }

    /** Reads the fencing token of a lease, {@code EPOCH/INDEX}. */
    static final class TokenConverter implements ITypeConverter<EntryId> {
        @Override
        public EntryId convert(String text) {
            if (text.matches("\\d{1,18}/\\d{1,18}")) return EntryId.parse(text);
            throw new TypeConversionException(
                    "'" + text + "' is not a token: an epoch and an index, such as 3/17");
        }
    }

    private static EntryId token(JsonNode lease) {
        return new EntryId(lease.at("/token/epoch").asLong(), lease.at("/token/index").asLong());
    }

    /** A command that writes, and prints the resulting lease. */
    private abstract static class Writing extends ClientCommand {
        final int printLease(String name, JsonNode lease) {
            long expiresInMillis = lease.path("expiresInMillis").asLong();
            String end = expiresInMillis > 0 ? "expires in " + expiresInMillis + " ms" : "released";
            return printResult(
                    lease, "%s, token %s, %s".formatted(Table.plain(name), token(lease), end));
        }
    }

    @Command(
            name = "acquire",
            description = {
                "Acquires a lease, and prints its token. Exit code 1 while another client holds"
                        + " it.",
                "A holder that acquires its lease again gets a new token, and the old token is"
                        + " rejected."
            })
    public static final class Acquire extends Writing {
        @Parameters(paramLabel = "NAME", description = "1 to 256 bytes of UTF-8.")
        private String name;

        @Option(
                names = "--holder",
                paramLabel = "H",
                required = true,
                description = "The name of the holder: 1 to 256 bytes of UTF-8.")
        private String holder;

        @Option(
                names = "--ttl",
                paramLabel = "T",
                description =
                        "How long the lease lasts, unless it is renewed: 1ms to 1d (default: "
                                + "${DEFAULT-VALUE}).")
        private String ttl;

        @Override
        public Integer call() {
            ObjectNode body = Json.object().put("holder", holder).put("ttlMillis", ttlMillis(ttl));
            return printLease(name, sendForJson(client().json("POST", path(name), body)));
        }
    }

    /** A command that needs the holder's token. */
    private abstract static class WithToken extends Writing {
        @Parameters(paramLabel = "NAME")
        private String name;

        @Option(
                names = "--token",
                paramLabel = "E/I",
                required = true,
                converter = TokenConverter.class,
                description = "The token that acquire printed.")
        private EntryId token;

        final ObjectNode tokenBody() {
            ObjectNode body = Json.object();
            body.putObject("token").put("epoch", token.epoch()).put("index", token.index());
            return body;
        }

        final HttpRequest request(String method, String below, ObjectNode body) {
            return client().json(method, path(name) + below, body);
        }

        final int print(HttpResponse response) {
            return printLease(name, Json.of(response));
        }
    }

    @Command(
            name = "renew",
            description = {
                "Renews a lease, and keeps its token.",
                "Exit code 1 when it has expired or another client holds it. In that case, acquire"
                        + " it again."
            })
    public static final class Renew extends WithToken {
        @Option(
                names = "--ttl",
                paramLabel = "T",
                description = "How long it lasts from now on (default: as long as before).")
        private String ttl;

        @Override
        public Integer call() {
            ObjectNode body = tokenBody();
            if (ttl != null) body.put("ttlMillis", ttlMillis(ttl));
            return print(client().sendRepeatable(request("PUT", "", body)));
        }
    }

    @Command(
            name = "release",
            description = {
                "Releases a lease, so that others can have it at once.",
                "Exit code 1 when the token is not the newest one."
            })
    public static final class Release extends WithToken {
        @Override
        public Integer call() {
            return print(client().send(request("DELETE", "", tokenBody())));
        }
    }

    @Command(
            name = "check",
            description = {
                "Checks whether a token holds a lease now, and for how long.",
                "Exit code 1 when it does not. Like all lease commands, this is a write to the"
                        + " group."
            })
    public static final class Check extends WithToken {
        @Override
        public Integer call() {
            return print(client().sendRepeatable(request("POST", "/check", tokenBody())));
        }
    }

    @Command(
            name = "get",
            description = {
                "Shows who holds a lease, with the token and the time left.",
                "Exit code 1 when the lease is free."
            })
    public static final class Get extends ClientCommand {
        @Parameters(paramLabel = "NAME")
        private String name;

        @Override
        public Integer call() {
            JsonNode lease = sendForJson(client().request(path(name)));
            return printResult(
                    lease,
                    "%s, held by %s, token %s, expires in %d ms"
                            .formatted(
                                    Table.plain(name),
                                    Table.plain(lease.path("holder").asText()),
                                    token(lease),
                                    lease.path("expiresInMillis").asLong()));
        }
    }

    @Command(
            name = "list",
            description = "Lists the leases that are held, with holder, token and the time left.")
    public static final class ListAll extends ClientCommand {
        @Mixin private KeyCommands.Listing part;

        @Override
        public Integer call() {
            Table table =
                    new Table(
                            Table.text("NAME"),
                            Table.text("HOLDER"),
                            Table.number("TOKEN"),
                            Table.number("TIME LEFT"));
            return part.show(
                    this,
                    "/v1/leases",
                    ListLeases.LIMIT_MAX,
                    table,
                    "name",
                    item ->
                            table.row(
                                    item.path("name").asText(),
                                    item.path("holder").asText(),
                                    token(item),
                                    "%.1f s"
                                            .formatted(
                                                    item.path("expiresInMillis").asLong()
                                                            / 1000.0)));
        }
    }
}
