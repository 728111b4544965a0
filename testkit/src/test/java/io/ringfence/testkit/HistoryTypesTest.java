package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history stores the shape of the types. {@link ChangeTableTest} tries each kind of change. */
class HistoryTypesTest {
    /** The previous release had the kind {@code Reset}, and neither of the fields {@code note}. */
    private static final String TYPES =
            """
            @ record
             commands Command
             replies Sum
             state State
            Add record
             amount int
            Command choice
             Add Add
             Reset Reset
            Reset record
            State record
             sum int
            Sum record
             sum int
            """;

    private static final String ENTRIES =
            """
            {"state":[{}],"format":1}
            {"command":{"Add":{"amount":2}},"reply":{"sum":2},"state":[{"sum":2}]}
            {"command":{"Reset":{}},"reply":{},"state":[{}]}
            {"command":{"Add":{"amount":3}},"reply":{"sum":3},"state":[{"sum":3}]}
            """;

    @TempDir Path folder;
    private Path types;
    private Path entries;

    sealed interface Command {}

    record Add(int amount) implements Command {}

    record State(int sum, String note) {}

    record Sum(int sum, String note) {}

    enum Mistake {
        NONE,
        RETIRES_NOTHING,
        FILLS_THE_EMPTY_STATE,
        FILLS_THE_REPLY
    }

    record Adder(Mistake mistake) implements StateMachine<State, Command, Sum> {
        @Override
        public Set<String> retired() {
            return mistake == Mistake.RETIRES_NOTHING ? Set.of() : Set.of("Command.Reset");
        }

        @Override
        public State empty() {
            return new State(0, mistake == Mistake.FILLS_THE_EMPTY_STATE ? "new" : null);
        }

        @Override
        public Applied<State, Sum> apply(State state, Context context, Command command) {
            int sum = state.sum + ((Add) command).amount;
            String note = mistake == Mistake.FILLS_THE_REPLY ? "added" : null;
            return new Applied<>(new State(sum, state.note), new Sum(sum, note));
        }

        @Override
        public Codec<Command, Sum> codec() {
            return JsonCodec.of(Command.class, Sum.class);
        }

        @Override
        public SnapshotCodec<State> snapshots() {
            return JsonCodec.snapshots(State.class);
        }
    }

    @BeforeEach
    void recordThePreviousRelease() throws IOException {
        types = Files.writeString(folder.resolve("HistoryTypesTest.Adder-types.txt"), TYPES);
        entries = Files.writeString(folder.resolve("HistoryTypesTest.Adder-1.jsonl"), ENTRIES);
    }

    private String check(Mistake mistake, boolean mayWrite) {
        return Printed.about(
                "MachineCheck",
                MachineCheck.of(() -> new Adder(mistake))
                        .commands(random -> new Add(10))
                        .seeds(0)
                        .history(new HistoryFolder(folder, mayWrite)));
    }

    private void assertFails(Mistake mistake, String... words) throws IOException {
        String before = Files.readString(types);
        assertThatThrownBy(() -> check(mistake, true))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(words);
        assertThat(types).hasContent(before);
    }

    @Test
    void aRefusalComesFirstAndSaysWhatToDoIfTheNameWasNeverReleased() {
        assertThatThrownBy(() -> check(Mistake.RETIRES_NOTHING, true))
                .hasMessage(
                        """
                        a node would refuse this release, because it cannot read what the group may\
                         have stored:
                          the kind Command.Reset was removed or renamed: keep a class with that\
                         name. If no stored data contains it any more, list "Command.Reset" in\
                         retired()
                          If no release has these names yet, restore %s and the history beside it\
                         as your last release had them, or delete them if there is no release: the\
                         next run records the new names\
                        """
                                .formatted(types));
    }

    @Test
    void whatWaitsIsPrintedAndRecordedOnce() {
        assertThat(check(Mistake.NONE, true))
                .contains(
                        "MachineCheck: this release adds the field State.note. What uses that waits"
                                + " until all nodes run this release");
        assertThat(types).content().contains(" note java.lang.String").doesNotContain("Reset");
        assertThat(entries).hasContent(ENTRIES);
        assertThat(check(Mistake.NONE, false)).doesNotContain("this release");
    }

    @Test
    void theEntriesAfterARetiredOneAreStillCompared() throws IOException {
        Files.writeString(entries, ENTRIES.replace("\"amount\":3", "\"amount\":4"));
        assertFails(Mistake.NONE, "entry 3 results in a different state");
    }

    @Test
    void aBuildServerWritesNothingAndSaysSo() throws IOException {
        assertThat(check(Mistake.NONE, false)).contains(types + " lacks the types of this release");
        assertThat(types).hasContent(TYPES);
        Files.delete(types);
        assertThat(check(Mistake.NONE, false)).contains(types + " lacks the types of this release");
        assertThat(types).doesNotExist();
    }

    @Test
    void filesThatWereSavedOnWindowsAreRead() throws IOException {
        check(Mistake.NONE, true);
        for (Path file : Set.of(types, entries)) {
            Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"));
        }
        assertThat(check(Mistake.NONE, false)).doesNotContain("this release");
    }

    @Test
    void aMergeConflictIsNamed() throws IOException {
        Files.writeString(types, TYPES + "=======\n");
        assertFails(Mistake.NONE, types + " is damaged", "=======");
    }

    @Test
    void aDefaultIsCarriedForward() throws IOException {
        String line = "default: {\"Add.amount\":5}\n";
        Files.writeString(types, TYPES + line + "default: {\"Reset.to\":1}\n");
        check(Mistake.NONE, true);
        assertThat(types).content().contains(" note ").endsWith(line);
    }

    @Test
    void aNewFieldOfTheEmptyStateIsFound() throws IOException {
        assertFails(
                Mistake.FILLS_THE_EMPTY_STATE,
                "the empty state differs",
                "the field State.note is new, and replicas would differ in it");
    }

    @Test
    void aNewFieldInTheReplyToAnOldCommandIsFound() throws IOException {
        assertFails(Mistake.FILLS_THE_REPLY, "results in a different reply");
    }
}
