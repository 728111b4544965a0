package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.EventCodec;
import io.ringfence.api.JsonMapping;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.testkit.ChangeTable.Expected;
import io.ringfence.testkit.ChangeTable.Place;
import io.ringfence.testkit.Corpus.Role;
import io.ringfence.testkit.Corpus.Row;
import io.ringfence.testkit.CorpusClass.Sample;
import io.ringfence.testkit.CorpusNode.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes the {@link Corpus} through releases, restores and changes of the number of partitions. What
 * was stored is what is read, or the release is refused at its start with the true cause.
 */
@Tag("ci")
class CorpusTest {
    @TempDir static Path root;
    private static Corpus corpus;

    @BeforeAll
    static void compile() throws IOException, InterruptedException {
        corpus = new Corpus(root);
    }

    @AfterAll
    static void close() throws IOException {
        if (corpus != null) corpus.close();
    }

    static Stream<Row> rows() {
        return Stream.concat(Corpus.rows(false).stream(), Corpus.rows(true).stream());
    }

    @Test
    void eachStyleHasEachChangeOfTheTableWithItsResult() {
        for (ChangeTable.Row known : ChangeTable.ROWS) {
            if (known.place() != Place.STATE && known.place() != Place.EVENT) continue;
            assertThat(Corpus.rows(false))
                    .filteredOn(row -> row.change().name().equals(known.change().name()))
                    .hasSameSizeAs(CorpusStyle.values())
                    .allMatch(
                            row ->
                                    row.cause().isPresent()
                                            == (known.expected() == Expected.REFUSED));
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aReleaseReadsWhatWasStoredOrIsRefused(Row row) throws Exception {
        // A mapper that all rows shared would become slower with each class.
        JsonMapping json = JsonMapping.with();
        release(row, Role.STATE, json);
        release(row, Role.EVENT, json);
    }

    private static void release(Row row, Role role, JsonMapping json) throws Exception {
        CorpusLedger ledger = new CorpusLedger();
        Map<String, byte[]> stored = new HashMap<>();
        TypeShape active = TypeShape.NONE;
        for (int release = 0; release < row.change().releases.size(); release++) {
            EntityMachine machine =
                    EntityMachine.of(List.of(corpus.kind(row, release, role, json)));
            assertThat(machine.problems()).isEmpty();
            ReleaseTypes types = machine.types();
            String refusal = String.join("\n", types.refusals(active));
            if (release == 1 && row.cause().isPresent()) {
                assertThat(refusal).contains(row.cause().get());
                return;
            }
            assertThat(refusal).isEmpty();
            // A node reads before its release is active, and afterwards.
            for (TypeShape shape :
                    List.of(active, TypeComparison.activated(types.shape(), active))) {
                active = shape;
                if (shape.isEmpty()) continue;
                EventCodec<Object> codec = codec(machine, role, types.missingFields(shape));
                ledger.check(release, key -> codec.decode(stored.get(key)));
            }
            EventCodec<Object> codec = codec(machine, role, types.missingFields(active));
            for (Sample sample : CorpusClass.STORED) {
                Object value = corpus.value(row, release, sample);
                stored.put(ledger.add(row, release, sample, value), codec.encode(value));
            }
            ledger.check(release, key -> codec.decode(stored.get(key)));
        }
    }

    @SuppressWarnings("unchecked") // the values are of the row's class
    private static EventCodec<Object> codec(
            EntityMachine machine, Role role, MissingFields missing) {
        var types = machine.with(() -> missing).kinds().all().get(0).types();
        return new JsonEvents<>(
                (JsonType<Object>) (role == Role.STATE ? types.state() : types.event()));
    }

    /** Events cannot wait through a change of partitions, because a freeze drains the outboxes. */
    @Test
    void restoresAndChangesOfPartitionsKeepWhatWasStored(@TempDir Path dir) throws Exception {
        List<Row> rows = mixed().filter(row -> row.cause().isEmpty()).toList();
        CorpusLedger ledger = new CorpusLedger();
        try (var node = new CorpusNode(corpus, new Setup(rows, 0, dir.resolve("a"), 1, false))) {
            node.store(ledger);
            node.backup(dir.resolve("waiting"));
        }
        try (var node = new CorpusNode(corpus, new Setup(rows, 0, dir.resolve("a"), 1, true))) {
            node.backup(dir.resolve("first"), "--freeze");
        }

        CorpusNode.restore(dir.resolve("waiting"), dir.resolve("b"), 1);
        try (var node = new CorpusNode(corpus, new Setup(rows, 1, dir.resolve("b"), 1, true))) {
            node.checkStates(ledger);
            node.checkEvents(ledger);
        }

        CorpusNode.restore(dir.resolve("first"), dir.resolve("c"), 2);
        try (var node = new CorpusNode(corpus, new Setup(rows, 1, dir.resolve("c"), 2, true))) {
            node.checkStates(ledger);
            node.store(ledger);
        }
        // For most rows, the third release changes only other kinds.
        try (var node = new CorpusNode(corpus, new Setup(rows, 2, dir.resolve("c"), 2, true))) {
            node.checkStates(ledger);
            node.backup(dir.resolve("third"), "--freeze");
        }

        CorpusNode.restore(dir.resolve("third"), dir.resolve("d"), 1);
        try (var node = new CorpusNode(corpus, new Setup(rows, 2, dir.resolve("d"), 1, true))) {
            node.checkStates(ledger);
        }
    }

    @Test
    void aRestoreDoesNotAdmitARefusedRelease(@TempDir Path dir) throws Exception {
        List<Row> rows = mixed().filter(row -> row.cause().isPresent()).toList();
        try (var node = new CorpusNode(corpus, new Setup(rows, 0, dir.resolve("a"), 1, true))) {
            node.store(new CorpusLedger());
            node.backup(dir.resolve("backup"), "--freeze");
        }
        for (int partitions = 1; partitions <= 2; partitions++) {
            Setup next = new Setup(rows, 1, dir.resolve("b" + partitions), partitions, true);
            CorpusNode.restore(dir.resolve("backup"), next.data(), partitions);
            assertThatThrownBy(() -> new CorpusNode(corpus, next).close())
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll(
                            rows.stream()
                                    .map(row -> row.cause().orElseThrow())
                                    .toArray(String[]::new));
        }
    }

    /** Each row once, and every other one with JaCoCo's probes. */
    private static Stream<Row> mixed() {
        List<Row> plain = Corpus.rows(false);
        List<Row> probed = Corpus.rows(true);
        return IntStream.range(0, plain.size()).mapToObj(i -> (i % 2 == 0 ? plain : probed).get(i));
    }
}
