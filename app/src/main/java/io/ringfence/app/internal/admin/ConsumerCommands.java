package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.admin.OutboxCommands.OutboxCommand;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import io.ringfence.protocol.internal.effects.Streams;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code outbox} for the consumers and the kept events of entities. */
public final class ConsumerCommands {

    private ConsumerCommands() {}

    private static String events(JsonNode partition) {
        return OutboxCommands.events(partition.path("events").asLong());
    }

    @Command(
            name = "rewind",
            description =
                    "Makes a consumer get the kept events again. A jdbc consumer then stops, so"
                            + " that you can empty its read model.")
    public static final class Rewind extends OutboxCommand {
        @Parameters(paramLabel = "OUTBOX", description = "The name of the consumer.")
        private String name;

        @Option(
                names = "--to",
                paramLabel = "TIME",
                required = true,
                description = "Either oldest, or a time such as 2027-01-31T12:00:00Z.")
        private String to;

        @Override
        public Integer call() {
            PartitionResults results =
                    post("/" + NodeCalls.escaped(name) + "/rewind?to=" + NodeCalls.escaped(to));
            return results.print(
                    "",
                    each -> "rewound, with " + events(each) + " to deliver",
                    () -> next(results.json()));
        }

        private List<String> next(JsonNode response) {
            List<JsonNode> partitions = new ArrayList<>();
            response.path("partitions").forEach(partitions::add);
            Optional<Instant> keptSince =
                    partitions.stream()
                            .filter(each -> each.hasNonNull("keptSinceMillis"))
                            .map(
                                    each ->
                                            Instant.ofEpochMilli(
                                                    each.path("keptSinceMillis").asLong()))
                            .min(Instant::compareTo);
            List<String> lines = new ArrayList<>();
            if (keptSince.isEmpty()) {
                lines.add("No event is kept, so none is delivered again.");
            } else if (to.equals("oldest")
                    || OffsetDateTime.parse(to).toInstant().isBefore(keptSince.get())) {
                lines.add(
                        "The oldest kept event is from "
                                + keptSince.get()
                                + ". No earlier one is delivered again.");
            }
            if (partitions.stream().anyMatch(each -> each.path("stopped").asBoolean())) {
                lines.add(
                        Table.plain(
                                "The consumer has stopped. Remove what these events have written"
                                        + " from its read model, and run: ringfence outbox accept "
                                        + name));
            } else {
                lines.add("Delivery continues; ringfence outbox list shows its progress.");
            }
            return lines;
        }
    }

    @Command(
            name = "remove",
            description =
                    "Removes an outbox of entities that no node handles, with its waiting events"
                            + " and its dead letters. This cannot be undone.")
    public static final class Remove extends OutboxCommand {
        @Parameters(
                paramLabel = "OUTBOX",
                description = "The name of the outbox, or table.NAME for a history.")
        private String name;

        @Override
        public Integer call() {
            return post("/" + NodeCalls.escaped(name) + "/remove")
                    .print("", each -> "gave up " + events(each));
        }
    }

    @Command(
            name = "shorten",
            description =
                    "Shortens the retention of a kind to that of the running release. This cannot"
                            + " be undone.")
    public static final class Shorten extends OutboxCommand {
        @Parameters(paramLabel = "KIND", description = "The name of the kind.")
        private String kind;

        @Override
        public Integer call() {
            return post("/" + NodeCalls.escaped(Streams.KEPT + kind) + "/remove")
                    .print(
                            "",
                            each -> "has this release's retention, and gives up " + events(each));
        }
    }
}
