package io.ringfence.internal.replica.inspect;

import static io.ringfence.internal.replica.inspect.ValueJson.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pages through the logs of several partitions, the newest entry first. */
class PageMergeTest {
    private final List<List<Page.Item>> logs = new ArrayList<>();
    private int charsReadMax;

    private ObjectNode append(int partition, long millis, String text) {
        while (logs.size() <= partition) logs.add(new ArrayList<>());
        ObjectNode entry = JSON.objectNode().put("text", text).put("millis", millis);
        logs.get(partition).add(new Page.Item(entry, List.of(), millis));
        return entry;
    }

    /** The message is from the last entry of its sender. */
    private void receive(int partition, int from, long millis, String text) {
        String id = "1/" + logs.get(from).size() + ".0";
        append(partition, millis, text).putObject("received").put("from", from).put("id", id);
    }

    private JsonNode read(int partition, String from, String search) {
        if (from.equals(PageMerge.END)) return JSON.objectNode();
        List<Page.Item> log = logs.get(partition);
        int first = from.isEmpty() ? log.size() : Integer.parseInt(from);
        return new Page(search, OptionalLong.empty(), Page.LIMIT_MAX, logs.size())
                .of(
                        IntStream.iterate(first, i -> i > 0, i -> i - 1).iterator(),
                        index -> log.get(index - 1),
                        scanned -> first - scanned);
    }

    private List<ObjectNode> readAll(String search, int limit) {
        List<ObjectNode> all = new ArrayList<>();
        List<String> positions = Collections.nCopies(logs.size(), "");
        while (!positions.stream().allMatch(PageMerge.END::equals)) {
            List<JsonNode> pages = new ArrayList<>();
            for (String from : positions) pages.add(read(pages.size(), from, search));
            charsReadMax = Math.max(charsReadMax, pages.toString().length());
            PageMerge merge = new PageMerge(pages, true);
            List<ObjectNode> items = merge.take(limit);
            assertThat(items).hasSizeLessThanOrEqualTo(limit);
            assertThat(merge.positions()).isNotEqualTo(positions);
            all.addAll(items);
            positions = merge.positions();
        }
        return all;
    }

    private static Stream<String> texts(List<ObjectNode> items) {
        return items.stream().map(item -> item.path("text").asText());
    }

    @Test
    void aSearchOfBusyAndIdlePartitionsFindsEachEntryOnceAndInOrder() {
        Random random = new Random(1);
        List<String> wanted = new ArrayList<>();
        append(63, 0, "hay");
        for (int n = 0; n < 10_000; n++) {
            boolean found = random.nextInt(100) == 0;
            if (found) wanted.add("needle " + n);
            append(
                    random.nextInt(random.nextBoolean() ? 2 : 64),
                    n / 200,
                    found ? "needle " + n : "hay");
        }

        for (int limit : List.of(7, Page.LIMIT_MAX)) {
            List<ObjectNode> all = readAll("needle", limit);
            assertThat(texts(all)).containsExactlyInAnyOrderElementsOf(wanted);
            assertThat(all)
                    .isSortedAccordingTo(Comparator.comparing(e -> -e.path("millis").asLong()));
        }
    }

    @Test
    void largeEntriesOfManyPartitionsAreNotReadAtOnce() {
        String text = "x".repeat(10_000);
        for (int n = 0; n < 640; n++) append(n % 64, n, text);

        assertThat(readAll("", Page.LIMIT_MAX)).hasSize(640);
        assertThat(charsReadMax).isLessThan(2 << 20);
    }

    @Test
    void anEffectIsNewerThanItsCauseWhateverTheClocksSay() {
        append(0, 10, "before");
        append(0, 100, "order");
        receive(1, 0, 100, "reserve");
        receive(2, 1, 50, "ship");
        receive(2, 2, 50, "label");
        receive(0, 2, 101, "shipped");
        append(1, 200, "after");

        for (int limit : List.of(1, 20)) {
            assertThat(texts(readAll("", limit)))
                    .containsExactly(
                            "after", "shipped", "label", "ship", "reserve", "order", "before");
        }
    }
}
