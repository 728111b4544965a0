package io.ringfence.internal.replica.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.outbox.internal.Position;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.log.Log;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides whether the position of a read model continues this group's history (ADR 0060).
 *
 * @param log of the local replica, which may lack the latest entries of the current epoch
 * @param token the first entry of the current epoch
 * @param written the last event that the read model is known to have had; not in {@code waiting}
 * @param accepted the position that an operator has accepted
 * @param handedOver present if this group started from a frozen backup: the last positions of the
 *     retired partitions that it answers for, by their names
 */
record PositionCheck(
        Founding founding,
        Log log,
        EntryId token,
        EventId written,
        OutboxQueue waiting,
        Optional<Position> accepted,
        Optional<Map<String, EventId>> handedOver) {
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
        Optional<Mismatch> mismatch = mismatch(found).or(() -> ofRetired(found, retired));
        if (mismatch.isEmpty()) return owned(found.event(), found.timeMillis());
        if (!accepted.equals(Optional.of(found))) throw mismatch.get();
        Position next = owned(written, 0);
        for (OutboxEvent each : waiting.events()) {
            if (!contains(found, each)) break;
            next = owned(each.id(), each.stampMillis());
        }
        return next;
    }

    private Position owned(EventId event, long timeMillis) {
        return new Position(event, timeMillis, Optional.of(owner()));
    }

    private Optional<Mismatch> mismatch(Position found) {
        boolean behind = written.isAfter(found.event());
        String gap = "lacks events that were delivered, up to " + written;
        if (isFromBeforeRestore(found)) {
            if (handedOver.isPresent() && found.event().equals(written)) return Optional.empty();
            long contained = waiting.events().stream().filter(e -> contains(found, e)).count();
            return mismatch(
                    found,
                    "restored",
                    "was written before this group was restored or recovered, or by the group that"
                            + " it is a copy of. It "
                            + (behind ? gap : "may contain events that this group has lost")
                            + ", and contains "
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
        String at = found.isInitial() ? "has no position" : "is at event " + found.event();
        return Optional.of(new Mismatch(found, kind, "the read model " + at + ", and " + why));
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
        return found.owner().equals(Optional.of(owner()));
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
        if (found.isInitial()) return false;
        if (found.owner().isPresent() && !isOwned(found)) return true;
        if (waiting.oldest().filter(first -> !first.id().isAfter(found.event())).isPresent()) {
            return !isWaiting(found);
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
        return waiting.get(found.event())
                .filter(event -> event.stampMillis() == found.timeMillis())
                .isPresent();
    }

    /** Whether the group that wrote the position had this event too, and has written it. */
    private boolean contains(Position found, OutboxEvent event) {
        if (event.id().isAfter(found.event())) return false;
        return isWaiting(found)
                || (isFromBeforeRestore(found) && event.stampMillis() <= found.timeMillis());
    }
}
