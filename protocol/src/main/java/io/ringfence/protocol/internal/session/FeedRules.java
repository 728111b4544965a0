package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Detail;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a leader's entries do to the feed (ADR 0092). */
public record FeedRules<S>(DecidingState<S> ahead) {
    /**
     * The decision of one entity, as the streams get it.
     *
     * @param events how many of its events the entry has
     * @param eventBytes about what their records take on disk
     * @param decisionBytes the same for its record in a history; 0 if no history gets it
     */
    public record Source(String kind, int events, int eventBytes, int decisionBytes) {}

    private Feed feed() {
        return ahead.effects().feed();
    }

    private FeedDemand demand() {
        return ahead.machine().demand();
    }

    /**
     * The content with the subscriptions that the feed lacks, and with its records. The feed gets
     * the events that the decision publishes, in place of the outboxes in the heap.
     */
    Content.Decided fed(EntryId id, Content.Decided content, List<?> decoded) {
        FeedDemand demand = demand();
        if (!demand.isActive()) return content;
        List<String> outboxes = content.effects().outboxes();
        List<Subscription> subscribed = demand.lacking();
        if (outboxes.isEmpty() && subscribed.isEmpty() && feed().streams().isEmpty()) {
            return content;
        }
        Optional<Source> source = ahead.machine().sourceOf(content, decoded);
        subscribed = withShortened(subscribed, content.effects());
        List<String> published = List.of();
        if (!outboxes.isEmpty() && source.filter(s -> s.events() > 0).isPresent()) {
            Feed declared = feed().subscribed(id, subscribed);
            published = notSubscribed(declared, outboxes, source.get().kind());
            subscribed = withOutboxes(subscribed, declared, published);
        }
        Feed next = feed().subscribed(id, subscribed);
        List<FeedChange.Append> appended =
                source.isEmpty() ? List.of() : appended(next, source.get(), published);
        long origin = appended.isEmpty() ? 0 : ahead.machine().origin();
        Optional<List<String>> absent = appended.isEmpty() ? Optional.empty() : absent(decoded);
        return content.feeding(
                withoutShortening(content.effects().withoutOutboxes()),
                new FeedChange(subscribed, absent, origin, appended));
    }

    /** Empty if the feed already has the names that those events lack. */
    private Optional<List<String>> absent(List<?> decoded) {
        List<String> names = ahead.machine().absentNames(decoded);
        Map<String, EventId> known = feed().absent();
        boolean same =
                names.size() == known.size()
                        && (names.isEmpty() || known.keySet().containsAll(names));
        return same ? Optional.empty() : Optional.of(names);
    }

    /** An outbox that gets all events of the kind must not get one twice. */
    private static List<String> notSubscribed(Feed feed, List<String> outboxes, String kind) {
        String all = Streams.events(kind);
        return outboxes.stream()
                .distinct()
                .filter(
                        name ->
                                feed.consumer(name)
                                        .filter(c -> c.streams().contains(all))
                                        .isEmpty())
                .toList();
    }

    /** A subscription may remove empty outboxes, so all of the entry's are named, or none. */
    private static List<Subscription> withOutboxes(
            List<Subscription> subscribed, Feed feed, List<String> published) {
        List<Subscription> wanted = published.stream().map(Subscription::toPublished).toList();
        if (subscribed.isEmpty() && feed.lacking(wanted).isEmpty()) return subscribed;
        List<Subscription> all = new ArrayList<>(subscribed);
        all.addAll(wanted);
        return all;
    }

    private static List<FeedChange.Append> appended(
            Feed feed, Source source, List<String> published) {
        List<FeedChange.Append> all = new ArrayList<>(2);
        for (int i = 0; i < feed.streams().size(); i++) {
            FeedStream stream = feed.streams().get(i);
            if (Streams.isHistoryOf(stream.name(), source.kind())) {
                if (source.decisionBytes() > 0) all.add(append(stream, 1, source.decisionBytes()));
            } else if (source.events() > 0
                    && (Streams.isEventsOf(stream.name(), source.kind())
                            || Streams.isPublishedTo(stream.name(), published))) {
                all.add(append(stream, source.events(), source.eventBytes()));
            }
        }
        return all;
    }

    private static FeedChange.Append append(FeedStream stream, int records, int bytes) {
        return new FeedChange.Append(
                stream.number(), stream.records(), stream.bytes(), records, bytes);
    }

    /** The removal of a retention that this node declares only shortens it to the declared one. */
    private Optional<Subscription> shortened(EntryEffects effects) {
        return effects.acknowledged()
                .filter(a -> a.kind() == Kind.REMOVE)
                .flatMap(a -> declared(a.outbox()));
    }

    private List<Subscription> withShortened(List<Subscription> lacking, EntryEffects effects) {
        Optional<Subscription> shorter = shortened(effects);
        if (shorter.isEmpty()) return lacking;
        List<Subscription> all = new ArrayList<>(lacking);
        all.add(shorter.get());
        return all;
    }

