package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events must give the same state as in earlier releases, even if decisions change. */
class EventHistoryTest {
    private static final String BEGIN =
            """
            {"state":[{"left":{}}]}
            {"event":{"Changed":{"quantity":2,"sku":"tea"}},"state":[{"left":{"tea":2}}]}
            """;

    @TempDir Path folder;
    private Path events;

    @BeforeEach
    void begin() throws IOException {
        events = folder.resolve("Stock-events.jsonl");
        Files.writeString(events, BEGIN);
    }

    private void test() {
        MachineCheck.of(Stock::new)
                .commands(Stock::any)
                .seeds(0)
                .history(new HistoryFolder(folder, true))
                .run();
    }

    @Test
    void anEventWhoseMeaningChangedIsFound() throws IOException {
        String soldOut =
                "{\"event\":{\"SoldOut\":{\"sku\":\"tea\"}},\"state\":[{\"left\":{\"tea\":0}}]}";
        Files.writeString(events, BEGIN + soldOut);
        assertThatThrownBy(this::test)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(
                        "event 2 results in a different state than in the previous release: a"
                            + " released event keeps its meaning; give the new one a name of its"
                            + " own.\n"
                            + "  "
                                + events
                                + ":3: "
                                + soldOut);
    }

    @Test
    void anEventThatCannotBeReadIsFound() throws IOException {
        Files.writeString(events, BEGIN + "{\"event\":{\"Lost\":{\"sku\":\"tea\"}}}");
        assertThatThrownBy(this::test)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("the codec no longer reads event 2: ");
    }

    @Test
    void aNewEventIsAddedToTheFile() throws IOException {
        test();
        String written = Files.readString(events);
        assertThat(written).startsWith(BEGIN + "\n{\"state\"").contains("SoldOut");
        test();
        assertThat(events).hasContent(written);
    }

    @Test
    void commandsFromBeforeEventSourcingKeepTheirResults() throws IOException {
        Path commands = folder.resolve("Stock-1.jsonl");
        String refused =
                """
                {"state":[{"left":{}}]}
                {"millis":1,"command":{"Take":{"quantity":1,"sku":"tea"}},"failed":"only 0 left"}
                """;
        Files.writeString(commands, refused);
        assertThatCode(this::test).doesNotThrowAnyException();

        String delivered = "{\"command\":{\"Deliver\":{\"sku\":\"tea\"}},\"reply\":{\"id\":\"x\"}}";
        Files.write(commands, List.of(refused.strip(), delivered));
        assertThatThrownBy(this::test)
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(
                        "entry 2 results in a different reply than in the previous release:"
                            + " replicas decide again on commands from before there were events");
    }
}
