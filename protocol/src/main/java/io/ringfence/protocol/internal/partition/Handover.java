package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What a partition inherits from the frozen partitions of a backup, beside entities and timers (ADR
 * 0076). It keeps the positions of the read models of each former partition whose number, modulo
 * the new count, is its own.
 *
 * @param retired the positions in one read model of the partitions that no longer exist
 */
public record Handover(SortedMap<Integer, EventId> retired) {
    /**
     * The position that names the first entry of the group to which the read models were handed.
     */
    private static final String HEIR = "partition.heir";

    /** Precedes the number of a partition, a dot, and the name of an outbox. */
    private static final String RETIRED = "retired.";

    /**
     * Empty unless this very group started from a frozen backup.
     *
     * @param origin of the group
     */
    public static Optional<Handover> of(PendingEffects effects, EntryId origin, String outbox) {
        if (!new EventId(origin, 0).equals(effects.written().get(HEIR))) return Optional.empty();
        SortedMap<Integer, EventId> retired = new TreeMap<>();
        for (var each : effects.written().entrySet()) {
            String name = each.getKey();
            if (name.startsWith(RETIRED) && outboxOf(name).equals(outbox)) {
                retired.put(numberOf(name), each.getValue());
            }
        }
        return Optional.of(new Handover(retired));
    }

    /**
     * Adds the positions that one of {@code count} new partitions inherits.
     *
     * @param written the positions of each former partition
     */
    public static PendingEffects positions(
            PendingEffects timers,
            List<SortedMap<String, EventId>> written,
            int partition,
            int count,
            EntryId first) {
        PendingEffects all = timers.withWritten(HEIR, new EventId(first, 0));
        for (int former = 0; former < written.size(); former++) {
            for (var each : written.get(former).entrySet()) {
                String name = each.getKey();
                int owner = name.startsWith(RETIRED) ? numberOf(name) : former;
                String outbox = name.startsWith(RETIRED) ? outboxOf(name) : name;
                // Only Ringfence's own positions have a dot, and those end with their partitions.
                if (outbox.contains(".") || owner % count != partition) continue;
                all =
                        all.withWritten(
                                owner == partition ? outbox : RETIRED + owner + "." + outbox,
                                each.getValue());
            }
        }
        return all;
    }

    /**
     * The consumers of each new partition. A retention starts before all kept events, and every
     * other consumer after them.
     */
    public static SortedMap<String, FeedConsumer> consumers(List<Feed> former, EntryId first) {
        SortedMap<String, FeedConsumer> all = new TreeMap<>();
        for (Feed feed : former) {
            feed.consumers()
                    .forEach(
                            (name, each) ->
                                    all.put(
                                            name,
                                            joined(all.getOrDefault(name, each), each, first)));
        }
        return all;
    }

    private static FeedConsumer joined(FeedConsumer one, FeedConsumer other, EntryId first) {
        long retentionMillis = Math.max(one.retentionMillis(), other.retentionMillis());
        return new FeedConsumer(
                Stream.concat(one.streams().stream(), other.streams().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                retentionMillis > 0 ? EventId.ZERO : EventId.before(first),
                Index.ZERO,
                EntryId.ZERO,
                EventId.ZERO,
                retentionMillis);
    }

    /**
     * Whether the {@link #consumers} would skip nothing. A consumer that only some partitions have
     * has not read the kept events of the others.
     */
    public static boolean isDrained(List<Feed> former) {
        for (var each : consumers(former, EntryId.ZERO).entrySet()) {
            if (each.getValue().retentionMillis() > 0) continue;
            for (Feed feed : former) {
                for (FeedStream stream : feed.streamsOf(each.getValue())) {
                    EventId read =
                            feed.consumer(each.getKey())
                                    .filter(own -> own.streams().contains(stream.name()))
                                    .map(FeedConsumer::position)
                                    .orElse(EventId.ZERO);
                    if (stream.hasAfter(read)) return false;
                }
            }
        }
        return true;
    }

    private static int numberOf(String retired) {
        return Integer.parseInt(retired.substring(RETIRED.length(), retired.lastIndexOf('.')));
    }

    private static String outboxOf(String retired) {
        return retired.substring(retired.lastIndexOf('.') + 1);
    }

    /** Whether the same release is active at all of those positions. */
    public static boolean haveOneRelease(List<LogPosition> former) {
        LogPosition one = former.get(0);
        return former.stream()
                .allMatch(
                        each ->
                                each.version() == one.version()
                                        && each.format() == one.format()
                                        && KindMarks.NONE
                                                .in(each.shape())
                                                .equals(KindMarks.NONE.in(one.shape())));
    }

    /** The first entry of a new partition. No entity sees its ids, or either clock, go back. */
    public static LogPosition start(List<LogPosition> former, long wallMillis) {
        LogPosition one = former.get(0);
        EntryId last =
                EntryId.of(
                        max(former, each -> each.id().epoch().value()),
                        max(former, each -> each.index().value()));
        long stampMillis = max(former, LogPosition::stampMillis);
        return new LogPosition(
                        last,
                        stampMillis,
                        0,
                        List.of(),
                        Optional.empty(),
                        one.version(),
                        List.of(),
                        one.format(),
                        stampMillis - max(former, LogPosition::steadyMillis),
                        KindMarks.common(former.stream().map(LogPosition::shape).toList())
                                .in(one.shape()))
                .movedTo(GroupRecovery.firstEntryId(Term.ZERO, last, wallMillis));
    }

    private static long max(List<LogPosition> all, ToLongFunction<LogPosition> figure) {
        return all.stream().mapToLong(figure).max().orElseThrow();
    }
}
