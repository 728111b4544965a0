package io.ringfence.internal.node.calls;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.internal.node.calls.PartitionCalls.Answer;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.inspect.Inspector;
import io.ringfence.internal.replica.inspect.Listing;
import io.ringfence.internal.replica.inspect.Page;
import io.ringfence.internal.replica.inspect.PageMerge;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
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
        String group, int count, Optional<Integer> only, PartitionCalls calls, Duration within) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** In place of a position. A partition that rejoined later would break the order. */
    private static final String LEFT_OUT = "u";

    /** Even for a small page, so that the effects of its entries are likely to be known. */
    private static final int READ_MIN = 50;

    /**
     * A {@link Listing} and a {@link Page} as they travel. The response is the page's JSON, which
     * is empty if the partition has no such list.
     *
     * @param start null from a release without entities
     * @param from null for the first page
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Request(
            Listing.Kind kind,
            String name,
            String start,
            String search,
            int limit,
            int partitions,
            Long from)
            implements PartitionCalls.Call<ObjectNode> {
        Request(Listing of, String search, int limit, int partitions) {
            this(of.kind(), of.name(), of.start(), search, limit, partitions, null);
        }

        Request at(long position) {
            return new Request(kind, name, start, search, limit, partitions, position);
        }

        @Override
        public CompletionStage<ObjectNode> serve(RunningReplica<?, ?> replica) {
            Listing listing = new Listing(kind, name, Objects.toString(start, ""));
            OptionalLong position = from == null ? OptionalLong.empty() : OptionalLong.of(from);
            return LocalGroupHandle.of(replica.handle())
                    .inspector()
                    .orElseThrow(() -> new IllegalStateException(Inspector.OFF))
                    .read(listing, new Page(search, position, limit, partitions))
                    .thenApply(PartitionsInspector::withValueAsItem)
                    .exceptionally(PartitionsInspector::emptyIfMissing);
        }
    }

    /**
     * Fails with {@link Listing.Missing} if no partition has that list.
     *
     * @param page whose own {@code from} is ignored
     * @param from the {@code next} of the previous page
     * @throws IllegalArgumentException if {@code from} is invalid
     */
    public CompletionStage<ObjectNode> read(Listing listing, Page page, Optional<String> from) {
        List<String> positions = from.map(this::positions).orElse(Collections.nCopies(count, ""));
        var request = new Request(listing, page.search(), Math.max(READ_MIN, page.limit()), count);
        return PartitionRouter.all(count, p -> call(p, positions.get(p), request))
                .thenApply(
                        answers -> {
                            ObjectNode merged = merge(listing, answers, page.limit());
                            return from.isPresent() ? merged : withTotal(merged, listing, answers);
                        });
    }

    private List<String> positions(String from) {
        List<String> all = List.of(from.split("\\.", -1));
        String valid = "\\d{1,18}|" + PageMerge.END + "|" + LEFT_OUT;
        if (all.size() == count && all.stream().allMatch(each -> each.matches(valid))) return all;
        throw new IllegalArgumentException(
                "from must be the next of an earlier page of the group " + group);
    }

    CompletionStage<Answer<ObjectNode>> call(int p, String from, Request request) {
        if (from.equals(PageMerge.END) || only.orElse(p) != p) {
            return CompletableFuture.completedFuture(
                    new Answer<>(p, "", Optional.of(JSON.objectNode()), ""));
        }
        if (from.equals(LEFT_OUT)) {
            return CompletableFuture.completedFuture(
                    new Answer<>(p, "", Optional.empty(), "it did not answer for an earlier page"));
        }
        Request own = from.isEmpty() ? request : request.at(Long.parseLong(from));
        return calls.call(p, own, ObjectNode.class, within);
    }

    private ObjectNode merge(Listing listing, List<Answer<ObjectNode>> answers, int limit) {
        PageMerge merge = new PageMerge(pages(answers), listing.kind() == Listing.Kind.ENTRIES);
        ObjectNode page = JSON.objectNode();
        page.putArray("items").addAll(merge.take(limit));
        List<String> next = merge.positions();
        boolean last = next.stream().allMatch(PageMerge.END::equals);
        ArrayNode unanswered = page.putArray("unanswered");
        for (Answer<ObjectNode> each : answers) {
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

    private static List<JsonNode> pages(List<Answer<ObjectNode>> answers) {
        return answers.stream().<JsonNode>map(a -> a.result().orElseGet(JSON::objectNode)).toList();
    }

    /** Only the first page asks every partition. */
    private static ObjectNode withTotal(
            ObjectNode merged, Listing listing, List<Answer<ObjectNode>> answers) {
        List<JsonNode> pages = pages(answers);
        if (merged.path("unanswered").isEmpty() && pages.stream().allMatch(JsonNode::isEmpty)) {
            throw listing.missing();
        }
        if (pages.stream().noneMatch(page -> page.has("total"))) return merged;
        return merged.put("total", pages.stream().mapToLong(p -> p.path("total").asLong()).sum());
    }

    /** Each partition may have a value at the same path. */
    private static ObjectNode withValueAsItem(ObjectNode page) {
        if (!page.has("value")) return page;
        page.withArray("items").addObject().set("value", page.remove("value"));
        page.withArray("places").addArray().add(0).add(0);
        return page;
    }

    private static ObjectNode emptyIfMissing(Throwable failure) {
        if (failure.getCause() instanceof Listing.Missing) return JSON.objectNode();
        throw new CompletionException(failure.getCause());
    }
}
