package io.ringfence.internal.inspect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.LeaderDecisions;
import io.ringfence.internal.context.PublishedState;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.effects.DeadLetter;
import io.ringfence.protocol.effects.OutboxEvent;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.effects.ScheduledTimer;
import io.ringfence.protocol.log.Log;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads what the replica on this node has applied. It reads immutable values on the caller's
 * thread, so the replica never waits for it. Thread-safe.
 *
 * <p>Each method throws {@link IllegalStateException} while the replica recovers.
 */
public final class Inspector {
    private final GroupContext shared;
    private final EntryJson json;

    public Inspector(GroupContext shared, StateMachine<?, ?, ?> machine) {
        this.shared = shared;
        this.json = new EntryJson(machine);
    }

    /** The applied entries that the log still holds, the newest first. {@code from} is an index. */
    public ObjectNode entries(Page page) {
        PublishedState.View view = shared.published().replica().orElseThrow(Inspector::recovering);
        Log log = view.state().log();
        long oldest = log.base().index().next().value();
        long newest = view.applied().index().min(log.lastId().index()).value();
        long first = Math.min(newest, page.from().orElse(newest));
        Iterator<Index> indexes =
                LongStream.iterate(first, i -> i >= oldest, i -> i - 1)
                        .mapToObj(Index::of)
                        .iterator();
        return page.of(
                        indexes,
                        at -> json.of(log.range(at, at).get(0), log.format(at)),
                        scanned -> first - scanned)
                .put("total", Math.max(0, newest - oldest + 1));
    }

    /**
     * The parts of one value in the state.
     *
     * @param path a JSON pointer (RFC 6901) of field names, keys and positions; empty for the whole
     *     state
     * @throws IllegalArgumentException if the state has nothing at that path
     */
    public ObjectNode state(String path, Page page) {
        LeaderDecisions.AppliedState applied =
                shared.decisions().state().orElseThrow(Inspector::recovering);
        Object value = at(applied.state(), path);
        Optional<Children> children = Children.of(value);
        ObjectNode result =
                page.of(
                        children.map(Children::all).orElse(Stream.empty()),
                        child -> item(path, child));
        if (children.isEmpty()) result.set("value", new ValueJson().of(value));
        children.filter(all -> all.size() >= 0).ifPresent(all -> result.put("total", all.size()));
        return result.put("path", path).put("at", applied.at().toString());
    }

    private static Page.Item item(String parent, Children.Child child) {
        ValueJson values = new ValueJson();
        String key = values.key(child.key());
        ObjectNode item = ValueJson.JSON.objectNode().put("key", key);
        if (Children.of(child.value()).isPresent()) {
            item.put("path", parent + "/" + key.replace("~", "~0").replace("/", "~1"));
        }
        item.set("value", values.of(child.value()));
        return new Page.Item(item, List.of());
    }

    private static Object at(Object state, String path) {
        if (!path.isEmpty() && !path.startsWith("/")) {
            throw new IllegalArgumentException("a path starts with a slash, such as /jobs/17");
        }
        Object value = state;
        String[] steps = path.split("/", -1);
        for (int i = 1; i < steps.length; i++) {
            String key = steps[i].replace("~1", "/").replace("~0", "~");
            value =
                    Children.of(value)
                            .flatMap(
                                    children ->
                                            children.all()
                                                    .filter(
                                                            child ->
                                                                    new ValueJson()
                                                                            .key(child.key())
                                                                            .equals(key))
                                                    .findFirst())
                            .orElseThrow(
                                    () ->
                                            new IllegalArgumentException(
                                                    "the state has nothing at " + path))
                            .value();
        }
        return value;
    }

    /** In the order in which they fire. */
    public ObjectNode timers(Page page) {
        Collection<ScheduledTimer> timers = pending().timers();
        return page.of(timers.stream(), EntryJson::of).put("total", timers.size());
    }

    /** The events that wait in an outbox, the oldest first. */
    public ObjectNode outbox(String name, Page page) {
        Collection<OutboxEvent> events = pending().outbox(name).events();
        return page.of(events.stream(), event -> json.of(name, event)).put("total", events.size());
    }

    public ObjectNode deadLetters(String name, Page page) {
        Collection<DeadLetter> letters = pending().outbox(name).deadLetters();
        return page.of(letters.stream(), letter -> json.of(name, letter))
                .put("total", letters.size());
    }

    /** Whether the outbox has events, dead letters or a handler here. */
    public boolean hasOutbox(String name) {
        return shared.decisions().effects().status().outboxes().stream()
                .anyMatch(each -> each.name().equals(name));
    }

    private PendingEffects pending() {
        if (shared.decisions().state().isEmpty()) throw recovering();
        return shared.decisions().effects().pending();
    }

    private static IllegalStateException recovering() {
        return new IllegalStateException(
                "the replica on this node has not recovered its state yet");
    }
}
