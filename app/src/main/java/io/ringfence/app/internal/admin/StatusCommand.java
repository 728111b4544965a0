package io.ringfence.app.internal.admin;

import static io.ringfence.app.internal.support.Table.detail;
import static io.ringfence.app.internal.support.Table.number;
import static io.ringfence.app.internal.support.Table.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import io.ringfence.app.internal.support.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "status", description = "Shows every replica of the group, as one node knows it.")
public final class StatusCommand extends ClientCommand {
    private static final double MIB = 1024 * 1024;
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    @Option(names = "--watch", description = "Refresh every second, until Ctrl-C.")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        if (!watch) {
            console.out().println(render());
            return Exit.OK;
        }
        while (!console.isUnread()) {
            String text = renderOrError();
            boolean redraw = System.console() != null && !options.json;
            console.out().println(redraw ? CLEAR_SCREEN + text : text);
            TimeUnit.SECONDS.sleep(1);
        }
        return Exit.OK;
    }

    /** Returns the error as text, so that a temporary outage does not end {@code --watch}. */
    private String renderOrError() {
        try {
            return render();
        } catch (CommandFailure e) {
            return e.getMessage();
        }
    }

    private String render() {
        JsonNode cluster = sendForJson(client().request("/v1/cluster"));
        return options.json
                ? Json.text(cluster)
                : String.join(System.lineSeparator(), lines(cluster));
    }

    public static List<String> lines(JsonNode cluster) {
        boolean partitioned = cluster.has("partitions");
        List<String> lines = partitioned ? PartitionsStatusLines.of(cluster) : replicas(cluster);
        for (JsonNode r : cluster.path("replicas")) heap(r.path("heap")).ifPresent(lines::add);
        lines.addAll(clocks(cluster.path("clock")));
        for (JsonNode each : cluster.at("/rules/releases")) lines.add(release(each));
        String versions = cluster.path("rules").path("summary").asText("");
        if (!versions.isEmpty()) lines.add(versions);
        NodeCalls.noQuorum(cluster)
                .filter(message -> !partitioned)
                .filter(message -> lines.stream().noneMatch(line -> line.contains(message)))
                .ifPresent(lines::add);
        return lines;
    }

    private static List<String> replicas(JsonNode cluster) {
        JsonNode replicas = cluster.path("replicas");
        long commit = 0;
        for (JsonNode r : replicas) commit = Math.max(commit, r.path("commitIndex").asLong());
        Table table =
                new Table(
                        text("REPLICA"),
                        text("NODE"),
                        text("ROLE"),
                        number("EPOCH"),
                        detail("VOTE"),
                        number("LAST"),
                        number("COMMIT"),
                        number("APPLIED"),
                        number("SNAPSHOT"),
                        number("LAG"),
                        detail("DIGEST"),
                        text("SERVING"));
        long epoch = leaderEpoch(replicas);
        for (JsonNode r : replicas) table.row(cells(r, commit, epoch));
        List<String> lines = new ArrayList<>(table.lines());
        Map<String, StringJoiner> remarks = new LinkedHashMap<>();
        for (JsonNode r : replicas) {
            for (String each : remarks(r, true)) {
                remarks.computeIfAbsent(each, any -> new StringJoiner(", "))
                        .add(r.path("replica").asText());
            }
        }
        remarks.forEach((remark, names) -> lines.add(names + ": " + remark));
        for (JsonNode node : cluster.path("strangers")) lines.add(Table.plain(node.asText()));
        return lines;
    }

    private static String release(JsonNode release) {
        StringJoiner nodes = new StringJoiner(", ").setEmptyValue("no node");
        for (JsonNode node : release.path("nodes")) nodes.add(node.asText());
        return Table.plain(
                "%s release: %s, on %s"
                        .formatted(
                                release.path("active").asBoolean() ? "active" : "other",
                                release.path("summary").asText(),
                                nodes));
    }

    /** Empty while the node has room. */
    private static Optional<String> heap(JsonNode heap) {
        String warning = Table.plain(heap.path("warning").asText(""));
        if (warning.isEmpty()) return Optional.empty();
        return Optional.of(
                String.format(
                        Locale.ROOT,
                        "warning: %s (%.0f of %.0f MiB). Above %.0f MiB the group rejects commands"
                                + " that add data: delete data, or raise -Xmx",
                        warning,
                        heap.path("liveBytes").asLong() / MIB,
                        heap.path("maxBytes").asLong() / MIB,
                        heap.path("fullBytes").asLong() / MIB));
    }

    /** Empty without a leader. */
    private static List<String> clocks(JsonNode clock) {
        if (!clock.isObject()) return List.of();
        StringJoiner differences = new StringJoiner(", ");
        for (Map.Entry<String, JsonNode> each : clock.path("differenceMillis").properties()) {
            double seconds = each.getValue().asLong() / 1000.0;
            differences.add(String.format(Locale.ROOT, "%s %+.3f s", each.getKey(), seconds));
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "time: %s, agreed %s; clocks: %s"
                        .formatted(
                                instant(clock.path("timeMillis")),
                                instant(clock.path("agreedMillis")),
                                differences));
        for (JsonNode warning : clock.path("warnings")) {
            lines.add("warning: " + Table.plain(warning.asText()));
        }
        return lines;
    }

    private static Instant instant(JsonNode millis) {
        return Instant.ofEpochMilli(millis.asLong()).truncatedTo(ChronoUnit.SECONDS);
    }

    static List<String> remarks(JsonNode r, boolean withPunctualTimers) {
        List<String> remarks = new ArrayList<>();
        String reason = r.path("serving").path("reason").asText("");
        if (!reason.isEmpty()) remarks.add(reason);
        String damage = r.path("quarantine").asText("");
        if (!damage.isEmpty()) remarks.add("quarantined: " + damage);
        String halted = r.path("rules").path("halted").asText("");
        if (!halted.isEmpty()) remarks.add(halted);
        String failure = r.path("snapshotFailure").path("reason").asText("");
        if (!failure.isEmpty()) remarks.add(Table.plain(failure));
        snapshotProgress(r).ifPresent(remarks::add);
        if (isLeader(r) && isReachable(r) && r.has("timers")) {
            String timers = "timers: " + r.at("/timers/count").asLong();
            long late = r.at("/timers/lateMillis").asLong() / 1000;
            if (late != 0) remarks.add(timers + ", the earliest is overdue by " + late + " s");
            else if (withPunctualTimers) remarks.add(timers);
            remarks.addAll(OutboxCommands.problems(r.path("outboxes")));
        }
        if (isReachable(r)) remarks.addAll(OutboxCommands.overdueTasks(r.path("overdueTasks")));
        return remarks;
    }

    /** The progress of a replica's snapshot transfer; empty if there is none. */
    static Optional<String> snapshotProgress(JsonNode r) {
        JsonNode resync = r.path("resync");
        if (!resync.isObject()) return Optional.empty();
        return Optional.of(
                "receives the snapshot %s from %s, %.1f of %.1f MiB"
                        .formatted(
                                id(resync.path("snapshot")),
                                resync.path("source").asText(),
                                resync.path("storedBytes").asLong() / MIB,
                                resync.path("bytes").asLong() / MIB));
    }

    /** The highest epoch of a reachable leader. A stale leader may still claim an older one. */
    private static long leaderEpoch(JsonNode replicas) {
        long epoch = 0;
        for (JsonNode r : replicas) {
            if (isReachable(r) && isLeader(r)) epoch = Math.max(epoch, r.path("term").asLong());
        }
        return epoch;
    }

    private static boolean isLeader(JsonNode r) {
        return r.path("role").asText().equals("leader");
    }

    private static boolean isReachable(JsonNode r) {
        return r.path("reachable").asBoolean(true);
    }

    /** An unreachable or stale leader is shown as "was leader". */
    static String role(JsonNode r, long leaderEpoch) {
        boolean past = !isReachable(r) || r.path("term").asLong() < leaderEpoch;
        if (isLeader(r) && past) return "was leader";
        String role = r.path("role").asText();
        return role.equals("amnesiac") ? "recovering" : role;
    }

    private static Object[] cells(JsonNode r, long commit, long leaderEpoch) {
        long lag = Math.max(0, commit - r.path("appliedIndex").asLong());
        return new Object[] {
            r.path("replica").asText(),
            r.path("node").asText().replaceFirst("^akka://[^@]*@", ""),
            role(r, leaderEpoch),
            r.path("term").asLong(),
            r.path("vote").asText("-"),
            id(r.path("last")),
            r.path("commitIndex").asLong(),
            r.path("appliedIndex").asLong(),
            id(r.path("snapshot")),
            lag,
            r.path("digest").asText("-"),
            serving(r)
        };
    }

    private static String id(JsonNode id) {
        return id.path("epoch").asLong() + "/" + id.path("index").asLong();
    }

    private static String serving(JsonNode r) {
        if (!isReachable(r)) {
            long age = r.path("ageMillis").asLong();
            // A node keeps the statuses only of the rounds that it was asked for.
            return age < 0 ? "unreachable" : "seen " + age / 1000 + "s ago";
        }
        JsonNode serving = r.path("serving");
        String state = serving.path("state").asText();
        return state.equals("serving") ? "epoch " + serving.path("epoch").asLong() : state;
    }
}
