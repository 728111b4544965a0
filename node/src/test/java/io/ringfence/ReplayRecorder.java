package io.ringfence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.LeaseCommand.Acquire;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.ListLeases;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.zip.GZIPOutputStream;
import org.pcollections.TreePVector;

/**
 * Writes the data of {@code ReleasedReplayTest}. Run it with the jar of e596c5c9 first on the class
 * path. Each group has a file. A line is an event of the journal, or the bytes of the snapshot of
 * the latest such event.
 */
public final class ReplayRecorder {
    /** Starts a line with the bytes of a snapshot. An event starts with its manifest. */
    public static final String SNAPSHOT = "snapshot";

    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final RingfenceSerializer SERIALIZER = new RingfenceSerializer();
    private static final HexFormat HEX = HexFormat.of();

    /** A group in each data format from 0 on. */
    public static final List<Group<?, ?, ?>> GROUPS = List.of(suite(), stamps(), alarms());

    private ReplayRecorder() {}

    private static Group<?, SuiteCommand, SuiteReply> suite() {
        return Group.of(GroupNode.GROUP, Suite.machine()).withVoters("r1");
    }

    private static Group<?, String, Long> stamps() {
        return Group.of(GroupNode.GROUP, new Stamps()).withVoters("r1");
    }

    private static Group<?, Alarms.Command, Alarms.Counts> alarms() {
        return Group.of(GroupNode.GROUP, new Alarms()).withVoters("r1");
    }

    /** Keeps the time of each command, and rejects an empty one. */
    private static final class Stamps implements StateMachine<Stamps.Times, String, Long> {
        record Times(List<Long> millis) {}

        @Override
        public Times empty() {
            return new Times(List.of());
        }

        @Override
        public Applied<Times, Long> apply(Times state, Context context, String command) {
            if (command.isEmpty()) throw new IllegalArgumentException("the command is empty");
            long now = context.timeMillis();
            return new Applied<>(new Times(TreePVector.from(state.millis()).plus(now)), now);
        }

        @Override
        public Codec<String, Long> codec() {
            return JsonCodec.of(String.class, Long.class);
        }

        @Override
        public SnapshotCodec<Times> snapshots() {
            return JsonCodec.snapshots(Times.class);
        }
    }

    /**
     * @param arguments the directory for the files
     */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        write(directory, 0, record(suite(), ReplayRecorder::leases, new ListLeases("", "", 1)));
        write(directory, 1, record(stamps(), (node, round) -> node.write("now"), ""));
        write(directory, 2, record(alarms(), ReplayRecorder::effects, new Alarms.Note("note")));
    }

    /** In each round, one lease of the previous round has expired with its key, and one is held. */
    private static void leases(GroupNode<SuiteCommand, SuiteReply> node, int round) {
        for (long ttlMillis : List.of(HOUR_MILLIS, 2 * HOUR_MILLIS)) {
            String lease = round + "/" + ttlMillis;
            Granted granted = (Granted) node.write(new Acquire(lease, "a", ttlMillis));
            node.write(new PutEphemeral(new Put(lease, new byte[] {1}), lease, granted.token()));
        }
        EntryId session = node.openSession();
        node.submit(session, 1, new Acquire("shared", "holder " + round, 2 * HOUR_MILLIS));
        node.submit(session, 2, new NextExpiry());
        node.write(new Take(1));
    }

    private static void effects(GroupNode<Alarms.Command, Alarms.Counts> node, int round) {
        long now = System.currentTimeMillis() + round * HOUR_MILLIS;
        node.write(new Alarms.Schedule("soon " + round, 2, now + HOUR_MILLIS));
        node.write(new Alarms.Schedule("late " + round, 1, now + 100 * HOUR_MILLIS));
        node.write(Alarms.publish("out", "first " + round, "second " + round));
    }

    /**
     * Starts the node three times, each time with a later clock. The first session is in use
     * throughout, and the second one expires.
     */
    private static <C, R> List<String> record(
            Group<?, C, R> group, BiConsumer<GroupNode<C, R>, Integer> round, C inSession) {
        List<String> lines = Collections.synchronizedList(new ArrayList<>());
        Disk disk = Disk.empty();
        disk.watch(e -> lines.add(SERIALIZER.manifest(e) + " " + hex(SERIALIZER.toBinary(e))));
        List<EntryId> sessions = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String settings =
                    """
                    clock-offset = %d minutes
                    snapshots { every-entries = 1000, tail-entries = 500 }
                    """
                            .formatted(90 * i);
            try (GroupNode<C, R> node = new GroupNode<>("r1", disk, group, settings)) {
                node.join(node);
                while (sessions.size() < 2) sessions.add(node.openSession());
                round.accept(node, i);
                node.submit(sessions.get(0), i + 1, inSession);
                if (i == 2) {
                    assertThat(node.submit(sessions.get(1), 1, inSession).toString())
                            .contains("SessionExpired");
                }
                EntryId at = node.snapshot();
                lines.add(SNAPSHOT + " " + chunks(disk, at));
            }
        }
        return lines;
    }

    private static String chunks(Disk disk, EntryId at) {
        ChunkedSnapshot snapshot =
                MemoryChunks.contents(disk.name()).stream()
                        .filter(each -> each.entryId().equals(at))
                        .findFirst()
                        .orElseThrow();
        ChunkStore store = MemoryChunks.store(disk.name());
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < snapshot.chunks(); i++) {
            all.append(hex(store.read(snapshot, i).toCompletableFuture().join().toByteArray()));
        }
        return all.toString();
    }

    private static String hex(byte[] bytes) {
        return HEX.formatHex(bytes);
    }

    private static void write(Path directory, int format, List<String> lines) throws IOException {
        Path file = directory.resolve("format-" + format + ".txt.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(String.join("\n", lines).getBytes(UTF_8));
        }
    }
}
