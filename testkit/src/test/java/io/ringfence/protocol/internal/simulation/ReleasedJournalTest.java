package io.ringfence.protocol.internal.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Journals that the release wrote, covering each event type, still replay to the same state. They
 * come from simulation runs. {@code -Drewrite} records them again, for a new release.
 *
 * <p>Each line is a row, as manifest and bytes: an event, or a state that Akka stored as a
 * snapshot. The expected replica state follows the last row.
 */
class ReleasedJournalTest {
    private static final Path FILE = Path.of("src/test/resources/released/journals.txt");
    private static final RingfenceSerializer SERIALIZER = new RingfenceSerializer();
    private static final String BEGIN = "journal of ";
    private static final String END = "is ";

    private static final int SEEDS = 60;

    /** How many rows to record after a wanted event type, so that the event has an effect. */
    private static final int MORE = 5;

    @Test
    void releasedJournalsAreStillReadable() throws IOException {
        if (System.getProperty("rewrite") != null) Files.write(FILE, record());
        ReplicaState state = null;
        int journals = 0;
        for (String line : Files.readAllLines(FILE)) {
            if (line.startsWith(BEGIN)) {
                state = ReplicaState.blank(ReplicaId.of(line.substring(BEGIN.length())));
            } else if (line.startsWith(END)) {
                assertThat(END + line(state)).isEqualTo(line);
                journals++;
            } else {
                Object row = read(line);
                if (row instanceof Event event) state = state.apply(event);
                else assertThat(row).isEqualTo(state);
            }
        }
        assertThat(journals).isPositive();
    }

    private static Object read(String line) {
        String[] row = line.split(" ");
        return SERIALIZER.fromBinary(HexFormat.of().parseHex(row[1]), row[0]);
    }

    private static String row(Object value) {
        String bytes = HexFormat.of().formatHex(SERIALIZER.toBinary(value));
        return SERIALIZER.manifest(value) + " " + bytes;
    }

    private static String line(ReplicaState s) {
        return "term=%s vote=%s group=%s incarnation=%s commit=%s snapshots=%s voter=%s log=%s"
                .formatted(
                        s.term(),
                        s.vote().map(LeaderId::toString).orElse("none"),
                        s.founding().map(f -> f.group() + "@" + f.term()).orElse("none"),
                        s.incarnation().map(Incarnation::toString).orElse("none"),
                        s.commitIndex(),
                        s.snapshot().map(taken -> taken.id().toString()).orElse("none"),
                        s.standing().isVoter(),
                        s
                                .log()
                                .range(s.log().base().index().next(), s.log().lastId().index())
                                .stream()
                                .map(ReleasedJournalTest::line)
                                .collect(joining(",")));
    }

    private static String line(Entry entry) {
        if (entry.content() instanceof Content.Command c) {
            return entry.id() + ":" + c.payload().utf8();
        }
        return entry.id() + ":" + entry.content().getClass().getSimpleName();
    }

    // Recording.

    private static List<String> record() {
        List<SimNode> worlds = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation simulation = new Simulation(SafetyRules.ALL, seed);
            simulation.run();
            worlds.addAll(simulation.world().nodes().values());
        }
        List<String> lines = new ArrayList<>();
        Set<String> recorded = new TreeSet<>();
        for (Class<?> kind : Event.class.getPermittedSubclasses()) {
            if (recorded.contains(kind.getName())) continue;
            SimNode soonest =
                    worlds.stream()
                            .min((a, b) -> Integer.compare(first(kind, a), first(kind, b)))
                            .orElseThrow();
            int end = Math.min(soonest.journal.size(), first(kind, soonest) + MORE);
            List<Event> journal = soonest.journal.subList(0, end);
            journal.forEach(event -> recorded.add(event.getClass().getName()));
            lines.addAll(record(soonest.id, journal));
        }
        assertThat(recorded)
                .hasSameElementsAs(
                        Arrays.stream(Event.class.getPermittedSubclasses())
                                .map(Class::getName)
                                .toList());
        return lines;
    }

    private static int first(Class<?> kind, SimNode node) {
        for (int i = 0; i < node.journal.size(); i++) {
            if (kind.isInstance(node.journal.get(i))) return i;
        }
        return Integer.MAX_VALUE - MORE;
    }

    private static List<String> record(ReplicaId replica, List<Event> journal) {
        List<String> lines = new ArrayList<>(List.of(BEGIN + replica));
        ReplicaState state = ReplicaState.blank(replica);
        for (int i = 0; i < journal.size(); i++) {
            state = state.apply(journal.get(i));
            lines.add(row(journal.get(i)));
            if (i == journal.size() / 2) lines.add(row(state));
        }
        lines.add(END + line(state));
        return lines;
    }
}
