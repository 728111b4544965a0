package io.ringfence.internal.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.node.calls.BacklogSearch.Cursor;
import io.ringfence.internal.node.calls.BacklogSearch.Response;
import io.ringfence.internal.node.calls.BacklogSearch.Waiting;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BacklogSearchTest {
    private Log log = Log.EMPTY;
    private PendingEffects effects = PendingEffects.NONE;

    @BeforeEach
    void subscribe() {
        List<Subscription> all =
                List.of(
                        Subscription.keeping("cart", Long.MAX_VALUE),
                        Subscription.toEvents("mail", List.of("cart"), false),
                        Subscription.toHistory("table.carts", "cart"));
        append(List.of(), EntryEffects.NONE, new FeedChange(all, 0, List.of()));
    }

    private EventId append(List<Payload> events, EntryEffects own, FeedChange change) {
        EntryId id = EntryId.of(1, log.lastId().index().value() + 1);
        log =
                log.append(
                        List.of(
                                Entry.of(
                                        id,
                                        0,
                                        Content.Decided.of(events, own).feeding(own, change))));
        effects = effects.after(id, change).after(id, 0, List.of(), own);
        return new EventId(id, 0);
    }

    private EventId write(String id) {
        byte[] json = {'1'};
        var event = new EntityEvent(id, json, EntityEvent.Write.PUT, json);
        List<FeedChange.Append> appended =
                effects.feed().streams().stream()
                        .map(
                                each ->
                                        new FeedChange.Append(
                                                each.number(),
                                                each.records(),
                                                each.bytes(),
                                                1,
                                                100))
                        .toList();
        return append(
                List.of(Payload.wrap(EntityEvent.CODEC.encode(event))),
                EntryEffects.NONE,
                new FeedChange(List.of(), 1, appended));
    }

    private void request(Acknowledgement request) {
        append(List.of(), EntryEffects.NONE.acknowledging(request), FeedChange.NONE);
    }

    /** The request and the response pass through their JSON. */
    private Response search(Cursor from, Duration within) {
        var call =
                new BacklogSearch(
                        Set.of("cart/ann"), EventId.ZERO, EventId.endOf(log.lastId()), from, false);
        var received =
                (BacklogSearch)
                        PartitionCalls.callOf(PartitionCalls.request(0, call)).orElseThrow();
        Response found =
                received.search(
                        new FeedReader(log.lastId(), effects, log, null), Deadline.after(within));
        return PartitionCalls.answer(0, "r1", PartitionCalls.response(found), Response.class)
                .result()
                .orElseThrow();
    }

    @Test
    void keptAndRepeatedEventsAreNotUndelivered() {
        write("cart/ann");
        EventId last = write("cart/bob");
        request(new Acknowledgement("mail", last));
        request(new Acknowledgement("table.carts", last));
        request(Acknowledgement.of(Acknowledgement.Kind.REWIND, "mail", EventId.ZERO));
        write("cart/bob");

        Response found = search(Cursor.START, Duration.ofDays(1));

        assertThat(found)
                .isEqualTo(new Response(Map.of(), Set.of(), Set.of(), 2, null, true, true));
    }

    @Test
    void aSearchInPartsCountsEachWaitingRecordOnceAndNamesAFew() {
        request(new Acknowledgement("mail", write("cart/ann")));
        EventId first = write("cart/ann");
        for (int i = 0; i < 20; i++) write(i % 2 == 0 ? "cart/ann" : "cart/bob");

        Map<String, Waiting> waiting = new TreeMap<>();
        for (Cursor next = Cursor.START; next != null; ) {
            Response part = search(next, Duration.ZERO);
            assertThat(part.read()).isLessThanOrEqualTo(1);
            part.waiting().forEach((name, more) -> waiting.merge(name, more, Waiting::plus));
            next = part.next();
        }

        assertThat(waiting).containsOnlyKeys("mail", "table.carts");
        assertThat(waiting.get("table.carts").count()).isEqualTo(12);
        assertThat(waiting.get("mail").count()).isEqualTo(11);
        assertThat(waiting.get("mail").first()).hasSize(10).startsWith(first.toString());
        assertThat(search(Cursor.START, Duration.ofDays(1)).held()).containsExactly("cart/ann");
    }
}
