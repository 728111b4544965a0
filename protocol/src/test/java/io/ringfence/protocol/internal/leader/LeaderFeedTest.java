package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Detail;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.session.Decider;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.session.FeedRules;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.Program;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of the feed at their edges. The simulator has the usual cases. */
class LeaderFeedTest {
    private static final String KEPT = Streams.KEPT + "cart";
    private static final Subscription ALL = Subscription.toEvents("all", List.of("cart"), false);

    /** What the leader's node declares. */
    private List<Subscription> declared = List.of();

    /** The retired names that the next events lack. */
    private List<String> absent = List.of();

    private EffectsFixture group = group(Feature.HIGHEST_FORMAT);

    /** All events are those of one kind. */
    private final class Carts implements Decider<String> {
        private final FeedDemand demand;

        Carts(FeedDemand demand) {
            this.demand = demand;
        }

        @Override
        public EncodedDecision<String> decide(String state, Entry command, int version) {
            return EffectsFixture.state().machine().decide(state, command, version);
        }

        @Override
        public EncodedDecision<String> onTimer(
                String state, String key, EntryId id, long stampMillis, int version) {
            return EffectsFixture.state().machine().onTimer(state, key, id, stampMillis, version);
        }

        @Override
        public Growth growth(String before, String after) {
            return Growth.NONE;
        }

        @Override
        public FeedDemand demand() {
            return demand;
        }

        @Override
        public Decider<String> feeding(Feed feed) {
            return new Carts(demand.of(declared, feed));
        }

        @Override
        public List<String> absentNames(List<?> decoded) {
            return absent;
        }

        @Override
        public Optional<FeedRules.Source> sourceOf(Content.Decided content, List<?> decoded) {
            return Optional.of(new FeedRules.Source("cart", content.events().size(), 100, 0));
        }
    }

    private EffectsFixture group(int format) {
        Carts carts = new Carts(FeedDemand.NONE);
        return new EffectsFixture(
                new Program(false, 1, format),
                new DecidingState<>(carts, "", Sessions.NONE, format, PendingEffects.NONE, 0));
    }

    private Feed feed() {
        return group.pending().feed();
    }

    private FeedConsumer consumer(String name) {
        return feed().consumer(name).orElseThrow();
    }

    private OutboxEvent written(String command, int bytes) {
        EventId id = new EventId(group.submit(command).commit().last().id(), 0);
        return new OutboxEvent(id, 0, Payload.wrap(new byte[bytes]), 1, Metadata.NONE);
    }

    private EffectsFixture send(Kind kind, String name, EventId upTo) {
        return group.commit().send(Acknowledgement.of(kind, name, upTo));
    }

    private EffectsFixture take(OutboxEvent... events) {
        Acknowledgement take = Acknowledgement.of(Kind.TAKE, "all", events[events.length - 1].id());
        return group.send(take.with(Detail.of(consumer("all"), List.of(events))));
    }

    private static void assertInvalid(EffectsFixture after, String why) {
        assertThat(after.rejections())
                .singleElement()
                .isInstanceOf(Rejection.BadRequest.class)
                .asString()
                .contains(why);
    }

    @Test
    void theFeedKnowsTheLastRecordThatMayContainARetiredName() {
        declared = List.of(ALL);
        EventId first = written("publish all", 0).id();
        absent = List.of("a", "b");
        written("publish all", 0);
        absent = List.of("a");
        EventId withB = written("publish all", 0).id();
        assertThat(feed().absent()).isEqualTo(Map.of("a", first));

        absent = List.of("a", "b");
        written("publish all", 0);
        send(Kind.UP_TO, "all", withB);
        assertThat(feed().absent()).isEqualTo(Map.of("a", first, "b", withB));

        absent = List.of();
        written("publish all", 0);
        assertThat(feed().absent()).as("after a rollback").isEmpty();
    }

    @Test
    void onlyOutboxesWithEventsCountTowardsTheirLimit() {
        declared = List.of(ALL);
        for (int i = 0; i < EffectsLimits.OUTBOXES_MAX; i++) written("publish o" + i, 0);

        assertThat(group.submit("publish more").rejections())
                .singleElement()
                .asString()
                .contains("at most 256 outboxes");
        assertThat(group.submit("publish o7").rejections()).isEmpty();

        send(Kind.UP_TO, "o7", EventId.endOf(group.last().id()));
        assertThat(group.submit("publish more").rejections()).isEmpty();
        assertThat(feed().consumers()).hasSize(257).containsKeys("all", "more", "o8");
        assertThat(feed().stream(Streams.published("o7"))).isEmpty();
        assertThat(feed().isDrained(consumer("more"))).isFalse();
    }

    @Test
    void aConsumerOfAllEventsGetsAPublishedOneOnce() {
        declared = List.of(ALL);
        written("publish all", 0);

        assertThat(feed().streams()).singleElement().matches(stream -> stream.records() == 1);
        assertThat(group.pending().outboxes()).isEmpty();
    }

    @Test
    void onlyAnOperatorShortensARetention() {
        declared = List.of(Subscription.keeping("cart", 9_000));
        written("a", 0);
        declared = List.of(Subscription.keeping("cart", 5_000));
        written("b", 0);
        assertThat(consumer(KEPT).retentionMillis()).isEqualTo(9_000);

        send(Kind.REMOVE, KEPT, EventId.ZERO);
        assertThat(consumer(KEPT).retentionMillis()).isEqualTo(5_000);
        assertThat(consumer(KEPT).position()).isEqualTo(EventId.ZERO);

        declared = List.of();
        send(Kind.REMOVE, KEPT, EventId.ZERO);
        assertThat(feed().consumers()).isEmpty();
        assertThat(feed().streams()).isEmpty();
    }

