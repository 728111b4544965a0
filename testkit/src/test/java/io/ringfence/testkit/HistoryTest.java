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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The results of a release are compared with those of earlier releases. */
class HistoryTest {
    @TempDir Path folder;

    /** What a release changes, and its state machine version. */
    enum Change {
        NOTHING(1),
        SMALL_ORDERS_ONLY(1),
        SMALL_ORDERS_ONLY_FROM_VERSION_2(2),
        SMALL_ORDERS_ONLY_FOR_ALL_VERSIONS(2),
        REPLIES_WITH_THE_ORDER(1),
        REPLIES_WITH_THE_TIME(1),
        REPLIES_WITH_STEADY_TIME(1),
        BEGINS_WITH_SOMETHING(1);

        private final int version;

        Change(int version) {
            this.version = version;
        }
    }

    /** The first release did not have {@code note}. */
    record Order(String sku, int quantity, String note) {}

    /** The first release did not have {@code closed} and {@code notes}. */
    record State(Map<String, Integer> left, boolean closed, List<String> notes) {
        State {
            if (notes == null) notes = List.of();
        }
    }

    record Shop(Change change) implements StateMachine<State, Order, Integer> {
        static Order any(RandomGenerator random) {
            return new Order(random.nextBoolean() ? "tea" : "rice", random.nextInt(1, 6), null);
        }

        @Override
        public State empty() {
            boolean begins = change == Change.BEGINS_WITH_SOMETHING;
            return new State(begins ? Map.of("tea", 1) : Map.of(), false, null);
        }

        @Override
        public int version() {
            return change.version;
        }

        @Override
        public Applied<State, Integer> apply(State state, Context context, Order order) {
            boolean counts =
                    switch (change) {
                        case SMALL_ORDERS_ONLY, SMALL_ORDERS_ONLY_FOR_ALL_VERSIONS -> true;
                        case SMALL_ORDERS_ONLY_FROM_VERSION_2 -> context.version() >= 2;
                        default -> false;
                    };
            if (counts && order.quantity > 3) throw new IllegalStateException("too much");
            Map<String, Integer> left = new TreeMap<>(state.left);
            int sum = left.merge(order.sku, order.quantity, Integer::sum);
            int reply =
                    switch (change) {
                        case REPLIES_WITH_THE_ORDER -> order.quantity;
                        case REPLIES_WITH_THE_TIME -> Long.hashCode(context.timeMillis());
                        case REPLIES_WITH_STEADY_TIME -> Long.hashCode(context.steadyMillis());
                        default -> sum;
                    };
            return new Applied<>(new State(left, false, null), reply);
        }

        @Override
        public Codec<Order, Integer> codec() {
            return JsonCodec.of(Order.class, Integer.class);
        }

        @Override
        public SnapshotCodec<State> snapshots() {
            return JsonCodec.snapshots(State.class);
        }
    }

    private void test(Change change) {
        test(change, true);
    }

    private void test(Change change, boolean mayWrite) {
        MachineCheck.of(() -> new Shop(change))
                .commands(Shop::any)
                .seeds(0)
                .history(new HistoryFolder(folder, mayWrite))
                .run();
    }

    private Path file(int version) {
        return folder.resolve("HistoryTest.Shop-" + version + ".jsonl");
    }

    /** Records the history of the first release. */
    private void recordTwoOrders() throws IOException {
        Files.writeString(
                file(1),
                """
                {"state":[{"left":{}}]}
                {"millis":10,"command":{"quantity":3,"sku":"tea"},"reply":3,\
                "state":[{"left":{"tea":3}}]}
                {"millis":20,"command":{"quantity":5,"sku":"tea"},"reply":8,\
                "state":[{"left":{"tea":8}}]}
                """);
    }

    @Test
    void aHistoryRecordsStepsOfTheClock() {
        test(Change.REPLIES_WITH_STEADY_TIME);
        test(Change.REPLIES_WITH_STEADY_TIME);
        assertFound(
                Change.REPLIES_WITH_THE_TIME,
                "entry 13 results in a different reply than in the previous release. Raise"
                        + " version(), and keep the old rule for version 1.");
    }

    private void assertFound(Change change, String sentence) {
        assertThatThrownBy(() -> test(change))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(sentence + "\n");
    }

