package io.ringfence.sample;

import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Consistency;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/**
 * An application whose groups keep overwriting a few notes, set timers, and publish to an outbox
 * whose handler fails. For each line of input it prints its live heap, and for each group the notes
 * that its replica has applied, the timers that have fired, and the limits that were reached.
 */
public final class BusyGroups {
    private static final Duration WITHIN = Duration.ofSeconds(5);
    private static final int KEYS = 100;
    private static final int NOTE_BYTES = 8_000;
    private static final int DISTANT_TIMERS = 200;

    public enum Kind {
        PLAIN,
        PUBLISH,
        TIMER,
        DISTANT_TIMERS,
        READ
    }

    /** A command, and its event. An empty text stands for a timer that has fired. */
    public record Note(Kind kind, String key, String text) {}

    public record Notes(PMap<String, String> texts, long written, long fired) {}

    public static final class Notebook implements EventSourced<Notes, Note, Note, String> {
        @Override
        public Notes empty() {
            return new Notes(TreePMap.empty(), 0, 0);
        }

        @Override
        public Decision<Note, String> decide(Notes state, Context context, Note note) {
            Instant now = Instant.ofEpochMilli(context.timeMillis());
            return switch (note.kind()) {
                case PLAIN -> Decision.persist(note, "");
                case PUBLISH -> Decision.publish("blocked").persist(note, "");
                case TIMER -> Decision.schedule(note.key(), now.plusSeconds(1)).persist(note, "");
                case DISTANT_TIMERS -> distant(state.written(), now).persist(note, "");
                case READ -> Decision.reply(state.written() + ":" + state.fired());
            };
        }

        private static Effects distant(long number, Instant now) {
            Effects timers = Effects.NONE;
            for (int i = 0; i < DISTANT_TIMERS; i++) {
                timers = timers.schedule(number + "-" + i, now.plus(Duration.ofDays(1)));
            }
            return timers;
        }

        @Override
        public Decision<Note, String> onTimer(Notes state, Context context, String key) {
            // So that timers keep firing when the group takes no new ones.
            Instant again = Instant.ofEpochMilli(context.timeMillis()).plusSeconds(20);
            return Decision.schedule(key, again).persist(new Note(Kind.TIMER, key, ""), "");
        }

        @Override
        public Notes apply(Notes state, Note note) {
            return note.text().isEmpty()
                    ? new Notes(state.texts(), state.written(), state.fired() + 1)
                    : new Notes(
                            state.texts().plus(note.key(), note.text()),
                            state.written() + 1,
                            state.fired());
        }

        @Override
        public Optional<String> change(Notes before, Context at, List<Note> events, Notes after) {
            return Optional.of(events.get(0).text());
        }
    }

    private final HostedGroup<Note, String> group;
    private final Set<Kind> refused = ConcurrentHashMap.newKeySet();

    private BusyGroups(HostedGroup<Note, String> group) {
        this.group = group;
    }

    /**
     * @param arguments the data directory, the number of groups, and the pause between two rounds
     *     of writes in milliseconds
     */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        Notebook notebook = new Notebook();
        List<Group<Notes, Note, String>> groups = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            groups.add(Group.of("g%02d".formatted(i), notebook).withVoters("r1", "r2", "r3"));
        }
        var setup = ReplicaSetup.of(groups.get(0), Path.of(arguments[0]));
        for (var group : groups.subList(1, groups.size())) setup = setup.withGroup(group);
        try (var host = setup.start()) {
            List<BusyGroups> all = groups.stream().map(host::group).map(BusyGroups::new).toList();
            for (BusyGroups each : all) {
                each.group.deliver(
                        notebook,
                        Outbox.<Note, Note>each(
                                "blocked",
                                event -> {
                                    throw new IOException("the partner is down");
                                }));
            }
            ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
            writer.scheduleWithFixedDelay(
                    () -> all.forEach(BusyGroups::write),
                    0,
                    Long.parseLong(arguments[2]),
                    TimeUnit.MILLISECONDS);
            answer(all);
            writer.shutdownNow();
        }
    }

    /** Does not wait for outcomes, like clients that do not know of each other. */
    private void write() {
        for (Kind kind : List.of(Kind.PLAIN, Kind.PUBLISH, Kind.TIMER, Kind.DISTANT_TIMERS)) {
            // Deciding on what is rejected anyway would take most of the CPU time.
            if (refused.contains(kind) && ThreadLocalRandom.current().nextInt(20) > 0) continue;
            byte[] text = new byte[NOTE_BYTES / 2];
            ThreadLocalRandom.current().nextBytes(text);
            String key = "k" + ThreadLocalRandom.current().nextInt(KEYS);
            group.submit(new Note(kind, key, HexFormat.of().formatHex(text)), WITHIN)
                    .thenAccept(
                            outcome -> {
                                if (outcome instanceof Outcome.Rejected<String> o
                                        && o.rejection().reason().matches(".* (is|are) full.*")) {
                                    refused.add(kind);
                                }
                            });
        }
    }

    private static void answer(List<BusyGroups> all) throws IOException {
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            StringJoiner said = new StringJoiner(" ").add(line);
            if (line.startsWith("heap")) {
                System.gc();
                Runtime runtime = Runtime.getRuntime();
                said.add(Long.toString(runtime.totalMemory() - runtime.freeMemory()));
            } else {
                all.stream()
                        .map(BusyGroups::describe)
                        .toList()
                        .forEach(one -> said.add(one.join()));
            }
            System.out.println(said);
        }
    }

    private CompletableFuture<String> describe() {
        Note read = new Note(Kind.READ, "", "");
        String limits =
                ":" + refused.contains(Kind.PUBLISH) + ":" + refused.contains(Kind.DISTANT_TIMERS);
        return group.handle()
                .thenCompose(
                        handle -> handle.query(read, Consistency.LOCAL, WITHIN.multipliedBy(4)))
                .thenApply(
                        outcome -> outcome instanceof Outcome.Done<String> o ? o.result() : "0:0")
                .thenApply(counts -> counts + limits)
                .toCompletableFuture();
    }
}
