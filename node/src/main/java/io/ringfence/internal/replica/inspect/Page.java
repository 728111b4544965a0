package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.protocol.Payload;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * A request for one page of a list. The work and the size of a page are bounded, so a search may
 * return no item and still have a next page.
 *
 * @param search words that an item must all contain, in any case
 * @param from the {@code next} of the previous page
 * @param limit the maximum number of items
 * @param partitions whose pages are merged with this one, and share its bounds; 0 if it is not
 *     merged. A page to merge has {@code places}: the position and the time of each item, and then
 *     of the rest of the list, if there is one
 */
public record Page(String search, OptionalLong from, int limit, int partitions) {
    public static final int LIMIT_MAX = 500;

    private static final int BESIDE_MAX = 100;
    private static final int SCANNED_MAX = 5_000;
    private static final long SCANNED_CHARS_MAX = 16 << 20;
    private static final int SHOWN_CHARS_MAX = 256 << 10;

    /** The pages of all partitions together may take as much as this many pages. */
    private static final int MERGED_PAGES = 4;

    /**
     * @param encoded the bytes of its values, which a search also covers, because the JSON may be
     *     abridged
     * @param millis its time, by which the lists of partitions are merged
     */
    record Item(ObjectNode json, List<Payload> encoded, long millis) {}

    public Page {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new IllegalArgumentException(
                    "limit is " + limit + ", but must be from 1 to " + LIMIT_MAX);
        }
        if (from.orElse(0) < 0) throw new IllegalArgumentException("from must not be negative");
    }

    /** The only page of a list that accompanies this one, such as the timers of an entity. */
    public Page beside() {
        return new Page("", OptionalLong.empty(), BESIDE_MAX, partitions);
    }

    /** A page of a list in which {@code from} is a position. */
    <T> ObjectNode of(Stream<T> all, Function<T, Item> show) {
        long first = from.orElse(0);
        Iterator<T> rest = all.iterator();
        for (long i = 0; i < first && rest.hasNext(); i++) rest.next();
        return of(rest, show, scanned -> first + scanned);
    }

    /**
     * @param show returns null for what is scanned, but is no item
     * @param next gives the start of the next page from the number of scanned items
     */
    <T> ObjectNode of(Iterator<T> rest, Function<T, Item> show, LongUnaryOperator next) {
        List<String> words =
                Stream.of(lowerCase(search).split("\\s+")).filter(word -> !word.isEmpty()).toList();
        ObjectNode page = ValueJson.JSON.objectNode();
        ArrayNode items = page.putArray("items");
        ArrayNode places = ValueJson.JSON.arrayNode();
        int shares = Math.max(1, partitions / MERGED_PAGES);
        long millis = 0;
        long scanned = 0;
        long scannedChars = 0;
        long shownChars = 0;
        while (rest.hasNext()
                && items.size() < limit
                && shownChars < SHOWN_CHARS_MAX / shares
                && scanned < SCANNED_MAX / shares
                && scannedChars < SCANNED_CHARS_MAX / shares) {
            Item item = show.apply(rest.next());
            long position = next.applyAsLong(scanned++);
            if (item == null) continue;
            millis = item.millis();
            String json = item.json().toString();
            String text = words.isEmpty() ? "" : searchable(json, item);
            scannedChars += text.length();
            if (!words.stream().allMatch(text::contains)) continue;
            items.add(item.json());
            places.addArray().add(position).add(millis);
            shownChars += json.length();
        }
        if (rest.hasNext()) places.addArray().add(next.applyAsLong(scanned)).add(millis);
        if (partitions > 0) page.set("places", places);
        return rest.hasNext() ? page.put("next", next.applyAsLong(scanned)) : page.putNull("next");
    }

    /** Also without JSON's escapes, so that a text with quotes or backslashes is found. */
    private static String searchable(String json, Item item) {
        StringBuilder text = new StringBuilder(json);
        if (json.indexOf('\\') >= 0) {
            text.append('\n').append(json.replaceAll("\\\\([\"\\\\])", "$1"));
        }
        item.encoded()
                .forEach(
                        bytes ->
                                text.append('\n')
                                        .append(StandardCharsets.UTF_8.decode(bytes.buffer())));
        return lowerCase(text.toString());
    }

    private static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