    @Test
    void aReleaseWithTheSameResultsPasses() throws IOException {
        test(Change.NOTHING);
        String written = Files.readString(file(1));
        test(Change.NOTHING, false);
        test(Change.NOTHING);
        assertThat(file(1)).hasContent(written);
    }

    @Test
    void aRuleThatChangedWithoutAVersionIsFound() throws IOException {
        recordTwoOrders();
        assertThatThrownBy(() -> test(Change.SMALL_ORDERS_ONLY))
                .isInstanceOf(AssertionError.class)
                .hasMessage(
                        """
                        entry 2 results in a different state than in the previous release.\
                         Raise version(),\
                         and keep the old rule for version 1.
                          %s:3: {"millis":20,"command":{"quantity":5,"sku":"tea"},"reply":8,\
                        "state":[{"left":{"tea":8}}]}
                          before: {"reply":8,"state":[{"left":{"tea":8},"notes":[]}]}
                          now: {"failed":"too much","state":[{"left":{"tea":3},"notes":[]}]}
                          If no release has that yet, delete this part of the file, up to the next\
                         empty line: the next run writes it again\
                        """
                                .formatted(file(1)));
    }

    @Test
    void aFolderIsReadOnABuildServerToo() throws IOException {
        recordTwoOrders();
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(() -> new Shop(Change.SMALL_ORDERS_ONLY))
                                        .commands(Shop::any)
                                        .seeds(0)
                                        .history(folder)
                                        .run())
                .hasMessageStartingWith("entry 2 results in a different state");
    }

    @Test
    void aChangedReplyIsFound() throws IOException {
        recordTwoOrders();
        assertFound(
                Change.REPLIES_WITH_THE_ORDER,
                "entry 2 results in a different reply than in the previous release. Raise"
                        + " version(), and keep the old rule for version 1.");
    }

    @Test
    void aChangedEmptyStateIsFound() throws IOException {
        recordTwoOrders();
        assertFound(
                Change.BEGINS_WITH_SOMETHING,
                "the empty state differs from that of the previous release. Keep it unchanged. In"
                    + " old snapshots a new field is null, 0 or false, so it must be that in the"
                    + " empty state too.");
    }

    @Test
    void aNewVersionThatKeepsTheOldRuleGetsItsOwnFile() throws IOException {
        recordTwoOrders();
        test(Change.SMALL_ORDERS_ONLY_FROM_VERSION_2);
        assertThat(file(1)).content().doesNotContain("too much");
        assertThat(file(2)).content().contains("\"failed\":\"too much\"}");
        assertFound(
                Change.SMALL_ORDERS_ONLY_FOR_ALL_VERSIONS,
                "entry 2 results in a different state than in the previous release. Keep the old"
                        + " rule for version 1.");
    }

    @Test
    void aDecreasedVersionIsFound() {
        test(Change.SMALL_ORDERS_ONLY_FROM_VERSION_2);
        assertThatThrownBy(() -> test(Change.NOTHING))
                .hasMessage(
                        file(2)
                                + " exists, but version() returns 1: a released version must never"
                                + " decrease");
    }

    @Test
    void aCodecThatCannotReadOldDataIsFound() throws IOException {
        Files.writeString(
                file(1),
                """
                {"state":[{"left":{}}]}
                {"millis":1000,"command":{"article":"tea"},"reply":1,"state":[{"left":{"tea":1}}]}
                """);
        assertThatThrownBy(() -> test(Change.NOTHING))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(
                        "the codec no longer reads entry 1: Unrecognized field \"article\"");
    }

    @Test
    void aMissingFileFailsTheTestInAReadOnlyFolder() {
        assertThatThrownBy(() -> test(Change.NOTHING, false))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(
                        file(1)
                                + " is missing. Run this test on your own machine, and commit the"
                                + " file that it writes.");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aNewlyUsedFieldIsAddedToTheFile() throws IOException {
        recordTwoOrders();
        test(Change.NOTHING);
        String before = Files.readString(file(1));
        MachineCheck.of(() -> new Shop(Change.NOTHING))
                .commands(random -> new Order("tea", 1 + random.nextInt(3), "a gift"))
                .seeds(0)
                .history(new HistoryFolder(folder, true))
                .run();
        assertThat(file(1)).content().startsWith(before + "\n{\"state\"").contains("a gift");
        test(Change.NOTHING);
    }
}
