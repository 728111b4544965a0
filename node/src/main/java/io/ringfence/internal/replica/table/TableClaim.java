package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.internal.replica.table.TablePosition.Start;
import io.ringfence.protocol.EntryId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Decides where a partition's leader continues in a table (ADR 0082). It is made from the replica's
 * state before a transaction, so that the transaction holds no log.
 *
 * @param history whether the table has a history
 * @param accepted whether an operator has accepted the position of another group
 */
record TableClaim(Claimant group, Span log, Writer writer, boolean history, boolean accepted) {
    /**
     * The partition's group.
     *
     * @param origin the first entry of a restored or recovered group; otherwise {@code
     *     EntryId.ZERO}
     * @param handedOver whether the group started from a frozen backup
     */
    record Claimant(String owner, int partitions, EntryId origin, boolean handedOver) {}

    /**
     * The entries that the leader can read.
     *
     * @param base the last entry that the log has dropped
     * @param applied the last entry that the replica has applied
     * @param kept the feed has the decisions after this entry; empty unless it keeps the history's
     * @param complete whether the kind has had no decision up to {@code kept}
     */
    record Span(Progress base, Progress applied, Optional<Progress> kept, boolean complete) {
        /** The log or the feed has all decisions after this entry. */
        Progress oldest() {
            return kept.filter(start -> start.index() < base.index()).orElse(base);
        }
    }

    /**
     * The leader's release.
     *
     * @param layout of the rows that it writes
     * @param code see {@link ReleaseCode}
     * @param rollingOut whether other nodes are known to run another release
     */
    record Writer(String layout, String code, boolean rollingOut) {}

    /** Continuing would delete or replace the rows of another group. */
    static final class Foreign extends RuntimeException {
        /** The value of {@code OutboxStatus.stopped}. */
        final String kind;

        private Foreign(String kind, String message) {
            super(message, null, false, false);
            this.kind = kind;
        }
    }

    /**
     * @param gapSinceMillis present if the history lacks decisions up to the position: the time
     *     from which they are missing, or 0 if the history starts here
     */
    record Resumed(TablePosition position, Optional<Long> gapSinceMillis) {}

    /** For a table without a position, whose history has the kept decisions up to that one. */
    TableClaim after(Progress recorded) {
        Span rest = new Span(log.base(), log.applied(), Optional.of(recorded), false);
        return new TableClaim(group, rest, writer, history, accepted);
    }

    /** The positions of a table that has none. */
    TablePosition first(boolean isEmpty) {
        Start start = isEmpty ? Start.EMPTY : Start.UNKNOWN;
        return new TablePosition(
                null, start, group.partitions(), "", null, false, Progress.NONE, null);
    }

    /** Whether {@link #resume} can take that position. */
    boolean mayTake(TablePosition found) {
        return found.partitions() == group.partitions()
                && (found.owner() == null || found.owner().equals(group.owner()));
    }

    /**
     * The position with which this group takes over from the writer of those. It keeps the oldest
     * progress, from which the history may have a gap. Throws {@link Foreign}.
     */
    TablePosition release(Collection<TablePosition> others) {
        Start start = takeOver(others);
        Progress oldest =
                others.stream()
                        .map(TablePosition::progress)
                        .min(Comparator.comparingLong(Progress::stampMillis))
                        .orElseThrow();
        // Any former partition may have had keys of this one.
        String common = others.stream().allMatch(this::hasThisLayout) ? writer.layout() : "";
        boolean recorded = others.stream().allMatch(TablePosition::history);
        return new TablePosition(
                null, start, group.partitions(), common, null, recorded, oldest, null);
    }

    private boolean hasThisLayout(TablePosition other) {
        return writer.layout().equals(other.layout())
                && (other.refill() == null || !other.refill().rewrites());
    }

    private Start takeOver(Collection<TablePosition> others) {
        if (group.handedOver() && others.stream().allMatch(this::endedWithTheBackup)) {
            return Start.HANDED_OVER;
        }
        if (accepted) return Start.UNKNOWN;
        throw foreign();
    }

    /** Only the base has the time of the backup, and only until the log is compacted. */
    private boolean endedWithTheBackup(TablePosition other) {
        return log.base().index() == group.origin().index().value()
                && other.progress().frozen()
                && (other.refill() == null || other.refill().converts())
                && other.entry().compareTo(group.origin()) < 0
                && other.progress().changedMillis() <= log.base().stampMillis();
    }

    Foreign foreign() {
        if (group.origin().equals(EntryId.ZERO)) {
            return new Foreign(
                    "foreign",
                    "the table was written by another group. Stop that group, or give it a database"
                            + " of its own");
        }
        return new Foreign(
                "restored",
                "the table was written before this group was restored or recovered, or by the group"
                        + " that it is a copy of. Give a copy a database of its own");
    }

    /** Takes a position that {@link #mayTake}, and starts a refill if the table needs one. */
    Resumed resume(TablePosition found) {
        TablePosition own =
                new TablePosition(
                        group.owner(),
                        null,
                        group.partitions(),
                        writer.layout(),
                        writer.code(),
                        history,
                        found.progress(),
                        found.refill());
        Progress oldest = log.oldest();
        if (found.start() == Start.EMPTY) {
            if (oldest.index() == 0) return new Resumed(own, Optional.empty());
            own = own.with(oldest, null);
            if (log.complete()) return new Resumed(own, Optional.empty());
            return new Resumed(own.refilling(false, oldest.index(), 0), Optional.of(0L));
        }
        long sinceMillis = found.history() ? found.progress().stampMillis() : 0;
        if (found.start() == Start.HANDED_OVER) {
            own = own.with(Progress.at(group.origin(), log.base().stampMillis()), Refill.CHECK);
        }
        if (log.complete() && own.progress().index() < oldest.index()) {
            own = own.with(oldest, own.refill());
        }
        Optional<Long> startsHistory = found.history() ? Optional.empty() : Optional.of(0L);
        boolean missed = found.start() == Start.UNKNOWN || own.progress().index() < oldest.index();
        if (found.start() == null && !missed) {
            return new Resumed(afterRelease(found, own), startsHistory);
        }
        if (!own.layout().equals(found.layout())) own = own.refilling(true, 0, 0);
        if (!missed) return new Resumed(own, startsHistory);
        Progress next = log.kept().orElse(log.applied());
        // The rows of another writer may be of any time.
        Progress stale = found.start() == Start.UNKNOWN ? log.applied() : next;
        return new Resumed(
                own.with(next, own.refill()).refilling(false, stale.index(), stale.stampMillis()),
                Optional.of(Math.min(sinceMillis, next.stampMillis())));
    }

    /**
     * Other code may have made other rows of the same states. In a rollout the position only
     * records that, because leaders that take turns would undo each other's refills.
     */
    private TablePosition afterRelease(TablePosition found, TablePosition own) {
        boolean sameLayout = own.layout().equals(found.layout());
        if (sameLayout && own.code().equals(found.code())) return own;
        if (writer.rollingOut()) return own.writtenBy(sameLayout ? own.layout() : "", null);
        if (!sameLayout) return own.refilling(true, 0, 0);
        if (own.refill() != null && !own.refill().converts()) return own.refilling(false, 0, 0);
        return own.with(own.progress(), Refill.CONVERSION);
    }
}
