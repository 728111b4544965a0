package io.ringfence.internal.replica.inspect;

import static io.ringfence.internal.replica.inspect.ValueJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.protocol.internal.effects.EventId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;

/**
 * Merges one page of each partition in the order of time, and keeps the order of each page.
 *
 * <p>The clocks of two leaders differ, so a received message may seem older than the entry that
 * sent it. An entry therefore waits until the messages that it may have caused are listed, as far
 * as these pages contain them.
 */
public final class PageMerge {
    /** The position of a partition that has no more items. */
    public static final String END = "x";

    /**
     * @param item empty for the rest of the list, which is unread and starts at that position
     */
    private record Place(int partition, long position, long millis, Optional<ObjectNode> item) {}

    private record Cause(int partition, long index) {}

    private final List<Deque<Place>> places = new ArrayList<>();

    /** By sender, the entries whose messages were received by entries that are not listed yet. */
    private final List<Queue<Long>> causes = new ArrayList<>();

    private final Comparator<Place> order;

    /**
     * @param pages by partition, with the {@code places} that {@link Page} describes
     */
    public PageMerge(List<JsonNode> pages, boolean newestFirst) {
        order =
                Comparator.comparing(this::waits)
                        .thenComparingLong(place -> newestFirst ? -place.millis() : place.millis())
                        .thenComparingInt(Place::partition);
        pages.forEach(any -> causes.add(new PriorityQueue<>(Comparator.reverseOrder())));
        pages.forEach(this::add);
    }

    private void add(JsonNode page) {
        Deque<Place> own = new ArrayDeque<>();
        for (JsonNode place : page.path("places")) {
            Optional<ObjectNode> item =
                    Optional.ofNullable((ObjectNode) page.path("items").get(own.size()));
            own.add(new Place(places.size(), place.get(0).asLong(), place.get(1).asLong(), item));
            item.flatMap(PageMerge::cause).ifPresent(c -> causes.get(c.partition()).add(c.index()));
        }
        places.add(own);
    }

    private static Optional<Cause> cause(JsonNode item) {
        JsonNode received = item.path("received");
        return EventId.parse(received.path("id").asText())
                .map(id -> new Cause(received.path("from").asInt(), id.entry().index().value()));
    }

    private boolean waits(Place place) {
        Long newest = causes.get(place.partition()).peek();
        return newest != null && newest >= place.position();
    }

    /** Stops early where an unread item of some partition might be the next one. */
    public List<ObjectNode> take(int limit) {
        List<ObjectNode> items = new ArrayList<>();
        while (items.size() < limit) {
            Optional<Place> first =
                    places.stream().map(Deque::peek).filter(Objects::nonNull).min(order);
            if (first.flatMap(Place::item).isEmpty()) break;
            Place place = places.get(first.orElseThrow().partition()).remove();
            ObjectNode item = place.item().orElseThrow();
            cause(item).ifPresent(c -> causes.get(c.partition()).remove(c.index()));
            items.add(JSON.objectNode().put("partition", place.partition()).setAll(item));
        }
        return items;
    }

    /** Where each partition continues after the items that were taken. */
    public List<String> positions() {
        return places.stream()
                .map(own -> own.isEmpty() ? END : Long.toString(own.element().position()))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
