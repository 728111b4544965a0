package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** History files that the released build wrote stay valid, although the JSON has changed. */
class ReleasedHistoryTest {
    private static final String EVENTS = "Seating.ByEvents-events.jsonl";
    private static final String COMMANDS = "Seating.ByCommands-1.jsonl";

    @TempDir Path folder;

    @Test
    void aReleasedHistoryOfEventsIsAccepted() throws IOException {
        String released = copy(EVENTS);
        MachineCheck.of(Seating.ByEvents::new)
                .commands(Seating::any)
                .seeds(0)
                .history(new HistoryFolder(folder, true))
                .run();
        assertThat(folder.resolve(EVENTS)).hasContent(released);
        assertThat(folder.resolve("Seating.ByEvents-types.txt")).content().contains("@ record");
    }

    @ParameterizedTest(name = "wrapped codec: {0}")
    @ValueSource(booleans = {false, true})
    void aReleasedHistoryOfCommandsIsAccepted(boolean wrapped) throws IOException {
        String released = copy(COMMANDS);
        check(wrapped, false, 0);
        assertThat(folder.resolve(COMMANDS)).hasContent(released);
    }

    @Test
    void aNewHistoryRecordsTheOrderOfAMap() {
        check(false, false, 0);
        assertThatThrownBy(() -> check(false, true, 0))
                .hasMessageContaining("results in a different state than in the previous release");
    }

    @Test
    @Tag("ci")
    void variedCommandsAreNotWrittenToAHistory() throws IOException {
        check(false, false, 0);
        String withoutVariants = Files.readString(folder.resolve(COMMANDS));
        Files.delete(folder.resolve(COMMANDS));
        check(false, false, 1);
        assertThat(folder.resolve(COMMANDS)).hasContent(withoutVariants);
    }

    private void check(boolean wrapped, boolean keepsPlaces, int seeds) {
        MachineCheck.of(() -> new Seating.ByCommands(wrapped, keepsPlaces))
                .commands(Seating::any)
                .seeds(seeds)
                .history(new HistoryFolder(folder, true))
                .run();
    }

    private String copy(String name) throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/released/" + name)) {
            Files.copy(in, folder.resolve(name));
        }
        return Files.readString(folder.resolve(name));
    }
}