    private EntryEffects withoutShortening(EntryEffects effects) {
        return shortened(effects)
                .map(kept -> effects.acknowledging(nothing(kept.consumer())))
                .orElse(effects);
    }

    private Optional<Subscription> declared(String consumer) {
        return demand().declared().stream().filter(s -> s.consumer().equals(consumer)).findFirst();
    }

    /** Why no further outbox may get events. */
    Optional<Rejection> outboxRejection(List<String> outboxes) {
        if (feed().consumers().size() + outboxes.size() <= EffectsLimits.OUTBOXES_MAX) {
            return Optional.empty();
        }
        long waiting = feed().consumers().keySet().stream().filter(this::hasBacklog).count();
        for (String name : outboxes) {
            if (!hasBacklog(name) && ++waiting > EffectsLimits.OUTBOXES_MAX) {
                return Optional.of(EffectsLimits.oneTooMany(name));
            }
        }
        return Optional.empty();
    }

    private boolean hasBacklog(String outbox) {
        return feed().consumer(outbox)
                .filter(each -> each.isPublishedOnly() && !feed().isDrained(each))
                .isPresent();
    }

    /** Why that request cannot change the feed. */
    public Optional<String> whyInvalid(Acknowledgement a) {
        if (!a.kind().needsFeed()) return Optional.empty();
        if (!ahead.refreshed().machine().demand().isActive()) {
            return Optional.of(
                    "this needs a group of entities, and data format 6: upgrade all nodes");
        }
        // The group that is restored from a frozen backup would lack the change.
        if ((a.kind() == Kind.ERASE || a.kind() == Kind.REWIND) && ahead.effects().isFrozen()) {
            return Optional.of(Freeze.REASON);
        }
        if (a.kind() == Kind.ERASE || a.kind() == Kind.TAKE) return Optional.empty();
        Optional<FeedConsumer> consumer = feed().consumer(a.outbox());
        if (a.kind() == Kind.REMOVE) {
            return new FeedRules<>(ahead.refreshed())
                    .declared(a.outbox())
                    .filter(declared -> declared.retentionMillis() == 0)
                    .map(
                            declared ->
                                    "the leader's node still has "
                                            + a.outbox()
                                            + ": remove it from the code of all nodes first");
        }
        if (consumer.filter(this::readsKeptEvents).isPresent()) return Optional.empty();
        return Optional.of(
                "no kept events can be read again by "
                        + a.outbox()
                        + ": that needs fromOldest or fromNow, and a kind with a retention");
    }

    private boolean readsKeptEvents(FeedConsumer consumer) {
        return consumer.retentionMillis() == 0
                && consumer.streams().stream()
                        .flatMap(stream -> Streams.kindOfEvents(stream).stream())
                        .anyMatch(kind -> feed().consumer(Streams.KEPT + kind).isPresent());
    }

    /**
     * The request as its entry records it. The channels of messages are no consumers, so no removal
     * changes them.
     */
    Acknowledgement logged(Acknowledgement a) {
        if (a.kind() == Kind.ERASE) return a;
        Optional<FeedConsumer> consumer = feed().consumer(a.outbox());
        boolean needsConsumer =
                a.kind() == Kind.TAKE
                        || (a.kind() == Kind.REMOVE && Envelope.holdsCommands(a.outbox()));
        if (needsConsumer && consumer.isEmpty()) return nothing("");
        if (a.kind() != Kind.TAKE) return a.with(Detail.NONE);
        return a.with(Detail.ofEvents(waiting(consumer.get(), a)));
    }

    /** The event that the request acknowledges, if it still waits in the heap or in the feed. */
    Optional<OutboxEvent> eventOf(Acknowledgement a) {
        OutboxQueue heap = ahead.effects().outbox(a.outbox());
        return heap.get(a.upTo()).or(() -> carried(a));
    }

    /** Whether a rewind has delivered the request's event again. */
    public boolean isRepeated(Acknowledgement a) {
        return eventOf(a).filter(OutboxEvent::isRepeated).isPresent();
    }

    private Optional<OutboxEvent> carried(Acknowledgement a) {
        if (a.kind() != Kind.UP_TO) return Optional.empty();
        return feed().consumer(a.outbox()).stream()
                .flatMap(consumer -> waiting(consumer, a).stream())
                .filter(event -> event.id().equals(a.upTo()))
                .findFirst();
    }

    private static List<OutboxEvent> waiting(FeedConsumer consumer, Acknowledgement a) {
        return a.detail().events().stream()
                .filter(event -> event.id().isAfter(consumer.position()))
                .map(consumer::delivered)
                .toList();
    }

    /** Whether the sender has not seen the last rewind of its consumer. */
    public boolean isStale(Acknowledgement a) {
        EntryId now = feed().consumer(a.outbox()).map(FeedConsumer::rewound).orElse(EntryId.ZERO);
        return a.detail().rewound().filter(known -> !known.equals(now)).isPresent();
    }

    /** An acknowledgement that changes nothing. */
    public static Acknowledgement nothing(String outbox) {
        return new Acknowledgement(outbox, EventId.ZERO);
    }
}
