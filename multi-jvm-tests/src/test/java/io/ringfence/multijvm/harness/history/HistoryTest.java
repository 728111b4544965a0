package io.ringfence.multijvm.harness.history;

import static io.ringfence.multijvm.harness.history.Scene.get;
import static io.ringfence.multijvm.harness.history.Scene.open;
import static io.ringfence.multijvm.harness.history.Scene.put;
import static io.ringfence.multijvm.harness.history.Scene.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
    private static final Operation WRITTEN = put(0, 1, "x", 1);
    private static final Operation READ = get(2, 3, "x", 1);

    @TempDir Path directory;

    @Test
    void aWrongHistoryIsKeptInAFileThatTheFailureNames() {
        Path file = directory.resolve("deep/wrong.txt");
        History wrong = new History(List.of(READ, WRITTEN)).with(READ, new Result.Missing());
        assertThatThrownBy(() -> wrong.verify(Checker.create(), file))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("key k")
                .hasMessageContaining("get -> not found");
        assertThat(file).content().contains("put 'x' -> stored as version 1", "get -> not found");
    }

    @Test
    void aHistoryThatCouldNotBeDecidedFails() {
        List<Operation> operations = new ArrayList<>(List.of(WRITTEN, READ, open(4, write("y"))));
        assertThatThrownBy(
                        () ->
                                new History(operations)
                                        .verify(Checker.within(1), directory.resolve("file")))
                .hasMessageContaining("could not be decided");
    }

    @Test
    void keysAreCheckedSeparately() {
        Operation other = new Operation("c", "other", WRITTEN.call(), WRITTEN.result(), 0, 1);
        History history = new History(List.of(WRITTEN, other, READ));
        assertThat(history.byKey()).containsOnlyKeys("k", "other");
        assertThatCode(() -> history.verify(Checker.create(), directory.resolve("file")))
                .doesNotThrowAnyException();
        assertThat(history.summary()).isEqualTo("3 operations: {Get/Found=1, Put/Stored=2}");
    }
}
