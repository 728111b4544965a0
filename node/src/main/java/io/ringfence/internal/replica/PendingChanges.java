package io.ringfence.internal.replica;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A watch that waits for changes. */
final class PendingChanges<R> implements PendingWatch {
    private final ChangeHistory<R> history;
    private final Function<R, Optional<R>> watched;
    private final WatchFormat.OfChanges asked;
    private Index next;

    PendingChanges(
            ChangeHistory<R> history,
            Function<R, Optional<R>> watched,
            WatchFormat.OfChanges asked) {
        this.history = history;
        this.watched = watched;
        this.asked = asked;
        this.next = asked.from().max(Index.of(1));
    }

    @Override
    public Optional<Outcome<Payload>> look() {
        while (true) {
            ChangeHistory.Section<R> section = history.read(next);
            if (next.isBefore(section.first())) {
                Rejection gone = new Rejection.ChangesGone(section.first());
                return Optional.of(new Outcome.Rejected<>(gone));
            }
            List<Change<Payload>> told = take(section);
            if (!told.isEmpty()) return Optional.of(told(told));
            if (section.changes().isEmpty()) return Optional.empty();
        }
    }

    /** Collects as many matching changes as fit into one response, and advances the position. */
    private List<Change<Payload>> take(ChangeHistory.Section<R> section) {
        List<Change<Payload>> told = new ArrayList<>();
        long bytes = 0;
        for (KeptChange<R> kept : section.changes()) {
            Change<R> change = kept.change();
            Optional<R> what = watched.apply(change.what());
            if (what.isEmpty()) continue;
            bytes += kept.bytes();
            if (bytes > history.changeBytesMax()) {
                next = change.at().index();
                return told;
            }
            told.add(history.encoded(new Change<>(change.at(), what.get())));
        }
        next = section.next();
        return told;
    }

    @Override
    public Optional<WatchFormat.OfChanges> elsewhere() {
        return asked.hereOnly()
                ? Optional.empty()
                : Optional.of(new WatchFormat.OfChanges(asked.query(), next));
    }

    @Override
    public Outcome<Payload> none() {
        return told(List.of());
    }

    private Outcome<Payload> told(List<Change<Payload>> changes) {
        EntryId at = changes.isEmpty() ? EntryId.ZERO : changes.get(changes.size() - 1).at();
        return new Outcome.Done<>(WatchFormat.encode(new Changes<>(changes, next)), at);
    }
}
