package io.ringfence.protocol.internal.effects;

import io.ringfence.protocol.Payload;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Function;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The held or the parked messages of a partition by their first ids, so that a later message finds
 * the one that it has to follow (ADR 0069). No snapshot contains it.
 *
 * @param keys the receiver's key of each message, as far as it is known
 * @param unread the parked messages whose keys only the state machine can tell
 * @param ofAllSenders by key, the messages that hold up every later message to that key
 */
record MessageIndex(
        TreePMap<EventId, String> keys,
        TreePMap<EventId, OutboxEvent> unread,
        TreePMap<String, TreePSet<EventId>> byKey,
        TreePMap<String, TreePSet<EventId>> ofAllSenders,
        TreePMap<Long, TreePSet<EventId>> byPair) {
    static final MessageIndex EMPTY =
            new MessageIndex(
                    TreePMap.empty(),
                    TreePMap.empty(),
                    TreePMap.empty(),
                    TreePMap.empty(),
                    TreePMap.empty());

    MessageIndex plus(OutboxEvent message) {
        EventId id = message.firstId();
        Optional<String> key = Envelope.heldFor(message.metadata());
        return new MessageIndex(
                        keys,
                        unread.plus(id, message),
                        byKey,
                        ofAllSenders,
                        message.pair() == Sent.NO_PAIR ? byPair : plus(byPair, message.pair(), id))
                .with(message, key);
    }

    /** Files an unread message under its key, if it has one. */
    private MessageIndex with(OutboxEvent message, Optional<String> key) {
        if (key.isEmpty()) return this;
        EventId id = message.firstId();
        return new MessageIndex(
                keys.plus(id, key.get()),
                unread.minus(id),
                plus(byKey, key.get(), id),
                message.holdsAllSenders() ? plus(ofAllSenders, key.get(), id) : ofAllSenders,
                byPair);
    }

    MessageIndex read(Function<Payload, Optional<String>> keyOf) {
        MessageIndex next = this;
        for (OutboxEvent each : unread.values()) next = next.with(each, keyOf.apply(each.event()));
        return new MessageIndex(next.keys, TreePMap.empty(), next.byKey, next.ofAllSenders, byPair);
    }

    MessageIndex minus(OutboxEvent message) {
        EventId id = message.firstId();
        String key = keys.get(id);
        return new MessageIndex(
                keys.minus(id),
                unread.minus(id),
                key == null ? byKey : minus(byKey, key, id),
                key == null ? ofAllSenders : minus(ofAllSenders, key, id),
                minus(byPair, message.pair(), id));
    }

    Optional<String> keyOf(OutboxEvent message) {
        return Optional.ofNullable(keys.get(message.firstId()));
    }

    NavigableSet<EventId> of(String key) {
        return byKey.getOrDefault(key, TreePSet.empty());
    }

    /** A message without a pair may be from any sender, so it follows all messages to its key. */
    Optional<EventId> first(Optional<String> key, long pair) {
        if (pair == Sent.NO_PAIR) return key.map(byKey::get).map(TreePSet::first);
        Optional<EventId> own = Optional.ofNullable(byPair.get(pair)).map(TreePSet::first);
        return key.map(ofAllSenders::get)
                .map(TreePSet::first)
                .filter(any -> own.isEmpty() || own.get().isAfter(any))
                .or(() -> own);
    }

    private static <K> TreePMap<K, TreePSet<EventId>> plus(
            TreePMap<K, TreePSet<EventId>> index, K name, EventId id) {
        return index.plus(name, index.getOrDefault(name, TreePSet.empty()).plus(id));
    }

    private static <K> TreePMap<K, TreePSet<EventId>> minus(
            TreePMap<K, TreePSet<EventId>> index, K name, EventId id) {
        TreePSet<EventId> left = index.getOrDefault(name, TreePSet.empty()).minus(id);
        return left.isEmpty() ? index.minus(name) : index.plus(name, left);
    }
}
