package io.ringfence.internal.replica.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.DaemonThreads;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.log.Log;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads what the replica on this node has applied. It reads immutable values on a thread of its
 * own, so the replica never waits for it. Thread-safe.
 */
public final class Inspector {
    public static final String OFF =
            "the inspector is off, because it shows users' data: set ringfence.inspector = on";

    private static final int WAITING_MAX = 8;

    /** How long a replica may take to write the entries that it has applied. */
    private static final Duration WRITTEN = Duration.ofSeconds(1);

    /** The partitions of a group share the permits of one inspection. */
    private static final int PERMITS = 64;

    private static final Semaphore ROOM = new Semaphore((1 + WAITING_MAX) * PERMITS);

    /**
     * One thread for the whole process, so that inspections take one core and a few pages at most.
     */
    private static final Executor THREAD =
            new ThreadPoolExecutor(
                    0,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DaemonThreads("ringfence-inspector"));

    private final GroupContext shared;
    private final EntryJson json;

    public Inspector(GroupContext shared, StateMachine<?, ?, ?> machine) {
        this.shared = shared;
        this.json = new EntryJson(machine);
    }

    /**
     * Fails with {@link Listing.Missing}, with {@link
     * io.ringfence.protocol.internal.effects.StateUnavailable}, or with {@link
     * IllegalStateException} while the replica recovers.
     *
     * @throws RejectedExecutionException if too many inspections are waiting
     */
    public CompletionStage<ObjectNode> read(Listing listing, Page page) {
        int permits = PERMITS / Math.max(1, page.partitions());
        if (!ROOM.tryAcquire(permits)) {
            throw new RejectedExecutionException("too many inspections are waiting");
        }
        return CompletableFuture.supplyAsync(() -> list(listing, page), THREAD)
                .whenComplete((json, failure) -> ROOM.release(permits));
    }

    private ObjectNode list(Listing listing, Page page) {
        return switch (listing.kind()) {
            case ENTRIES -> entries(page);
            case STATE -> state(listing, page);
            case TIMERS -> timers(page);
            case OUTBOX -> outbox(known(listing), page);
            case DEAD_LETTERS -> deadLetters(known(listing), page);
            case ENTITIES -> entities().keys(listing, page);
            case ENTITY -> entities().entity(listing.name(), page);
            case MESSAGES -> entities().messages(listing.name(), page);
        };
    }

    /** Whether the group may have kinds of entity that this node's release lacks. */
    public boolean isRolledBack() {
        return shared.types().isRolledBack();
    }

    public boolean hasEntities() {
        return json.entities().isPresent();
    }

    private EntityListings entities() {
        return entities(shared.published().state().orElseThrow(Inspector::recovering));
    }

    private EntityListings entities(PublishedState.AppliedState applied) {
        Log log = shared.published().replica().orElseThrow(Inspector::recovering).state().log();
        return new EntityListings(json, applied, pending(), log);
    }

    /** The applied entries that the log still holds, the newest first. {@code from} is an index. */
    private ObjectNode entries(Page page) {
        PublishedState.View view = shared.published().replica().orElseThrow(Inspector::recovering);
        Log log = view.state().log();
        long oldest = log.base().index().next().value();
        long newest = view.applied().index().min(log.lastId().index()).value();
        long first = Math.min(newest, page.from().orElse(newest));
        Feed feed = shared.effects().pending().feed();
        Iterator<Index> indexes =
                LongStream.iterate(first, i -> i >= oldest, i -> i - 1)
                        .mapToObj(Index::of)
                        .iterator();
        return page.of(
                        indexes,
                        at -> json.of(log.range(at, at).get(0), log.format(at), feed),
                        scanned -> first - scanned)
                .put("total", Math.max(0, newest - oldest + 1));
    }

    /**
     * The parts of one value in the state. Its path is a JSON pointer (RFC 6901) of field names,
     * keys and positions; empty for the whole state.
     */
    private ObjectNode state(Listing listing, Page page) {
        String path = listing.name();
        PublishedState.AppliedState applied =
                shared.published().state().orElseThrow(Inspector::recovering);
        Object value =
                hasEntities()
                        ? at(entities(applied).stateAt(listing), listing, 2)
                        : at(applied.state(), listing, 0);
        Optional<Children> children = Children.of(value);
        ObjectNode result =
                page.of(
                        children.map(Children::all).orElse(Stream.empty()),
                        child -> item(path, child));
        if (children.isEmpty()) result.set("value", ValueJson.alone(value));
        children.filter(all -> all.size() >= 0).ifPresent(all -> result.put("total", all.size()));
        return result.put("path", path).put("at", applied.at().toString());
    }

    private static Page.Item item(String parent, Children.Child child) {
        ValueJson values = new ValueJson();
        String key = values.key(child.key());
        ObjectNode item = ValueJson.JSON.objectNode().put("key", key);
        if (Children.of(child.value()).isPresent() || ValueJson.isLongText(child.value())) {
            item.put("path", Listing.path(parent, key));
        }
        item.set("value", values.of(child.value()));
        return new Page.Item(item, List.of(), 0);
    }

    private static Object at(Object state, Listing listing, int stepsTaken) {
        Object value = state;
        List<String> steps = listing.steps();
        for (String key : steps.subList(stepsTaken, steps.size())) {
            value =
                    Children.of(value)
                            .flatMap(
                                    children ->
                                            children.all()
                                                    .filter(
                                                            child ->
                                                                    ValueJson.isKey(
                                                                            key, child.key()))
                                                    .findFirst())
                            .orElseThrow(listing::missing)
                            .value();
        }
        return value;
    }

    /** In the order in which they fire. */
    private ObjectNode timers(Page page) {
        if (hasEntities()) return entities().timers(page);
        Collection<ScheduledTimer> timers = pending().timers();
        return page.of(timers.stream(), json::of).put("total", timers.size());
    }

    /** The events that wait in an outbox, the oldest first. */
    private ObjectNode outbox(String name, Page page) {
        if (pending().feed().consumer(name).isPresent()) {
            FeedReader reader = feedReader();
            FeedConsumer consumer = reader.feed().consumer(name).orElseThrow(Inspector::recovering);
            long total =
                    reader.effects().outbox(name).size() + shared.effects().backlog(name).records();
            return new FeedListing(json, reader, name, consumer).page(page).put("total", total);
        }
        Collection<OutboxEvent> events = pending().outbox(name).events();
        return page.of(events.stream(), event -> json.of(name, event)).put("total", events.size());
    }

    private FeedReader feedReader() {
        try {
            return FeedReader.await(shared, Index.ZERO, WRITTEN).orElseThrow(Inspector::recovering);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the inspection was interrupted", e);
        }
    }

    private ObjectNode deadLetters(String name, Page page) {
        Collection<DeadLetter> letters = pending().outbox(name).deadLetters();
        return page.of(letters.stream(), letter -> json.of(name, letter))
                .put("total", letters.size());
    }

    /** The name of an outbox that has events, dead letters or a handler here. */
    private String known(Listing listing) {
        if (shared.published().state().isEmpty()) throw recovering();
        return shared.effects().status().outboxes().stream()
                .filter(each -> each.table().isEmpty())
                .map(OutboxStatus::name)
                .filter(listing.name()::equals)
                .findFirst()
                .orElseThrow(listing::missing);
    }

    private PendingEffects pending() {
        if (shared.published().state().isEmpty()) throw recovering();
        return shared.effects().pending();
    }

    private static IllegalStateException recovering() {
        return new IllegalStateException(
                "the replica on this node has not recovered its state yet");
    }
}
