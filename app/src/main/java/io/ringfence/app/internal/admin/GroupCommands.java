package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.HttpRequest;
import io.ringfence.internal.client.Result;
import io.ringfence.machines.TimestampCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands for health, snapshots, timestamps and leadership. */
public final class GroupCommands {
    private GroupCommands() {}

    @Command(
            name = "health",
            description = {
                "Reports whether the group is serving, and whether the node's replica can vote.",
                "Exits with 1 if the node is not healthy. With partitions, also prints the problems"
                        + " of all, which do not change the exit code."
            })
    public static final class Health extends ClientCommand {
        @Override
        public Integer call() {
            JsonNode health = sendForJson(client().request("/health/ready"));
            if (health.path("partitioned").asBoolean()) return printPartitions((ObjectNode) health);
            String warning = Table.plain(health.path("warning").asText(""));
            long epoch = health.path("epoch").asLong();
            return printResult(
                    health,
                    warning.isEmpty()
                            ? "%s is healthy, in epoch %d".formatted(client().url(), epoch)
                            : "%s serves in epoch %d, but %s"
                                    .formatted(client().url(), epoch, warning));
        }

        /** Readiness needs no token, but the health of the partitions does. */
        private int printPartitions(ObjectNode ready) {
            Result result = client().outcomeOf(client().request("/v1/partitions"));
            JsonNode whole =
                    result.response()
                            .map(response -> Json.problem(response.body()).path("health"))
                            .orElse(MissingNode.getInstance());
            String text = "the health of the group is unknown: " + Table.plain(result.reason());
            if (whole.isObject()) {
                ready.set("health", whole);
                text =
                        "the group is %s: %s"
                                .formatted(
                                        Table.plain(whole.path("state").asText()),
                                        String.join(
                                                System.lineSeparator(),
                                                PartitionsStatusLines.summary(whole)));
            }
            return printResult(ready, client().url() + " is ready, and " + text);
        }
    }

    @Command(
            name = "snapshot",
            description = {
                "Makes every replica take a snapshot at one entry, and prints that entry.",
                "Waits until the running replicas have written it and read it back. Exit code 1 if"
                        + " one of them fails."
            })
    public static final class Snapshot extends ClientCommand {
        private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(30);
        private static final long POLL_MILLIS = 200;
        private static final long UNRESPONSIVE_MILLIS = 5_000;

        private Console.Progress progress;

        @Override
        public Integer call() throws InterruptedException {
            PartitionResults marks =
                    PartitionResults.of(this, client().request("/v1/snapshot").as("POST"));
            await(marks.json());
            return marks.print(taken(marks.json()), Snapshot::taken);
        }

        private static String taken(JsonNode at) {
            return "snapshot at epoch %d, index %d"
                    .formatted(at.path("epoch").asLong(), at.path("index").asLong());
        }

