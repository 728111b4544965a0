package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.Samples.bytes;
import static io.ringfence.api.internal.codec.Samples.json;
import static io.ringfence.api.internal.codec.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.codec.Samples.Box;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonSnapshotsTest {
    private static <T> List<byte[]> records(SnapshotCodec<T> codec, T state) {
        List<byte[]> records = new ArrayList<>();
        codec.encode(state).forEachRemaining(records::add);
        return records;
    }

    private static List<String> texts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "é€🍵\\uD83C\uD83C" + i).toList();
    }

    @Test
    @Tag("ci")
    void aStateOf200MegabytesIsWrittenVerifiedAndReadInAHeapOf300(@TempDir Path directory)
            throws Exception {
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx300m",
                                "-XX:+UseG1GC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                LargeState.class.getName(),
                                directory.toString(),
                                "200000",
                                "1000")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("it exits").isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(output)).contains("201 records, 200000");
    }

    @Test
    void recordsMayBeSplitInsideCharactersAndEscapes() {
        var codec = new JsonSnapshots<>(json(new TypeReference<Set<String>>() {}));
        Set<String> state = Set.copyOf(texts(60_000));
        List<byte[]> records = records(codec, state);
        assertThat(records).hasSizeGreaterThan(1);
        assertThat(records.get(0)).hasSize(RecordPipe.RECORD_BYTES);
        assertThat(codec.decode(records.iterator()).equals(state)).isTrue();
    }

    @Test
    void oneChangedElementOfALargeCollectionIsFound() {
        var codec = new JsonSnapshots<>(json(new TypeReference<Box<List<String>>>() {}));
        List<String> changed = new ArrayList<>(texts(10_000));
        changed.set(9_000, "other");
        Box<List<String>> state = new Box<>(texts(10_000));
        assertThatThrownBy(() -> codec.verify(state, codec.encode(new Box<>(changed))))
                .hasMessageContaining("9000\" and read back as \"other\"");
        assertThatThrownBy(() -> codec.verify(state, codec.encode(new Box<>(texts(9_999)))))
                .hasMessageContaining("fewer elements");
        assertThatThrownBy(() -> codec.verify(state, codec.encode(new Box<>(texts(10_001)))))
                .hasMessageContaining("more elements");
    }

    @Test
    void theComparatorOfALargeCollectionIsChecked() {
        var codec = new JsonSnapshots<>(json(new TypeReference<Box<SortedSet<String>>>() {}));
        SortedSet<String> names = new TreeSet<>(Comparator.comparing(String::strip));
        names.addAll(texts(10_000));
        assertThatThrownBy(() -> codec.verify(new Box<>(names), codec.encode(new Box<>(names))))
                .hasMessageContaining("comparator");
    }

    /** Such a codec sorts the keys, so that equal states have equal records. */
    @Test
    void aCustomCodecMayLoseTheOrderButNoValue() {
        SnapshotCodec<Set<String>> sorting =
                new SnapshotCodec<>() {
                    @Override
                    public Iterator<byte[]> encode(Set<String> state) {
                        return state.stream().sorted().map(Samples::bytes).iterator();
                    }

                    @Override
                    public Set<String> decode(Iterator<byte[]> records) {
                        Set<String> state = new LinkedHashSet<>();
                        records.forEachRemaining(record -> state.add(text(record)));
                        return state;
                    }
                };
        Set<String> ordered = new LinkedHashSet<>(List.of("zoe", "al"));
        sorting.verify(ordered, sorting.encode(ordered));
        Set<String> odd = Set.of("tea\uD83C");
        assertThatThrownBy(() -> sorting.verify(odd, sorting.encode(odd)))
                .hasMessageContaining("read back as [\"tea?\"]");
    }

    @Test
    void anExceptionFromTheRecordsPropagates() {
        var codec = new JsonSnapshots<>(json(new TypeReference<Box<List<String>>>() {}));
        RuntimeException damage = new IllegalStateException("a chunk is damaged");
        Iterator<byte[]> records =
                Stream.of("{'value':['a',", "")
                        .map(
                                json -> {
                                    if (json.isEmpty()) throw damage;
                                    return bytes(json);
                                })
                        .iterator();
        assertThatThrownBy(() -> codec.decode(records)).isSameAs(damage);
    }

    @Test
    void anUnserializableStateFailsWithThePath() {
        var codec = new JsonSnapshots<>(json(new TypeReference<Box<Clock>>() {}));
        Box<Clock> state = new Box<>(Clock.systemUTC());
        assertThatThrownBy(() -> records(codec, state))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("java.time.Clock")
                .hasMessageContaining("(at \"value\"");
    }
}
