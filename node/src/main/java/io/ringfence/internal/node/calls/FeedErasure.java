package io.ringfence.internal.node.calls;

import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.node.calls.BacklogSearch.Cursor;
import io.ringfence.internal.node.calls.BacklogSearch.Waiting;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Removes the records of deleted entities from the feeds, unless a consumer waits for them. */
final class FeedErasure {
    /** So many bytes of ids fit into a request between nodes, even if JSON escapes all of them. */
    private static final int REQUEST_BYTES_MAX = 12 << 10;

    /** Appends the entry that erases the records. The response is empty, or says why it has not. */
    record Request(List<String> ids, EventId upTo) implements PartitionCalls.Call<String[]> {
        @Override
        public CompletionStage<String[]> serve(RunningReplica<?, ?> replica) {
            var change = EffectsCodec.encode(Acknowledgement.erasing(ids, upTo), Optional.empty());
            return replica.requester()
                    .requestEntry(new Operation.Acknowledge(change), PurgeWaits.CALL_TIMEOUT)
                    .thenApply(
                            outcome ->
                                    outcome instanceof Outcome.Done
                                            ? new String[0]
                                            : new String[] {new NotDone(outcome).getMessage()});
        }
    }

    /** Entities of one partition, whose ids fit into one request. */
    private final class Share {
        private final int partition;
        private final Set<String> ids = new HashSet<>();
        private final Set<String> held = new HashSet<>();
        private int bytes;
        private boolean hasStreams;

        /** Null unless a search is in progress. */
        private Cursor cursor;

        Share(int partition) {
            this.partition = partition;
        }

        void search(EventId after, EventId upTo) {
            cursor = Cursor.START;
            waits.until(
                    () ->
                            searchNext(
                                    new BacklogSearch(ids, after, upTo, cursor, false), this::add));
        }

        void findSegments(EventId upTo, Set<String> segments) {
            cursor = Cursor.START;
            waits.until(
                    () ->
                            searchNext(
                                    new BacklogSearch(ids, EventId.ZERO, upTo, cursor, true),
                                    found -> segments.addAll(found.segments())));
        }

        private void add(BacklogSearch.Response found) {
            Map<String, Waiting> own = waiting.computeIfAbsent(partition, any -> new TreeMap<>());
            found.waiting().forEach((name, more) -> own.merge(name, more, Waiting::plus));
            held.addAll(found.held());
            hasStreams = found.hasStreams();
            repeats |= found.repeats();
        }

        private List<String> searchNext(
                BacklogSearch call, Consumer<BacklogSearch.Response> adding) {
            var answer =
                    waits.get(
                            waits.calls()
                                    .call(
                                            partition,
                                            call,
                                            BacklogSearch.Response.class,
                                            PurgeWaits.CALL_TIMEOUT));
            BacklogSearch.Response found = answer.result().orElse(null);
            if (found == null) return List.of(PurgeWaits.report(answer));
            adding.accept(found);
            read += found.read();
            cursor = found.next();
            if (cursor == null) return List.of();
            return List.of(
                    String.format(
                            Locale.ROOT,
                            "the search of the events of %s (%,d records read)",
                            nameOf(partition),
                            read));
        }

        void erase(EventId upTo) {
            List<String> free = ids.stream().filter(id -> !held.contains(id)).sorted().toList();
            if (!hasStreams || free.isEmpty()) return;
            waits.until(() -> append(new Request(free, upTo)));
        }

        private List<String> append(Request call) {
            var answer =
                    waits.get(
                            waits.calls()
                                    .call(
                                            partition,
                                            call,
                                            String[].class,
                                            PurgeWaits.CALL_TIMEOUT.plus(PartitionCalls.GRACE)));
            if (answer.result().isEmpty()) return List.of(PurgeWaits.report(answer));
            return Stream.of(answer.result().get())
                    .map(why -> nameOf(partition) + " to erase kept events (" + why + ")")
                    .toList();
        }
    }

