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
    private final WatchFormat.ChangesWatch request;
    private Index next;

    PendingChanges(
            ChangeHistory<R> history,
            Function<R, Optional<R>> watched,
            WatchFormat.ChangesWatch request) {
        this.history = history;
        this.watched = watched;
        this.request = request;
        this.next = request.from().max(Index.of(1));
    }

    @Override
    public Optional<Outcome<Payload>> poll() {
        while (true) {
            ChangeHistory.Section<R> section = history.read(next);
            if (next.isBefore(section.first())) {
                Rejection gone = new Rejection.ChangesGone(section.first());
                return Optional.of(new Outcome.Rejected<>(gone));
            }
            List<Change<Payload>> matching = take(section);
            if (!matching.isEmpty()) return Optional.of(response(matching));
            if (section.changes().isEmpty()) return Optional.empty();
        }
    }

    /** Collects as many matching changes as fit into one response, and advances the position. */
    private List<Change<Payload>> take(ChangeHistory.Section<R> section) {
        List<Change<Payload>> matching = new ArrayList<>();
        long bytes = 0;
        for (KeptChange<R> kept : section.changes()) {
            Change<R> change = kept.change();
            Optional<R> what = watched.apply(change.what());
            if (what.isEmpty()) continue;
            bytes += kept.bytes();
            if (bytes > history.changeBytesMax()) {
                next = change.at().index();
                return matching;
            }
            matching.add(history.encoded(new Change<>(change.at(), what.get())));
        }
        next = section.next();
        return matching;
    }

    @Override
    public Optional<WatchFormat.ChangesWatch> elsewhere() {
        return request.hereOnly()
                ? Optional.empty()
                : Optional.of(new WatchFormat.ChangesWatch(request.query(), next));
    }

    @Override
    public Outcome<Payload> onTimeout() {
        return response(List.of());
    }

    private Outcome<Payload> response(List<Change<Payload>> changes) {
        EntryId at = changes.isEmpty() ? EntryId.ZERO : changes.get(changes.size() - 1).at();
        return new Outcome.Done<>(WatchFormat.encode(new Changes<>(changes, next)), at);
    }
}
