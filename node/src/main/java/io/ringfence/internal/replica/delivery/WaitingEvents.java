package io.ringfence.internal.replica.delivery;

import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Detail;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.format.Feature;
import java.util.List;
import java.util.Optional;

/**
 * The events that wait in one outbox, in the heap or in the feed, as one delivery sees them until
 * the next rewind. One thread reads them, and any thread may test for them.
 */
final class WaitingEvents {
    /** Bounds the heap that one read from the feed takes. */
    static final long READ_BYTES_MAX = 1 << 20;

    private final GroupContext shared;
    private final GroupEffects effects;
    private final String outbox;
    private final Optional<Subscription> subscription;
    private final Optional<EntryId> rewound;

    /** No read returns a state from before this entry. */
    private Index least;

    /**
     * @param token of the epoch. An earlier state may lack a rewind
     */
    WaitingEvents(
            GroupContext shared, String outbox, Optional<Subscription> subscription, EntryId token)
            throws InterruptedException {
        this.shared = shared;
        this.effects = shared.effects();
        this.outbox = outbox;
        this.subscription = subscription;
        this.least = token.index();
        this.rewound = read().rewound();
    }

    /** Waits until the replica has applied what this delivery has seen committed. */
    Backlog read() throws InterruptedException {
        if (!(shared.storage() instanceof EntityStorage)) {
            return new Backlog(outbox, effects.pending(), Index.ZERO, Optional.empty());
        }
        FeedReader reader = FeedReader.await(shared, least);
        least = reader.at().index();
        return new Backlog(outbox, reader.effects(), least, Optional.of(reader));
    }

    /** Returns whether the request is done. Later reads then include its entry. */
    boolean isDone(Outcome<Payload> outcome) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return false;
        least = least.max(done.at().index());
        return true;
    }

    /** False once the outbox was rewound, has become a consumer, or can become one. */
    boolean isCurrent() {
        return Backlog.rewound(effects.pending(), outbox).equals(rewound) && !maySubscribe();
    }

    boolean isCurrent(Backlog backlog) {
        return backlog.rewound().equals(rewound) && !maySubscribe();
    }

    /** Whether the next entry would add the subscription of this outbox to the feed. */
    boolean maySubscribe() {
        return lacksSubscription() && hasFeed();
    }

    boolean awaitsUpgrade() {
        return lacksSubscription() && !hasFeed();
    }

    private boolean lacksSubscription() {
        return subscription.isPresent() && effects.pending().feed().lacks(subscription.get());
    }

    private boolean hasFeed() {
        return shared.published()
                .replica()
                .filter(view -> Feature.FEED.isActive(view.state().log().format()))
                .isPresent();
    }

    /** Whether a later event waits. One in the feed may have been erased. */
    boolean hasAfter(EventId id) {
        PendingEffects now = effects.pending();
        return now.outbox(outbox).newest().filter(last -> last.id().isAfter(id)).isPresent()
                || Backlog.feedHasAfter(now, outbox, id);
    }

    /** Whether an event that this delivery has read still waits for it. */
    boolean contains(EventId event) {
        PendingEffects now = effects.pending();
        return Backlog.rewound(now, outbox).equals(rewound)
                && (now.outbox(outbox).contains(event)
                        || now.feed()
                                .consumer(outbox)
                                .filter(c -> event.isAfter(c.position()))
                                .isPresent());
    }

    /** The same request, which is void after a rewind. */
    Acknowledgement untilRewind(Acknowledgement request, List<OutboxEvent> events) {
        // Nodes of earlier releases do not know the detail.
        if (effects.pending().feed().consumer(outbox).isEmpty()) return request;
        return request.with(
                new Detail(rewound.or(() -> Optional.of(EntryId.ZERO)), events, List.of()));
    }

    /**
     * The request for a handler's command. Of its event, the leader needs only the entity and the
     * metadata.
     */
    Acknowledgement withCommandFor(Acknowledgement request, OutboxEvent event) {
        if (!(shared.storage() instanceof EntityStorage)) return request;
        String id = EntityEvent.CODEC.decode(event.event().toByteArray()).id();
        EntityEvent owner = new EntityEvent(id, new byte[0], EntityEvent.Write.NONE, new byte[0]);
        Payload bytes = Payload.wrap(EntityEvent.CODEC.encode(owner));
        return untilRewind(
                request,
                List.of(
                        new OutboxEvent(
                                event.id(),
                                event.stampMillis(),
                                bytes,
                                event.origin(),
                                event.metadata())));
    }
}