    private final PurgeWaits waits;
    private final List<Share> shares = new ArrayList<>();

    /** By partition, and then by consumer. */
    private final SortedMap<Integer, Map<String, Waiting>> waiting = new TreeMap<>();

    private boolean repeats;
    private long read;

    FeedErasure(PurgeWaits waits, Set<String> ids) {
        this.waits = waits;
        var host = waits.partitions().host();
        long commandBytes = host.system().settings().config().getBytes(SizeLimits.COMMAND);
        Share[] open = new Share[host.count()];
        for (String id : ids) {
            int p = Partition.of(id, host.count());
            int bytes = Acknowledgement.erasing(List.of(id), EventId.ZERO).detail().sizeBytes();
            if (open[p] == null
                    || open[p].bytes + bytes > Math.min(REQUEST_BYTES_MAX, commandBytes)) {
                open[p] = new Share(p);
                shares.add(open[p]);
            }
            open[p].ids.add(id);
            open[p].bytes += bytes;
        }
    }

    /**
     * Fails unless all nodes have room for the rewrite. Reads the feeds only if their size is too
     * much.
     */
    void requireRoom(List<EntryId> ends) {
        if (whyNoRoom(Collections.nCopies(ends.size(), Long.MAX_VALUE)).isEmpty()) return;
        List<Set<String>> segments =
                ends.stream().<Set<String>>map(any -> new HashSet<>()).toList();
        for (Share share : shares) {
            share.findSegments(
                    EventId.endOf(ends.get(share.partition)), segments.get(share.partition));
        }
        List<String> why =
                whyNoRoom(
                        segments.stream()
                                .map(all -> all.size() * BacklogSearch.SEGMENT_BYTES)
                                .toList());
        if (!why.isEmpty()) throw new PurgeWaits.Failure(why.get(0));
    }

    private List<String> whyNoRoom(List<Long> bytes) {
        List<String> why = new ArrayList<>();
        for (String node : waits.nodes()) {
            waits.until(
                    () -> {
                        var answer =
                                waits.ask(
                                        node,
                                        new ErasureRoom(bytes),
                                        String[].class,
                                        PurgeWaits.CALL_TIMEOUT);
                        if (answer.result().isEmpty()) return List.of(PurgeWaits.report(answer));
                        why.addAll(List.of(answer.result().get()));
                        return List.of();
                    });
        }
        return why;
    }

    /**
     * Makes the next snapshots leave out the records up to those entries. An entity of which any
     * record waits keeps all of them.
     */
    void erase(List<EntryId> ends) {
        for (Share share : shares) {
            EventId end = EventId.endOf(ends.get(share.partition));
            share.search(EventId.ZERO, end);
            share.erase(end);
        }
    }

    /** Only finds the waiting records between those entries. */
    void search(List<EntryId> after, List<EntryId> upTo) {
        for (Share share : shares) {
            int p = share.partition;
            share.search(EventId.endOf(after.get(p)), EventId.endOf(upTo.get(p)));
        }
    }

    /** Whether a search has met a consumer that is getting events again. */
    boolean repeats() {
        return repeats;
    }

    /** A sentence for each consumer that waits for records of the entities. */
    List<String> remaining() {
        List<String> sentences = new ArrayList<>();
        waiting.forEach(
                (partition, all) ->
                        all.forEach((name, own) -> sentences.add(describe(partition, name, own))));
        return sentences;
    }

    private String describe(int partition, String consumer, Waiting records) {
        if (consumer.startsWith(OutboxStatus.TABLE)) {
            return PurgeBarrier.unhandledHistory(consumer, nameOf(partition));
        }
        return Erasure.undelivered(
                consumer,
                nameOf(partition),
                "events",
                Erasure.some(records.first(), records.count()));
    }

    private String nameOf(int partition) {
        return waits.partitions().host().nameOf(partition);
    }
}
