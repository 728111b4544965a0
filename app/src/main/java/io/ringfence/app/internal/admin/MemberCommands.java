package io.ringfence.app.internal.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "member",
        description = {
            "Changes which replicas are in the group, while it serves.",
            "A new replica's node is started with --join."
        },
        synopsisSubcommandLabel = "COMMAND")
public final class MemberCommands {
    /** A command that prints the members. */
    private abstract static class PrintingMembers extends ClientCommand {
        final int printMembers(JsonNode members) {
            return printResult(members, String.join(System.lineSeparator(), lines(members)));
        }

        private static List<String> lines(JsonNode members) {
            List<String> lines = new ArrayList<>();
            lines.add("voters: " + names(members.path("voters")));
            if (!members.path("before").isEmpty()) {
                lines.add("changing from: " + names(members.path("before")));
            }
            List<String> learners = new ArrayList<>();
            for (JsonNode each : members.path("learners")) learners.add(learner(each));
            if (!learners.isEmpty()) lines.add("learners: " + String.join(", ", learners));
            long epoch = members.path("epoch").asLong();
            lines.add(
                    epoch == 0
                            ? "never changed (--if 0/0)"
                            : "last changed by entry "
                                    + epoch
                                    + "/"
                                    + members.path("index").asLong());
            return lines;
        }

        private static String names(JsonNode replicas) {
            List<String> names = new ArrayList<>();
            for (JsonNode each : replicas) names.add(each.asText());
            return String.join(", ", names);
        }

        private static String learner(JsonNode learner) {
            String name = learner.path("replica").asText();
            if (!learner.path("toVote").asBoolean()) return name;
            String voter = learner.path("inPlaceOf").asText("");
            String place = voter.isEmpty() || voter.equals("null") ? "" : " in place of " + voter;
            return name + " (votes" + place + " once it has the whole log)";
        }
    }

    @Command(
            name = "members",
            description = "Shows which replicas vote, and which only receive the log (learners).")
    public static final class Members extends PrintingMembers {
        @Override
        public Integer call() {
            return printMembers(sendForJson(client().request("/v1/members")));
        }
    }

    /** A command that changes the members. */
    private abstract static class Changing extends PrintingMembers {
        @Option(
                names = "--if",
                paramLabel = "E/I",
                description =
                        "Only if this entry changed the members last, as the command members prints"
                                + " it.")
        private String expected;

        /**
         * Requests a membership change, and prints the resulting members.
         *
         * @param awaited the future voters, which must catch up first
         */
        final int change(String action, ObjectNode body, Set<String> awaited) {
            String query = expected == null ? "" : "?if=" + NodeCalls.escaped(expected);
            try (CatchUpProgress progress = new CatchUpProgress(console, client(), awaited)) {
                progress.start();
                return printMembers(
                        sendForJson(client().json("POST", "/v1/members/" + action + query, body)));
            }
        }
    }

    /** A membership change that takes a list of replicas. */
    private abstract static class ChangingReplicas extends Changing {
        @Parameters(paramLabel = "REPLICA", arity = "1..*", description = "Their ids.")
        List<String> replicas;

        final int change(String action, Set<String> awaited) {
            ObjectNode body = Json.object();
            replicas.forEach(body.putArray("replicas")::add);
            return change(action, body, awaited);
        }
    }

    @Command(
            name = "add",
            description = "Adds replicas as learners: they receive the log, and do not vote.")
    public static final class Add extends ChangingReplicas {
        @Override
        public Integer call() {
            return change("add", Set.of());
        }
    }

    @Command(
            name = "promote",
            description = "Promotes learners to voters as soon as they have caught up.")
    public static final class Promote extends ChangingReplicas {
        @Override
        public Integer call() {
            return change("promote", Set.copyOf(replicas));
        }
    }

    @Command(
            name = "remove",
            description = "Removes voters or learners from the group. Their nodes shut down.")
    public static final class Remove extends ChangingReplicas {
        @Override
        public Integer call() {
            return change("remove", Set.of());
        }
    }

    @Command(
            name = "replace",
            description = {
                "Replaces a voter with a new replica, in one membership change.",
                "The new replica is added first if necessary, and votes as soon as it has caught"
                        + " up."
            })
    public static final class Replace extends Changing {
        @Parameters(paramLabel = "REPLICA", description = "The voter that leaves.")
        private String replica;

        @Option(
                names = "--with",
                paramLabel = "REPLICA",
                required = true,
                description = "The replica that takes its place.")
        private String with;

        @Override
        public Integer call() {
            ObjectNode body = Json.object().put("replica", replica).put("with", with);
            return change("replace", body, Set.of(with));
        }
    }

    /** Reports the lag of replicas while a membership change waits for them. */
    private static final class CatchUpProgress implements AutoCloseable {
        private static final int EVERY_SECONDS = 2;

        /** A smaller lag is normal for a replica that has caught up. */
        private static final long LAG_MIN = 1_000;

        private final Console console;
        private final NodeCalls client;
        private final Set<String> awaited;
        private final ScheduledExecutorService scheduler =
                Executors.newSingleThreadScheduledExecutor();

        CatchUpProgress(Console console, NodeCalls client, Set<String> awaited) {
            this.console = console;
            this.client = client;
            this.awaited = awaited;
        }

        void start() {
            scheduler.scheduleAtFixedRate(
                    this::show, EVERY_SECONDS, EVERY_SECONDS, TimeUnit.SECONDS);
        }

        private void show() {
            try {
                JsonNode replicas =
                        Json.of(client.send(client.request("/v1/cluster"))).path("replicas");
                long commit = 0;
                for (JsonNode r : replicas) {
                    commit = Math.max(commit, r.path("commitIndex").asLong());
                }
                for (JsonNode r : replicas) show(r, commit);
                showUnresponsive(replicas);
            } catch (CommandFailure e) {
                console.err().println("no progress to show: " + e.getMessage());
            }
        }

        /** Reports awaited replicas that do not respond, because their names may be misspelled. */
        private void showUnresponsive(JsonNode replicas) {
            List<String> unresponsive = new ArrayList<>();
            List<String> reachable = new ArrayList<>();
            for (JsonNode r : replicas) {
                String name = r.path("replica").asText();
                if (r.path("reachable").asBoolean()) reachable.add(name);
                else if (awaited.contains(name)) unresponsive.add(name);
            }
            if (unresponsive.isEmpty()) return;
            String others = String.join(", ", reachable);
            console.err()
                    .println(
                            "no response from "
                                    + String.join(", ", unresponsive)
                                    + ", only from "
                                    + others);
        }

        private void show(JsonNode r, long commit) {
            long lag = commit - r.path("appliedIndex").asLong();
            Optional<String> behind =
                    lag < LAG_MIN || !r.path("reachable").asBoolean()
                            ? Optional.empty()
                            : Optional.of("lacks %,d entries".formatted(lag));
            StatusCommand.snapshotProgress(r)
                    .or(() -> behind)
                    .ifPresent(
                            line -> console.err().println(r.path("replica").asText() + " " + line));
        }

        @Override
        public void close() {
            scheduler.shutdownNow();
        }
    }
}
