package io.ringfence.internal.replica.inspect;

import static io.ringfence.internal.replica.inspect.ValueJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.internal.FailureText;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EventCount;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.Log;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads the entities of one replica for one inspection. It may wait for the disk, and throws {@link
 * io.ringfence.protocol.internal.effects.StateUnavailable} if a read fails.
 */
record EntityListings(
        EntryJson json, PublishedState.AppliedState applied, PendingEffects pending, Log log) {
    /** The entities whose ids start with the listing's name. It reads one more than it examines. */
    ObjectNode keys(Listing listing, Page page) {
        Iterator<Map.Entry<String, byte[]>> from =
                map().from(Collections.max(List.of(listing.name(), listing.start())));
        Iterator<Map.Entry<String, byte[]>> rest =
                StreamSupport.stream(
                                Spliterators.spliteratorUnknownSize(from, Spliterator.ORDERED),
                                false)
                        .takeWhile(each -> each.getKey().startsWith(listing.name()))
                        .iterator();
        ObjectNode result = page.of(rest, each -> item(each.getKey(), each.getValue()), n -> n);
        return rest.hasNext() ? result.put("next", Listing.cursor(rest.next().getKey())) : result;
    }

    /** Null for what a deletion has left. */
    private Page.Item item(String id, byte[] stored) {
        if (EventCount.isAllOf(stored)) return null;
        return new Page.Item(named(id).set("value", state(id, stored)), List.of(), 0);
    }

    private static ObjectNode named(String id) {
        String key = EntityIds.key(id);
        return JSON.objectNode()
                .put("entity", id)
                .put("key", key)
                .put("path", Listing.path("/" + EntityIds.kind(id), key));
    }

    private JsonNode state(String id, byte[] stored) {
        return new ValueJson()
                .decoded(Payload.wrap(StoredEntity.of(stored).state()), bytes -> decode(id, bytes));
    }

    /** The state of the entity that a path leads into, or why it cannot be read. */
    Object stateAt(Listing listing) {
        String id = listing.entityOfPath();
        byte[] stored = existing(id);
        if (stored == null) throw listing.missing();
        try {
            return decode(id, StoredEntity.of(stored).state());
        } catch (RuntimeException e) {
            return Map.of("undecodable", FailureText.withClass(e));
        }
    }

    /** Null if the entity does not exist. */
    private byte[] existing(String id) {
        byte[] stored = map().get(id);
        return stored == null || EventCount.isAllOf(stored) ? null : stored;
    }

    private Object decode(String id, byte[] state) {
        return entities().machine().kinds().ofId(id).state(id, state);
    }

    /** The entity's state and timers. The items are its entries, the newest first. */
    ObjectNode entity(String id, Page page) {
        byte[] stored = existing(id);
        ObjectNode result =
                named(id).put("exists", stored != null).put("at", applied.at().toString());
        result.put("digest", stored == null ? null : StoredEntity.of(stored).digest());
        result.put("sequence", StoredEntity.of(stored).sequence());
        result.put("entriesSince", EntryJson.time(sinceMillis()));
        result.set("state", state(id, stored));
        ObjectNode timers = page.beside().of(timersOf(id, StoredEntity.of(stored)), json::of);
        result.put("moreTimers", timers.hasNonNull("next")).set("timers", timers.get("items"));
        return result.setAll(entries(id, page));
    }

    private Stream<ScheduledTimer> timersOf(String id, StoredEntity stored) {
        Stream<ScheduledTimer> onDisk =
                stored.timers().entrySet().stream()
                        .filter(each -> each.getValue() != StoredEntity.IN_HEAP)
                        .map(
                                each ->
                                        new ScheduledTimer(
                                                EntityIds.timer(id, each.getKey()),
                                                each.getValue()))
                        .sorted()
                        .map(timer -> map().timersFrom(timer).findFirst().orElse(timer));
        return inOrder(
                onDisk,
                pending.timers().stream()
                        .filter(timer -> EntityIds.ownerOf(timer.key()).equals(id)));
    }

    /** All timers, in the order in which they fire. */
    ObjectNode timers(Page page) {
        SegmentLayout.Timers stored = map().timers().all();
        Stream<ScheduledTimer> onDisk =
                map().timersFrom(new ScheduledTimer("", stored.fromMillis()));
        return page.of(inOrder(onDisk, pending.timers().stream()), json::of)
                .put("total", stored.count() + pending.timers().size());
    }

    /** Merges two sorted streams lazily. */
    private static Stream<ScheduledTimer> inOrder(
            Stream<ScheduledTimer> one, Stream<ScheduledTimer> other) {
        NavigableMap<ScheduledTimer, Iterator<ScheduledTimer>> heads = new TreeMap<>();
        Consumer<Iterator<ScheduledTimer>> advance =
                rest -> {
                    if (rest.hasNext()) heads.put(rest.next(), rest);
                };
        advance.accept(one.iterator());
        advance.accept(other.iterator());
        return Stream.generate(heads::pollFirstEntry)
                .takeWhile(Objects::nonNull)
                .map(
                        first -> {
                            advance.accept(first.getValue());
                            return first.getKey();
                        });
    }

    /** The time from which the log has all entries. */
    private long sinceMillis() {
        return log.size() == 0 ? log.stampMillis() : log.stampAt(log.base().index().next());
    }

    private ObjectNode entries(String id, Page page) {
        long newest = applied.at().index().min(log.lastId().index()).value();
        Iterator<Index> rest =
                LongStream.iterate(
                                Math.min(newest, page.from().orElse(newest)),
                                i -> i > log.base().index().value(),
                                i -> i - 1)
                        .mapToObj(Index::of)
                        .filter(at -> isOf(id, at))
                        .iterator();
        ObjectNode result =
                page.of(
                        rest,
                        at -> json.of(log.range(at, at).get(0), log.format(at), pending.feed()),
                        n -> n);
        return rest.hasNext() ? result.put("next", rest.next().value()) : result;
    }

    private boolean isOf(String id, Index at) {
        return at.value() > log.base().index().value()
                && at.value() <= log.lastId().index().value()
                && entities().isOf(id, log.range(at, at).get(0));
    }

    /**
     * The held, parked and waiting messages to the entity, and the waiting ones that its entries
     * have sent.
     */
    ObjectNode messages(String id, Page page) {
        Stream<Supplier<Page.Item>> found =
                pending.outboxes().keySet().stream()
                        .filter(Envelope::holdsCommands)
                        .map(outbox -> messages(id, outbox))
                        .reduce(Stream.empty(), Stream::concat);
        return page.beside().of(found, Supplier::get);
    }

    private Stream<Supplier<Page.Item>> messages(String id, String outbox) {
        OutboxQueue queue = pending.outbox(outbox);
        return Stream.concat(
                queue.deadLetters().stream()
                        .filter(each -> concerns(id, outbox, each.event()))
                        .map(each -> () -> in(outbox, json.of(outbox, each))),
                queue.events().stream()
                        .filter(each -> concerns(id, outbox, each))
                        .map(each -> () -> in(outbox, json.of(outbox, each))));
    }

    private boolean concerns(String id, String outbox, OutboxEvent message) {
        return isOf(id, message.id().entry().index())
                || entities().idOf(outbox, message.event()).filter(id::equals).isPresent();
    }

    private static Page.Item in(String outbox, Page.Item message) {
        message.json().put("outbox", outbox);
        return message;
    }

    private EntityMap map() {
        return (EntityMap) applied.state();
    }

    private EntityJson entities() {
        return json.entities().orElseThrow();
    }
}