        private void await(JsonNode marks) throws InterruptedException {
            long startNanos = System.nanoTime();
            while (!areTaken(sendForJson(client().request("/v1/cluster")), marks)) {
                if (System.nanoTime() - startNanos > WRITE_TIMEOUT.toNanos()) {
                    throw new CommandFailure(
                            Exit.UNKNOWN,
                            "the snapshot is incomplete after %d minutes: run status"
                                    .formatted(WRITE_TIMEOUT.toMinutes()));
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }

        private boolean areTaken(JsonNode cluster, JsonNode marks) {
            if (!marks.has("partitions")) return isTaken(cluster, marks.path("index").asLong());
            int taken = 0;
            for (JsonNode mark : marks.path("partitions")) {
                JsonNode partition =
                        cluster.path("partitions").path(mark.path("partition").asInt());
                try {
                    if (!mark.has("index") || isTaken(partition, mark.path("index").asLong())) {
                        taken++;
                    }
                } catch (CommandFailure e) {
                    throw new CommandFailure(
                            e.exit(), mark.path("name").asText() + " on " + e.getMessage());
                }
            }
            int all = marks.path("partitions").size();
            if (progress == null) progress = console.progress("partitions written", all);
            progress.at(taken);
            return taken == all;
        }

        /**
         * Whether a replica has the snapshot or a later one, and no replica is still writing it.
         *
         * @throws CommandFailure when the snapshot failed on a replica
         */
        static boolean isTaken(JsonNode cluster, long index) {
            boolean taken = false;
            boolean pending = false;
            for (JsonNode replica : cluster.path("replicas")) {
                JsonNode failure = replica.path("snapshotFailure");
                if (failure.path("at").path("index").asLong() >= index) {
                    throw new CommandFailure(
                            Exit.REJECTED,
                            replica.path("replica").asText()
                                    + ": "
                                    + failure.path("reason").asText());
                }
                if (replica.path("snapshot").path("index").asLong() >= index) taken = true;
                else pending |= takesSnapshots(replica);
            }
            return taken && !pending;
        }

        private static boolean takesSnapshots(JsonNode replica) {
            return replica.path("reachable").asBoolean()
                    && replica.path("ageMillis").asLong() < UNRESPONSIVE_MILLIS
                    && List.of("leader", "follower", "learner")
                            .contains(replica.path("role").asText())
                    && !replica.path("serving").path("state").asText().equals("poisoned")
                    && !replica.path("rules").path("halted").isTextual()
                    && !replica.path("resync").isObject();
        }
    }

    @Command(
            name = "activate",
            description = {
                "Activates the release that all nodes run, and prints what is active.",
                "A group with ringfence.activation = manual waits for this. Afterwards only a"
                        + " group of entities can be rolled back. Exit code 1 if a node is down, or"
                        + " runs another release."
            })
    public static final class Activate extends ClientCommand {
        @Override
        public Integer call() {
            JsonNode active =
                    Json.of(client().sendRepeatable(client().request("/v1/activate").as("POST")));
            String release = active.path("summary").asText();
            if (active.path("rolledBack").asBoolean()) {
                release += ". This node runs an earlier release, which is not activated again";
            }
            return printResult(active, "active: " + Table.plain(release));
        }
    }

    @Command(
            name = "timestamp",
            description = {
                "Takes timestamps, each higher than all earlier ones, across leaders.",
                "They are microseconds since 1970 by the group's clock, or higher. Prints the first"
                        + " one."
            })
    public static final class Timestamp extends ClientCommand {
        @Option(
                names = "--count",
                paramLabel = "N",
                description = "How many in a row, 1 to 1000000 (default: ${DEFAULT-VALUE}).")
        private int count;

        @Override
        public Integer call() {
            CommandFailure.requireBetween("--count", count, 1, TimestampCommand.COUNT_MAX);
            JsonNode taken =
                    Json.of(
                            client().sendRepeatable(
                                            client().request("/v1/timestamps?count=" + count)
                                                    .as("POST")));
            return printResult(taken, taken.path("first").asText());
        }
    }

    /** A command that changes the leadership, and prints the resulting leader. */
    private abstract static class Leadership extends ClientCommand {
        final int move(HttpRequest request) {
            PartitionResults moved = requestMove(request);
            JsonNode now = moved.json();
            return moved.print(
                    now.has("partitions") ? "the node has no replica of a partition" : leads(now),
                    this::ofPartition);
        }

        String ofPartition(JsonNode result) {
            return leads(result);
        }

        private static String leads(JsonNode now) {
            return "%s leads in epoch %d"
                    .formatted(
                            now.path("leader").asText("the same replica"),
                            now.path("epoch").asLong());
        }

        /** On failure, reports a lost quorum, which may be why no other replica can lead. */
        private PartitionResults requestMove(HttpRequest request) {
            try {
                return PartitionResults.of(this, request);
            } catch (CommandFailure e) {
                String reason = client().noQuorum().orElse(e.getMessage());
                throw new CommandFailure(e.exit(), reason);
            }
        }
    }

    @Command(
            name = "new-epoch",
            description = "Makes the leader start a new epoch on the same node.")
    public static final class NewEpoch extends Leadership {
        @Override
        public Integer call() {
            return move(client().request("/v1/leader/new-epoch").as("POST"));
        }
    }

    @Command(
            name = "step-down",
            description = "Transfers leadership to another node, and prints the new leader.")
    public static final class StepDown extends Leadership {
        @Override
        public Integer call() {
            return move(client().request("/v1/leader/step-down").as("POST"));
        }

        @Override
        String ofPartition(JsonNode result) {
            return "the leader of epoch " + result.path("epoch").asLong() + " steps down";
        }
    }

    @Command(
            name = "transfer",
            description =
                    "Transfers leadership to a replica, or the leaders of partitions to or from a"
                            + " node.")
    public static final class Transfer extends Leadership {
        static final class Direction {
            @Option(
                    names = "--to",
                    paramLabel = "R",
                    description = "The replica that becomes the leader.")
            private String to;

            @Option(
                    names = "--from",
                    paramLabel = "R",
                    description = "With partitions: the node that hands over all its leaders.")
            private String from;
        }

        @ArgGroup(multiplicity = "1")
        private Direction direction;

        @Override
        public Integer call() {
            JsonNode body =
                    direction.to != null
                            ? Json.object().put("to", direction.to)
                            : Json.object().put("from", direction.from);
            return move(client().json("POST", "/v1/leader/transfer", body));
        }
    }
}
