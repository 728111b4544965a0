package io.ringfence.app.internal.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.admin.OutboxCommands;
import io.ringfence.app.internal.admin.PartitionResults;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Table;
import io.ringfence.internal.client.Deadline;
import io.ringfence.protocol.internal.effects.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine.Command;

/**
 * Freezes a group of entities for {@code backup --freeze}, and waits for its messages, outboxes and
 * tables. Closing undoes that freeze, unless the backup was saved.
 */
public final class GroupFreeze implements AutoCloseable {
    private static final String UNFREEZE = "/v1/partitions/unfreeze";
    private static final String STILL_FROZEN =
            "The group was frozen before this command, and stays frozen. If no backup depends on"
                    + " that, run ringfence unfreeze.";
    private static final long POLL_MILLIS = 100;
    private static final int REASONS_MAX = 5;

    private final BackupCommand command;
    private final Duration limit;
    private final Thread onInterrupt = new Thread(this::undo, "unfreeze");
    private boolean undoes;

    /** Whether the group was frozen before, and this command has not saved a backup. */
    private boolean inherited;

    @Command(
            name = "unfreeze",
            description = {
                "Lets a group take commands and fire timers again after backup --freeze.",
                "That backup then lacks the later writes. Never unfreeze a group once the restored"
                        + " one has started."
            })
    public static final class Unfreeze extends ClientCommand {
        @Override
        public Integer call() {
            return PartitionResults.of(this, client().request(UNFREEZE).as("POST"))
                    .print("", each -> "takes commands");
        }
    }

