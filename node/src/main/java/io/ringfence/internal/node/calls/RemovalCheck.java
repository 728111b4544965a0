package io.ringfence.internal.node.calls;

import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.node.calls.ErasureCheck.Kept;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks a partition which events and messages of a kind it has. The response is a sentence for each
 * place, with its remedy.
 *
 * @param end the index of an entry that the replica has applied. No later entry stores anything of
 *     a closed kind
 */
record RemovalCheck(String kind, int partition, long end) implements PartitionCalls.Call<String[]> {
    private static final String KEPT =
            "events of %1$s are kept. Wait until they have expired, or deploy a release without its"
                    + " retention(), and run ringfence outbox shorten %1$s";

    private static final String UNDELIVERED =
            "%1$s has undelivered events %2$s. See ringfence outbox list. If no node has %1$s any"
                    + " more, run ringfence outbox remove %1$s";

    @Override
    public CompletionStage<String[]> serve(RunningReplica<?, ?> replica) {
        return CompletableFuture.completedFuture(
                in(replica.shared().effects().pending(), replica.shared().group())
                        .toArray(String[]::new));
    }

    List<String> in(PendingEffects effects, String group) {
        List<String> found = new ArrayList<>();
        effects.feed()
                .consumers()
                .forEach((name, each) -> search(effects.feed(), name, each, found));
        effects.outboxes().forEach((name, each) -> search(group, name, each, found));
        return found;
    }

    /** It reads no record, so whatever was published up to the end may be of the kind. */
    private void search(Feed feed, String name, FeedConsumer consumer, List<String> found) {
        EventId position = consumer.position();
        boolean passed =
                Math.max(position.entry().index().value() - 1, consumer.idleUpTo().value()) >= end;
        for (FeedStream stream : feed.streamsOf(consumer)) {
            if (!stream.hasAfter(position)) continue;
            if (Streams.isEventsOf(stream.name(), kind)
                    || Streams.isHistoryOf(stream.name(), kind)) {
                found.add(
                        name.startsWith(Streams.KEPT)
                                ? KEPT.formatted(kind)
                                : UNDELIVERED.formatted(name, "of " + kind));
            } else if (Streams.isPublished(stream.name()) && !passed) {
                found.add(UNDELIVERED.formatted(name, "that may be of " + kind));
            }
        }
    }

    private void search(String group, String name, OutboxQueue outbox, List<String> found) {
        boolean messages = Envelope.holdsCommands(name);
        List<String> waiting = ids(outbox.events(), messages);
        List<String> dead =
                ids(outbox.deadLetters().stream().map(DeadLetter::event).toList(), messages);
        if (!waiting.isEmpty()) {
            found.add(Erasure.describe(new Kept(partition, name, "", false), group, waiting));
        }
        if (!dead.isEmpty()) {
            found.add(Erasure.describe(new Kept(partition, name, "", true), group, dead));
        }
    }

    private List<String> ids(Iterable<OutboxEvent> all, boolean messages) {
        List<String> ids = new ArrayList<>();
        for (OutboxEvent each : all) {
            if (isOfKind(each.event().toByteArray(), messages)) {
                ids.add(each.id().toString());
            }
        }
        return ids;
    }

    /** A message that does not name its receiver is JSON, whose only field is the kind. */
    private boolean isOfKind(byte[] bytes, boolean message) {
        if (!message) return EntityIds.kind(EntityEvent.CODEC.decode(bytes).id()).equals(kind);
        return Addressed.of(bytes)
                .map(addressed -> EntityIds.kind(addressed.id()).equals(kind))
                .orElseGet(() -> Frames.text(bytes).startsWith("{\"" + kind + "\""));
    }
}