    @Test
    void aRequestThatCannotChangeTheFeedIsInvalid() {
        declared = List.of(ALL);
        written("publish out", 0);

        assertInvalid(send(Kind.REMOVE, "all", EventId.ZERO), "still has all");
        assertInvalid(send(Kind.REWIND, "all", EventId.ZERO), "a kind with a retention");
        declared = List.of(ALL, Subscription.keeping("cart", 1));
        written("a", 0);
        for (String name : List.of("out", "unknown", KEPT)) {
            assertInvalid(send(Kind.REWIND, name, EventId.ZERO), "read again by " + name);
        }

        group = group(5);
        for (Kind kind : List.of(Kind.TAKE, Kind.REWIND, Kind.REMOVE, Kind.ERASE)) {
            assertInvalid(send(kind, "all", EventId.ZERO), "data format 6");
        }
    }

    @Test
    void aFrozenPartitionTakesNoRewindAndNoErasure() {
        declared = List.of(ALL, Subscription.keeping("cart", 1));
        group.send(Freeze.START);

        assertInvalid(send(Kind.REWIND, "all", EventId.ZERO), "ringfence unfreeze");
        assertInvalid(send(Kind.ERASE, "", EventId.ZERO), "ringfence unfreeze");
    }

    @Test
    void aSkipToAnEntryThatItsEpochNeverHadIsInvalid() {
        long index = written("publish out", 0).id().entry().index().value();

        for (long beyond : List.of(index, index + 1_000)) {
            EventId typed = EventId.endOf(EntryId.of(1, beyond));
            assertInvalid(send(Kind.UP_TO, "out", typed), "does not exist");
        }
        assertThat(send(Kind.UP_TO, "out", EventId.endOf(EntryId.of(1, 3))).rejections()).isEmpty();
    }

    @Test
    void aRemovalLeavesMessagesAlone() {
        String channel = group.submit("send 1 100").pending().outboxes().firstKey();

        assertThat(send(Kind.REMOVE, channel, EventId.ZERO).pending().outbox(channel).size())
                .isEqualTo(1);
    }

    @Test
    void aTakeOrAnErasureIsNoLargerThanACommandUnlessItHasOneEvent() {
        declared = List.of(ALL);
        OutboxEvent first = written("a", 1_000);
        OutboxEvent second = written("b", 1_000);
        Acknowledgement erasure =
                Acknowledgement.erasing(Collections.nCopies(100, "cart/a"), second.id());

        assertThat(take(first, second).rejections())
                .singleElement()
                .isInstanceOf(Rejection.TooLarge.class);
        assertThat(group.send(erasure).rejections())
                .singleElement()
                .isInstanceOf(Rejection.TooLarge.class);
        assertThat(take(first).rejections()).isEmpty();
        assertThat(group.pending().outbox("all").events()).containsExactly(first);
    }

    @Test
    void takenEventsCountTowardsTheUncommittedBytes() {
        declared = List.of(ALL);
        List<OutboxEvent> events = Stream.generate(() -> written("a", 700)).limit(10).toList();
        List<Rejection> rejections = new ArrayList<>();

        events.forEach(event -> rejections.addAll(take(event).rejections()));

        assertThat(rejections).isNotEmpty().allMatch(Rejection.Overloaded.class::isInstance);
        assertThat(group.leader.replication().pendingBytes())
                .isLessThanOrEqualTo(LeaderFixture.SETTINGS.pendingBytesMax());
    }

    @Test
    void aDeadLetterKeepsItsCommandIfItsRepetitionDiesFirst() {
        declared = List.of(ALL, Subscription.keeping("cart", Long.MAX_VALUE));
        OutboxEvent event = written("a", 0);
        take(event);
        send(Kind.DEAD, "all", event.id());
        EventId retried = new EventId(send(Kind.RETRY, "all", event.id()).last().id(), 0);
        send(Kind.REWIND, "all", EventId.ZERO);
        take(event);
        send(Kind.DEAD, "all", event.id());
        send(Kind.DEAD, "all", retried);

        send(Kind.RETRY, "all", event.id());
        group.send(
                Acknowledgement.of(Kind.ONE, "all", group.oldest("all")),
                Optional.of(Payload.utf8("paid")));

        assertThat(group.events()).containsOnlyOnce("paid");
    }

    @Test
    void aTimerWhoseEventsAreKeptGrowsTheGroup() {
        group.submit("schedule a 500");
        assertThat(growthOfNextTimer()).containsExactly(Growth.NONE);

        declared = List.of(ALL);
        assertThat(growthOfNextTimer()).containsExactly(Growth.GROWS);
    }

    private List<Growth> growthOfNextTimer() {
        DecidingState<?> state = LeaderCommands.deciding(group.leader.replication()).orElseThrow();
        List<Growth> asked = new ArrayList<>();
        state.fire(
                state.nextTimer(),
                EntryId.of(5, 99),
                state.nextTimerMillis(),
                1,
                growth -> {
                    asked.add(growth.get());
                    return Optional.empty();
                });
        return asked;
    }

    @Test
    void aSnapshotKeepsAConsumerWithoutStreams() {
        declared = List.of(Subscription.toEvents("none", List.of(), false));
        written("a", 0);

        assertThat(group.pending().isEmpty()).isFalse();
    }
}
