package io.ringfence.app.internal.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.ClientOptions;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.ChangeStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        description = {
            "Prints each change of the keys that begin with a prefix, as it comes, until Ctrl-C.",
            "When a node is unreachable, the watch continues at another node. No change is missing"
                    + " or printed twice."
        },
        footerHeading = "%nA line is the change's index, put or delete, the key, and its value:%n",
        footer = {
            "  1204  put     jobs/7  ready",
            "  1209  delete  jobs/7",
            "",
            "To see the current state too, list first, and watch from the index "
                    + "after the listing's:",
            "  ringfence list jobs/ --json           # says \"index\":1200",
            "  ringfence watch jobs/ --from 1201"
        })
public final class WatchCommand extends ClientCommand {
    /** Also limits the wait for the next node, once the watch has started. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "", description = "Else all.")
    private String prefix;

    @Option(
            names = "--from",
            paramLabel = "INDEX",
            description = "The first index to print a change of (default: the next one).")
    private Long from;

    @Option(
            names = "--also",
            paramLabel = "U",
            split = ",",
            converter = ClientOptions.NodeUrl.class,
            description = "More nodes of the group, used when the first node is unreachable.")
    private List<URI> also = List.of();

    private NodeCalls calls;
    private ChangeStream changes;
    private int nodesUntried;

    @Override
    public Integer call() throws InterruptedException, IOException {
        List<URI> nodes = Stream.concat(options.urls.stream(), also.stream()).distinct().toList();
        nodesUntried = nodes.size();
        calls = new NodeCalls(options, nodes);
        changes =
                calls.watch(
                        prefix,
                        from == null ? OptionalLong.empty() : OptionalLong.of(from),
                        this::onNodeFailed);
        try (ChangeStream stream = changes) {
            while (!console.isUnread()) {
                for (String change :
                        stream.next(stream.hasStarted() ? POLL_INTERVAL : START_TIMEOUT)) {
                    console.out().println(options.json ? change : text(Json.read(change)));
                }
            }
            return Exit.OK;
        } catch (ChangeStream.Rejected e) {
            throw new CommandFailure(Exit.REJECTED, NodeCalls.detail(e.response()));
        }
    }

    /** Reports a failed node. Fails the command if every node was tried and none accepted. */
    private void onNodeFailed(URI node, String reason, Optional<String> problem)
            throws InterruptedException {
        String line = problem.map(json -> explained(node, json, reason)).orElse(reason);
        if (!changes.hasStarted() && --nodesUntried == 0) {
            throw new CommandFailure(Exit.REJECTED, line);
        }
        console.err().println(line + "; retrying at another node");
        Thread.sleep(RETRY_PAUSE.toMillis());
    }

    private String explained(URI node, String problem, String otherwise) {
        JsonNode json = Json.problem(problem.getBytes(StandardCharsets.UTF_8));
        return calls.noQuorumAt(node).orElse(json.path("detail").asText(otherwise));
    }

    /** Formats a change as one line, no wider than a table. */
    private static String text(JsonNode change) {
        String value =
                change.has("valueBase64")
                        ? "(" + bytes(change.path("valueBase64").asText()) + " bytes)"
                        : change.path("value").asText();
        String line =
                String.format(
                                Locale.ROOT,
                                "%8d  %-6s  %s  %s",
                                change.path("index").asLong(),
                                change.path("change").asText(),
                                Table.plain(change.path("key").asText()),
                                Table.plain(value))
                        .stripTrailing();
        return line.length() <= Table.WIDTH_MAX
                ? line
                : line.substring(0, Table.WIDTH_MAX - 1) + "…";
    }

    private static int bytes(String base64) {
        return Base64.getDecoder().decode(base64).length;
    }
}
