package io.ringfence.internal.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.GroupHandle;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.internal.inspect.Inspector;
import io.ringfence.internal.inspect.Listing;
import io.ringfence.internal.inspect.Page;
import io.ringfence.internal.inspect.PageMerge;
import io.ringfence.internal.partition.PartitionCalls.Answer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Reads a page of one list from all partitions of a group. It keeps nothing between pages: {@code
 * next} has a position for each partition, separated by dots. Thread-safe.
 *
 * @param only the partition to read; empty for all
 */
public record PartitionsInspector(
        String group, int count, Optional<Integer> only, PartitionCalls calls) {
    static final String OPERATION = "inspect";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** In place of a position. A partition that rejoined later would break the order. */
    private static final String LEFT_OUT = "u";

    /** Even for a small page, so that the effects of its entries are likely to be known. */
    private static final int READ_MIN = 50;

    /**
     * Fails with {@link Listing.Missing} if no partition has that list.
     *
     * @param page whose own {@code from} is ignored
     * @param from the {@code next} of the previous page
     * @throws IllegalArgumentException if {@code from} is invalid
     */
    public CompletionStage<ObjectNode> read(
            Listing listing, Page page, Optional<String> from, Duration within) {
        List<String> positions = from.map(this::positions).orElse(Collections.nCopies(count, ""));
        ObjectNode request = request(listing, page).put("limit", Math.max(READ_MIN, page.limit()));
        return PartitionRouter.all(count, p -> call(p, positions.get(p), request, within))
                .thenApply(
                        answers -> {
                            ObjectNode merged = merge(listing, answers, page.limit());
                            return from.isPresent() ? merged : withTotal(merged, listing, answers);
                        });
    }

    ObjectNode request(Listing listing, Page page) {
        return JSON.objectNode()
                .put("kind", listing.kind().name())
                .put("name", listing.name())
                .put("start", listing.start())
                .put("search", page.search())
                .put("limit", page.limit())
                .put("partitions", count);
    }

    private List<String> positions(String from) {
        List<String> all = List.of(from.split("\\.", -1));
        String valid = "\\d{1,18}|" + PageMerge.END + "|" + LEFT_OUT;
        if (all.size() == count && all.stream().allMatch(each -> each.matches(valid))) return all;
        throw new IllegalArgumentException(
                "from must be the next of an earlier page of the group " + group);
    }

    CompletionStage<Answer> call(int p, String from, ObjectNode request, Duration within) {
        if (from.equals(PageMerge.END) || only.orElse(p) != p) {
            return CompletableFuture.completedFuture(
                    new Answer(p, "", Optional.of(JSON.objectNode()), ""));
        }
        if (from.equals(LEFT_OUT)) {
            return CompletableFuture.completedFuture(
                    new Answer(p, "", Optional.empty(), "it did not answer for an earlier page"));
        }
        ObjectNode own = request.deepCopy();
        if (!from.isEmpty()) own.put("from", Long.parseLong(from));
        return calls.call(p, OPERATION, own, within);
    }

    private ObjectNode merge(Listing listing, List<Answer> answers, int limit) {
        PageMerge merge = new PageMerge(pages(answers), listing.kind() == Listing.Kind.ENTRIES);
        ObjectNode page = JSON.objectNode();
        page.putArray("items").addAll(merge.take(limit));
        List<String> next = merge.positions();
        boolean last = next.stream().allMatch(PageMerge.END::equals);
        ArrayNode unanswered = page.putArray("unanswered");
        for (Answer each : answers) {
            if (each.result().isPresent()) continue;
            next.set(each.partition(), LEFT_OUT);
            unanswered
                    .addObject()
                    .put("partition", each.partition())
                    .put("name", Partition.name(group, each.partition()))
                    .put("reason", each.whyNot());
        }
        if (listing.kind() == Listing.Kind.STATE) page.put("path", listing.name());
        return page.put("next", last ? null : String.join(".", next));
    }

    private static List<JsonNode> pages(List<Answer> answers) {
        return answers.stream().map(each -> each.result().orElseGet(JSON::objectNode)).toList();
    }

    /** Only the first page asks every partition. */
    private static ObjectNode withTotal(ObjectNode merged, Listing listing, List<Answer> answers) {
        List<JsonNode> pages = pages(answers);
        if (merged.path("unanswered").isEmpty() && pages.stream().allMatch(JsonNode::isEmpty)) {
            throw listing.missing();
        }
        if (pages.stream().noneMatch(page -> page.has("total"))) return merged;
        return merged.put("total", pages.stream().mapToLong(p -> p.path("total").asLong()).sum());
    }

    /** Reads the page of one partition, on a node that has a replica of it. */
    static CompletionStage<JsonNode> serve(GroupHandle<?, ?> replica, JsonNode request) {
        Listing listing =
                new Listing(
                        Listing.Kind.valueOf(request.path("kind").asText()),
                        request.path("name").asText(),
                        request.path("start").asText());
        Page page =
                new Page(
                        request.path("search").asText(),
                        request.has("from")
                                ? OptionalLong.of(request.get("from").asLong())
                                : OptionalLong.empty(),
                        request.path("limit").asInt(),
                        request.path("partitions").asInt());
        return replica.inspector()
                .orElseThrow(() -> new IllegalStateException(Inspector.OFF))
                .read(listing, page)
                .thenApply(PartitionsInspector::withValueAsItem)
                .exceptionally(PartitionsInspector::emptyIfMissing);
    }

    /** Each partition may have a value at the same path. */
    private static JsonNode withValueAsItem(ObjectNode page) {
        if (!page.has("value")) return page;
        page.withArray("items").addObject().set("value", page.remove("value"));
        page.withArray("places").addArray().add(0).add(0);
        return page;
    }

    private static JsonNode emptyIfMissing(Throwable failure) {
        if (failure.getCause() instanceof Listing.Missing) return JSON.objectNode();
        throw new CompletionException(failure.getCause());
    }
}
