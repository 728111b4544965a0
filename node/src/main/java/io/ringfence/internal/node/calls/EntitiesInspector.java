package io.ringfence.internal.node.calls;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.internal.node.calls.PartitionCalls.Answer;
import io.ringfence.internal.node.calls.PartitionsInspector.Request;
import io.ringfence.internal.replica.inspect.Listing;
import io.ringfence.internal.replica.inspect.Page;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Reads entities from the partitions that have them. A result fails with an {@link
 * IllegalStateException} if such a partition does not answer, so that no entity seems absent.
 * Thread-safe.
 */
public record EntitiesInspector(PartitionsInspector all) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** Merges a page of each partition in the order of the ids. */
    public CompletionStage<ObjectNode> keys(Listing listing, Page page) {
        Request request = new Request(listing, page.search(), page.limit(), all.count());
        return PartitionRouter.all(all.count(), p -> all.call(p, "", request))
                .thenApply(answers -> merge(answers, page.limit()));
    }

    /** Stops at the first id that some partition has not read. */
    private ObjectNode merge(List<Answer<ObjectNode>> answers, int limit) {
        NavigableMap<String, Optional<ObjectNode>> byId = new TreeMap<>();
        for (Answer<ObjectNode> answer : answers) {
            JsonNode own = required(answer);
            for (JsonNode item : own.path("items")) {
                byId.put(item.path("entity").asText(), Optional.of(from(answer, item)));
            }
            if (own.hasNonNull("next")) {
                byId.put(Listing.idOf(own.get("next").asText()), Optional.empty());
            }
        }
        ObjectNode page = JSON.objectNode();
        var items = page.putArray("items");
        while (items.size() < limit
                && !byId.isEmpty()
                && byId.firstEntry().getValue().isPresent()) {
            items.add(byId.pollFirstEntry().getValue().orElseThrow());
        }
        return page.put("next", byId.isEmpty() ? null : Listing.cursor(byId.firstKey()));
    }

    /** The parts of a value in the state of one entity. */
    public CompletionStage<ObjectNode> state(Listing listing, Page page) {
        return fromOwner(listing.entityOfPath(), listing, page);
    }

    /** One entity. The first page also has its messages, which may wait in any partition. */
    public CompletionStage<ObjectNode> entity(Listing listing, Page page) {
        CompletionStage<ObjectNode> own = fromOwner(listing.name(), listing, page);
        if (page.from().isPresent()) return own;
        Listing messages = new Listing(Listing.Kind.MESSAGES, listing.name());
        return own.thenCombine(
                all.read(messages, page.beside(), Optional.empty()),
                (entity, found) -> {
                    entity.put("moreMessages", found.hasNonNull("next"));
                    entity.set("messages", found.get("items"));
                    return entity.set("unanswered", found.get("unanswered"));
                });
    }

    private CompletionStage<ObjectNode> fromOwner(String id, Listing listing, Page page) {
        Request request = new Request(listing, page.search(), page.limit(), 0);
        if (page.from().isPresent()) request = request.at(page.from().getAsLong());
        return all.calls()
                .call(Partition.of(id, all.count()), request, ObjectNode.class, all.within())
                .thenApply(
                        answer -> {
                            JsonNode result = required(answer);
                            if (result.isEmpty()) throw listing.missing();
                            return from(answer, result).without("places");
                        });
    }

    private JsonNode required(Answer<ObjectNode> answer) {
        if (answer.result().isPresent()) return answer.result().get();
        String name = Partition.name(all.group(), answer.partition());
        throw new IllegalStateException(
                "the entities of %s cannot be read now: %s".formatted(name, answer.whyNot()));
    }

    private static ObjectNode from(Answer<ObjectNode> answer, JsonNode json) {
        return JSON.objectNode().put("partition", answer.partition()).setAll((ObjectNode) json);
    }
}
