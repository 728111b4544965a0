package io.ringfence.protocol.internal.effects;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/**
 * What a leader has to log for the {@link Feed}, including the subscriptions that its next entry
 * adds.
 *
 * @param isActive whether the group has a feed: it has entities, and the data format allows one
 * @param declared the subscriptions of the leader's node
 * @param lacking those of them that the feed lacks
 * @param known the {@link Feed#streamNames} that this demand was computed from
 * @param events the kinds whose events have a stream
 * @param histories the kinds whose decisions have a stream
 */
public record FeedDemand(
        boolean isActive,
        List<Subscription> declared,
        List<Subscription> lacking,
        List<String> known,
        Set<String> events,
        Set<String> histories) {
    public static final FeedDemand NONE =
            new FeedDemand(
                    false,
                    List.of(),
                    List.of(),
                    List.of(),
                    TreePSet.<String>empty(),
                    TreePSet.<String>empty());

    /** The demand of a group that has a feed. This instance if neither argument has changed it. */
    @SuppressWarnings("ReferenceEquality") // each decision calls it, and a change is a new list
    public FeedDemand of(List<Subscription> subscriptions, Feed feed) {
        List<String> names = feed.streamNames();
        if (isActive && subscriptions == declared && names == known) return this;
        List<String> all =
                Stream.concat(
                                names.stream(),
                                subscriptions.stream().flatMap(each -> each.streams().stream()))
                        .toList();
        return new FeedDemand(
                true,
                subscriptions,
                feed.lacking(subscriptions),
                names,
                kinds(all, Streams::kindOfEvents),
                kinds(all, Streams::kindOfHistory));
    }

    private static Set<String> kinds(
            List<String> streams, Function<String, Optional<String>> kindOf) {
        return TreePSet.from(
                streams.stream().flatMap(name -> kindOf.apply(name).stream()).toList());
    }

    /** Whether the events of that kind have to be logged, also if they are not published. */
    public boolean needsEvents(String kind) {
        return events.contains(kind) || histories.contains(kind);
    }
}
