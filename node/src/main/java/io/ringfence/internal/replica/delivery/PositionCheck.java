package io.ringfence.internal.replica.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.outbox.internal.Position;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.log.Log;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Decides whether the position of a read model continues this group's history (ADR 0060).
 *
 * <p>A consumer records {@link #START} as written before it writes an event, and a rewind or a
 * removal forgets what was written. So a position that this group wrote earlier is recognized. The
 * check then <em>fences</em> it: it adds the index of the applied entry to the owner, and a
 * transaction that knows only earlier entries does not continue such a position.
 *
 * @param log of the local replica, which may lack the latest entries of the current epoch
 * @param token the first entry of the current epoch
 * @param written the last event that the read model is known to have had
 * @param accepted the position that an operator has accepted
 * @param handedOver present if this group started from a frozen backup: the last positions of the
 *     retired partitions that it answers for, by their names
 */
record PositionCheck(
        Founding founding,
        Log log,
        EntryId token,
        EventId written,
        Backlog waiting,
        Optional<Position> accepted,
        Optional<Map<String, EventId>> handedOver) {
    /** Precedes all events. Unlike the initial position, it belongs to its owner. */
    static final EventId START = new EventId(EntryId.ZERO, 1);

    private static final int COUNTED_MAX = 100_000;

    /** The position must not be continued without an operator. */
    static final class Mismatch extends RuntimeException {
        final transient Position found;

        /** The value of {@code OutboxStatus.stopped}. */
        final String kind;

        private Mismatch(Position found, String kind, String message) {
            super(message, null, false, false);
            this.found = found;
            this.kind = kind;
        }
    }

    /** Each bootstrap has a random group id, also that of a restore. Both halves are positive. */
    UUID owner() {
        UUID hash = UUID.nameUUIDFromBytes(founding.group().toString().getBytes(UTF_8));
        return new UUID(hash.getMostSignificantBits() >>> 1, hash.getLeastSignificantBits() >>> 1);
    }

    /**
     * The position to continue from.
     *
     * @param retired the stored positions of the retired partitions, until this group has taken
     *     over
     * @throws Mismatch at a gap or a foreign position that was not accepted
     */
    Position resume(Position found, Map<String, EventId> retired) {
        if (isFromBeforeRewind(found)) return afterRewind(found);
        Optional<Mismatch> mismatch = mismatch(found).or(() -> ofRetired(found, retired));
        if (mismatch.isPresent() && !accepted.equals(Optional.of(found))) throw mismatch.get();
        if (isStarting() && isRewound() && !isOwned(found)) return claimed(START, 0, true);
        if (mismatch.isPresent()) {
            return contained(found)
                    .reduce((earlier, later) -> later)
                    .map(last -> claimed(last.id(), last.stampMillis(), false))
                    .orElseGet(() -> claimed(written, 0, false));
        }
        // The first events fence the transactions that do not know of the consumer's start.
        return isOwned(found) && found.event().isAfter(START)
                ? found
                : claimed(found.event(), found.timeMillis(), false);
    }

    /**
     * Takes a committed result of {@link #resume}.
     *
     * @throws Mismatch if it waits for the operator after a rewind
     */
    Position unlessFenced(Position stored) {
        if (!isFenced(stored)) return stored;
        throw new Mismatch(
                stored,
                DeliveryRun.REWOUND,
                "the consumer was rewound, or removed and added again. Remove from the read model"
                        + " what the repeated events have written. To write those events again");
    }

    private boolean isRewound() {
        return !rewind().equals(EntryId.ZERO);
    }

    private EntryId rewind() {
        return waiting.rewound().orElse(EntryId.ZERO);
    }

    private boolean isStarting() {
        return waiting.rewound().isPresent() && written.equals(EventId.ZERO);
    }

    private boolean isFromBeforeRewind(Position found) {
        if (!isStarting() || isAhead(found)) return false;
        if (found.isInitial()) return isRewound();
        return isOwned(found) && (isOutdated(found) || !found.event().equals(START));
    }

    private Position afterRewind(Position found) {
        boolean fenced = isFenced(found) && !isBeforeRewind(found) && !found.isInitial();
        if (accepted.filter(this::isFenced).isPresent() && (fenced || found.isInitial())) {
            return claimed(START, 0, false);
        }
        return fenced ? found : claimed(START, 0, true);
    }

    private Position claimed(EventId event, long timeMillis, boolean fenced) {
        UUID group = owner();
        if (waiting.rewound().isEmpty()) return new Position(event, timeMillis, Optional.of(group));
        long mark = 2 * waiting.at().value() + (fenced ? 1 : 0);
        UUID marked =
                new UUID(group.getMostSignificantBits(), group.getLeastSignificantBits() ^ mark);
        return new Position(event.max(START), timeMillis, Optional.of(marked));
    }

    /** Twice the index at which this group has claimed the position, plus one if it is fenced. */
    private long mark(Position found) {
        if (!isOwned(found)) return 0;
        return found.owner().orElseThrow().getLeastSignificantBits()
                ^ owner().getLeastSignificantBits();
    }

    private boolean isFenced(Position found) {
        return mark(found) % 2 == 1;
    }

    private boolean isBeforeRewind(Position found) {
        return mark(found) / 2 < rewind().index().value();
    }

    private boolean isOutdated(Position found) {
        return isOwned(found) && (isFenced(found) || isBeforeRewind(found));
    }

    /** Whether a transaction that knew later entries has claimed the position. */
    private boolean isAhead(Position found) {
        return mark(found) / 2 > waiting.at().value();
    }

    private Optional<Mismatch> mismatch(Position found) {
        boolean behind = written.isAfter(found.event().max(START)) || isOutdated(found);
        String gap = "lacks events that were delivered, up to " + written;
        if (isFromBeforeRestore(found)) {
            if (handedOver.isPresent() && found.event().equals(written)) return Optional.empty();
            long contained = contained(found).limit(COUNTED_MAX).count();
            return mismatch(
                    found,
                    "restored",
                    "was written before this group was restored or recovered, or by the group that"
                            + " it is a copy of. It "
                            + (behind ? gap : "may contain events that this group has lost")
                            + ", and contains "
                            + (contained == COUNTED_MAX ? "at least " : "")
                            + contained
                            + " of the waiting events. Give a copy a database of its own");
        }
        if (isForeign(found)) {
            return mismatch(
                    found,
                    "foreign",
                    "was written by another group of this name. Stop that group or give it a"
                            + " database of its own, and repair the read model");
        }
        if (!behind) return Optional.empty();
        return mismatch(
                found,
                "gap",
                gap
                        + ": its database was restored or replaced, or has failed over. Repair the"
                        + " read model");
    }

    private static Optional<Mismatch> mismatch(Position found, String kind, String why) {
        String at =
                !found.event().isAfter(START) ? "has no position" : "is at event " + found.event();
        String advice = ". To continue with the read model as it is";
        return Optional.of(
                new Mismatch(found, kind, "the read model " + at + ", and " + why + advice));
    }

    private Optional<Mismatch> ofRetired(Position found, Map<String, EventId> retired) {
        for (var each : retired.entrySet()) {
            EventId last = handedOver.orElseThrow().get(each.getKey());
            if (last.equals(each.getValue())) continue;
            return mismatch(
                    found,
                    last.isAfter(each.getValue()) ? "gap" : "restored",
                    ("has the events of the former partition %s up to %s, but that partition"
                                    + " ended at %s. Repair the read model")
                            .formatted(each.getKey(), each.getValue(), last));
        }
        return Optional.empty();
    }

    private boolean isOwned(Position found) {
        return found.isOf(owner());
    }

    /** The ids of a restored group start at its origin, above all earlier ids. */
    private boolean isFromBeforeRestore(Position found) {
        return !found.isInitial() && !isOwned(found) && isInherited(found.event());
    }

    private boolean isInherited(EventId event) {
        return event.entry().compareTo(founding.origin()) < 0;
    }

    /**
     * Earlier builds advance a position without regard to its owner, so the owner is not enough.
     */
    private boolean isForeign(Position found) {
        if (isAhead(found)) return true;
        if (found.isInitial()) return false;
        if (found.owner().isPresent() && !isOwned(found)) return true;
        if (waitingUpTo(found).findFirst().isPresent()) {
            if (isWaiting(found)) return false;
            if (!isOwned(found) || !waiting.mayLack(found.event())) return true;
        }
        EntryId entry = found.event().entry();
        if (entry.index().isAfter(log.lastId().index())) {
            return !isOwned(found) || !entry.epoch().equals(token.epoch());
        }
        if (!entry.index().isAfter(log.base().index())) {
            return entry.compareTo(log.base()) > 0
                    || found.timeMillis() > log.origin().stampMillis();
        }
        long stampMillis = log.stampAt(entry.index());
        return !log.holds(entry) || (found.timeMillis() != 0 && found.timeMillis() != stampMillis);
    }

    private boolean isWaiting(Position found) {
        if (!found.event().isAfter(written)) return false;
        return waitingAfter(EventId.before(found.event().entry()))
                .takeWhile(event -> !event.id().isAfter(found.event()))
                .anyMatch(
                        event ->
                                event.id().equals(found.event())
                                        && event.stampMillis() == found.timeMillis());
    }

    /** The waiting events that the group that wrote the position had too, and has written. */
    private Stream<OutboxEvent> contained(Position found) {
        if (isWaiting(found)) return waitingUpTo(found);
        if (!isFromBeforeRestore(found)) return Stream.empty();
        return waitingUpTo(found).takeWhile(event -> event.stampMillis() <= found.timeMillis());
    }

    /** Reads nothing in the usual case, where the position is what was written. */
    private Stream<OutboxEvent> waitingUpTo(Position found) {
        if (!found.event().isAfter(written.max(START))) return Stream.empty();
        return waitingAfter(written).takeWhile(event -> !event.id().isAfter(found.event()));
    }

    private Stream<OutboxEvent> waitingAfter(EventId id) {
        Iterator<OutboxEvent> events = waiting.after(id.max(written));
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(events, Spliterator.ORDERED), false);
    }
}