    /**
     * @param limit how long messages, outboxes and tables may take to drain
     */
    GroupFreeze(BackupCommand command, Duration limit) {
        this.command = command;
        this.limit = limit;
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    /** Pauses no client if the outboxes are already known to need an operator. */
    void start() throws InterruptedException {
        JsonNode outboxes = get("/v1/outboxes");
        if (!command.hasPartitions()) throw notOfEntities();
        JsonNode group = get("/v1/partitions");
        if (!group.path("entities").asBoolean()) throw notOfEntities();
        inherited = group.path("partitions").findValuesAsText("frozen").contains("true");
        if (!outboxes.path("unanswered").isEmpty()) {
            throw refusal("not all partitions serve", outboxes);
        }
        await("tables have not caught up", GroupFreeze::unsteadyTables);
        synchronized (this) {
            // An earlier backup may depend on the freeze.
            undoes = !inherited;
            post("/v1/partitions/freeze");
        }
        command.console
                .err()
                .println("The group is frozen: it rejects commands, and its timers wait.");
    }

    private static CommandFailure notOfEntities() {
        return new CommandFailure(
                Exit.REJECTED,
                "no backup: only a group of entities can be frozen, and change its number of"
                        + " partitions");
    }

    /** The partitions answer at different moments, so only their snapshots give certainty. */
    void awaitDrained() throws InterruptedException {
        await("messages, outboxes and tables have not drained", GroupFreeze::undrained);
    }

    /** A refill or an outage may take long, and clients need not pause for it. */
    private static List<String> unsteadyTables(JsonNode outboxes) {
        return OutboxCommands.select(outboxes, true).stream()
                .filter(
                        each ->
                                (each.hasNonNull("problem") && !onlyRefusesRows(each))
                                        || each.path("table").hasNonNull("refilled"))
                .map(each -> "waiting for the " + OutboxCommands.lag(each))
                .toList();
    }

    /** Such rows wait in the table's database, for whichever partition has their keys. */
    private static boolean onlyRefusesRows(JsonNode table) {
        return table.at("/table/refusedRows").asLong() > 0 && table.path("failures").asInt() == 0;
    }

    private static List<String> undrained(JsonNode outboxes) {
        List<String> left = new ArrayList<>();
        long events =
                OutboxCommands.select(outboxes, false).stream()
                        .mapToLong(each -> each.path("events").asLong())
                        .sum();
        if (events > 0) left.add("%,d messages and events are left".formatted(events));
        for (JsonNode each : OutboxCommands.select(outboxes, true)) {
            if (each.path("events").asLong() > 0) {
                left.add("waiting for the " + OutboxCommands.lag(each));
            }
        }
        return left;
    }

    /** Waits until all partitions answer, and {@code pending} finds nothing in their outboxes. */
    private void await(String failure, Function<JsonNode, List<String>> pending)
            throws InterruptedException {
        Deadline end = Deadline.in(limit);
        Deadline report = Deadline.in(Duration.ofSeconds(1));
        while (true) {
            JsonNode outboxes = get("/v1/outboxes");
            requireDrainable(outboxes);
            List<String> left = pending.apply(outboxes.path("outboxes"));
            if (left.isEmpty() && outboxes.path("unanswered").isEmpty()) return;
            if (end.isOver()) {
                throw refusal(
                        failure + " within " + limit.toSeconds() + " s (--drain-timeout)",
                        outboxes);
            }
            if (report.isOver() && !left.isEmpty()) {
                command.console.err().println(left.get(0));
                report = Deadline.in(Duration.ofSeconds(1));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static void requireDrainable(JsonNode outboxes) {
        for (JsonNode each : outboxes.path("outboxes")) {
            if (each.path("deadLetters").asLong() > 0) {
                throw refusal(
                        "dead letters cannot move; run ringfence outbox retry or drop first",
                        outboxes);
            }
            if (each.path("name").asText().equals(Envelope.HELD)) {
                throw refusal(
                        "held messages cannot move; first end what they wait for, or"
                                + " run ringfence outbox drop for each",
                        outboxes);
            }
            if (each.path("stopped").isTextual()) {
                throw refusal(
                        (each.has("table") ? "a table" : "an outbox") + " has stopped", outboxes);
            }
        }
    }

    private static CommandFailure refusal(String why, JsonNode outboxes) {
        List<String> reasons = new ArrayList<>();
        for (JsonNode each : outboxes.path("unanswered")) {
            reasons.add(each.path("name").asText() + ": " + each.path("reason").asText());
        }
        reasons.addAll(OutboxCommands.problems(outboxes.path("outboxes")));
        for (JsonNode each : outboxes.path("outboxes")) {
            long events = each.path("events").asLong();
            if (events == 0 || OutboxCommands.isRetention(each)) continue;
            reasons.add(
                    each.has("table")
                            ? OutboxCommands.lag(each)
                            : OutboxCommands.title(each) + ": " + events + " waiting");
        }
        String shown = String.join("; ", reasons.subList(0, Math.min(reasons.size(), REASONS_MAX)));
        return new CommandFailure(
                Exit.REJECTED,
                Table.plain("no backup: " + why + ": " + shown + ". See ringfence outbox list"));
    }

    private JsonNode get(String path) {
        return command.sendForJson(command.client().request(path));
    }

    private void post(String path) {
        command.sendForJson(command.client().request(path).as("POST"));
    }

    /** Completes the backup, unless an interrupt has ended the freeze. */
    synchronized void keepFor(BackupSet set) throws IOException {
        if (onInterrupt.getState() != Thread.State.NEW) {
            throw new CommandFailure(Exit.REJECTED, "no backup: the command was interrupted");
        }
        set.writeManifest();
        undoes = false;
        inherited = false;
    }

    private synchronized void undo() {
        if (!undoes) return;
        undoes = false;
        try {
            post(UNFREEZE);
            command.console.err().println("The group takes commands again.");
        } catch (CommandFailure e) {
            command.console
                    .err()
                    .println(
                            "The group may still be frozen, so run ringfence unfreeze: "
                                    + Table.plain(e.getMessage()));
        }
    }

    @Override
    public void close() {
        undo();
        if (inherited) command.console.err().println(STILL_FROZEN);
        if (onInterrupt.getState() == Thread.State.NEW) {
            Runtime.getRuntime().removeShutdownHook(onInterrupt);
        }
    }
}
