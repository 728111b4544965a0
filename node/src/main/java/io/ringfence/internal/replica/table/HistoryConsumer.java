package io.ringfence.internal.replica.table;

import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.internal.replica.feed.FeedReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Log;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a table's consumer in the feed during one epoch. It needs no database. A table whose
 * history was removed still acknowledges, so that its stream does not fill the disk.
 */
final class HistoryConsumer {
    /** How often a busy table acknowledges, and how soon a request that has failed is repeated. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final GroupContext shared;
    private final DeliveryRun run;
    private final String name;
    private final String kind;

    /** The replica has to apply this entry before its state shows the last request. */
    private Index requested;

    private long acknowledgedNanos = System.nanoTime();
    private long retryNanos = System.nanoTime();
    private boolean examined;

    HistoryConsumer(GroupContext shared, DeliveryRun run, String name, String kind, EntryId token) {
        this.shared = shared;
        this.run = run;
        this.name = name;
        this.kind = kind;
        this.requested = token.index();
    }

    private FeedReader reader() throws InterruptedException {
        return FeedReader.await(shared, requested);
    }

    /** Any decided entry logs the subscription, but an idle partition has none. */
    void subscribe() throws InterruptedException {
        if (examined) return;
        FeedReader reader = reader();
        if (!Feature.FEED.isActive(reader.log().format(reader.at().index()))) return;
        HistoryStream history = HistoryStream.of(reader.effects(), name, kind).orElse(null);
        if (history == null) {
            if (!send(new Acknowledgement(name, EventId.ZERO))) return;
            reader = reader();
            history = HistoryStream.of(reader.effects(), name, kind).orElseThrow();
        }
        boolean first =
                history.written().equals(EventId.ZERO)
                        && hasNoDecisionUpTo(reader.log(), history.floor());
        examined = !first || send(new Acknowledgement(name, history.completeMark(), true));
    }

    private boolean hasNoDecisionUpTo(Log log, EntryId last) {
        if (log.base().index().value() > 0) return false;
        for (long i = 1; i <= last.index().value(); i++) {
            if (LoggedDecision.isIn(log.entry(Index.of(i)), kind + '/')) return false;
        }
        return true;
    }

    /** An acknowledgement adds no decision, so it never calls for another one. */
    boolean lacks(TablePosition written) throws InterruptedException {
        return HistoryStream.of(reader().effects(), name, kind)
                .filter(history -> !history.isDrained())
                .filter(history -> written.entry().index().isAfter(history.floor().index()))
                .isPresent();
    }

    /** A freeze waits for the acknowledgement. */
    boolean isDue() {
        return System.nanoTime() - acknowledgedNanos >= INTERVAL_NANOS
                || shared.effects().pending().isFrozen();
    }

    void acknowledge(TablePosition written) throws InterruptedException {
        acknowledgedNanos = System.nanoTime();
        send(new Acknowledgement(name, EventId.endOf(written.entry()), true));
    }

    private boolean send(Acknowledgement request) throws InterruptedException {
        if (System.nanoTime() - retryNanos < 0) return false;
        Outcome<?> outcome = DeliveryRun.outcomeOf(run.acknowledge(request, Optional.empty()));
        if (outcome instanceof Outcome.Done<?> done) {
            requested = requested.max(done.at().index());
            return true;
        }
        retryNanos = System.nanoTime() + INTERVAL_NANOS;
        return false;
    }
}
