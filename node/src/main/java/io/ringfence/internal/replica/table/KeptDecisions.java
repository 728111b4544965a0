package io.ringfence.internal.replica.table;

import io.ringfence.internal.replica.entity.levels.FeedRecord;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.log.Log;
import java.util.Iterator;
import java.util.Optional;

/** Reads the decisions that the feed keeps for one table. It holds a log, and may block. */
record KeptDecisions(FeedReader reader, HistoryStream history) {
    /** Empty unless the table is a consumer of that kind's decisions. */
    static Optional<KeptDecisions> of(FeedReader reader, String table, String kind) {
        return HistoryStream.of(reader.effects(), table, kind)
                .map(history -> new KeptDecisions(reader, history));
    }

    Iterator<FeedRecord> after(EntryId entry) {
        EventId id = EventId.endOf(entry).max(history.consumer().position());
        return reader.after(history.stream(), id, history.consumer().idleUpTo());
    }

    /** The floor. If the log has dropped that entry, its time is only a bound. */
    Progress start() {
        Log log = reader.log();
        EntryId floor = history.floor();
        Index index = floor.index();
        if (log.idAt(index).isPresent()) {
            return Progress.at(log.idAt(index).get(), log.stampAt(index));
        }
        long baseMillis = log.origin().stampMillis();
        Iterator<FeedRecord> records = after(floor);
        long nextMillis = records.hasNext() ? stampOf(records.next()) : baseMillis;
        return Progress.at(floor, Math.min(baseMillis, nextMillis));
    }

    /** False if the last decision up to that position has another time than the position says. */
    boolean agreesWith(TablePosition position) {
        if (reader.feed().erasedAt().isAfter(history.floor().index())) return true;
        long changedMillis = position.progress().changedMillis();
        long lastMillis = changedMillis;
        for (Iterator<FeedRecord> records = after(history.floor()); records.hasNext(); ) {
            FeedRecord next = records.next();
            if (next.id().entry().compareTo(position.entry()) > 0) break;
            lastMillis = stampOf(next);
        }
        return lastMillis == changedMillis;
    }

    private static long stampOf(FeedRecord decision) {
        return decision.event().stampMillis();
    }
}
