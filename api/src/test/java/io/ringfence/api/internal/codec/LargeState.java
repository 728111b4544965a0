package io.ringfence.api.internal.codec;

import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * A program that builds a state, writes and verifies its snapshot, drops the state and reads the
 * snapshot. Its arguments are a directory, the number of entries and the characters of each.
 */
final class LargeState {
    record Note(String text, Instant at) {}

    record Tenant(PMap<String, Note> notes, int count) {
        Tenant {
            if (notes.size() != count) throw new IllegalArgumentException("the count is wrong");
        }
    }

    record State(Map<String, Tenant> tenants) {}

    private static final SnapshotCodec<State> CODEC = JsonCodec.snapshots(State.class);

    private LargeState() {}

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        int entries = Integer.parseInt(arguments[1]);
        List<Path> files = writeAndVerify(directory, entries, Integer.parseInt(arguments[2]));
        State read = CODEC.decode(records(files));
        System.out.println(files.size() + " records, " + read.tenants().get("large").count());
    }

    private static List<Path> writeAndVerify(Path directory, int entries, int characters)
            throws IOException {
        PMap<String, Note> notes = HashTreePMap.empty();
        for (int i = 0; i < entries; i++) {
            notes = notes.plus("key" + i, new Note("n".repeat(characters), Instant.EPOCH));
        }
        Tenant small = new Tenant(HashTreePMap.empty(), 0);
        State state = new State(Map.of("large", new Tenant(notes, entries), "small", small));
        List<Path> files = new ArrayList<>();
        for (Iterator<byte[]> records = CODEC.encode(state); records.hasNext(); ) {
            files.add(Files.write(directory.resolve("record" + files.size()), records.next()));
        }
        CODEC.verify(state, records(files));
        return files;
    }

    private static Iterator<byte[]> records(List<Path> files) {
        return files.stream().map(LargeState::read).iterator();
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
