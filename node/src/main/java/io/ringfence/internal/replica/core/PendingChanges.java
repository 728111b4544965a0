package io.ringfence.internal.replica.core;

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
    private final List<Change<Payload>> matching = new ArrayList<>();
    private long matchingBytes;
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

    /** Reads on until the response is full, because most changes may be for other watches. */
    @Override
    public Optional<Outcome<Payload>> poll() {
        while (true) {
            ChangeHistory.Section<R> section = history.read(next);
            if (next.isBefore(section.first())) {
                if (!matching.isEmpty()) break;
                Rejection gone = new Rejection.ChangesGone(section.first());
                return Optional.of(new Outcome.Rejected<>(gone));
            }
            if (!take(section) || section.changes().size() < ChangeHistory.READ_MAX) break;
        }
        if (matching.isEmpty()) return Optional.empty();
        Outcome<Payload> response = response(matching);
        matching.clear();
        matchingBytes = 0;
        return Optional.of(response);
    }

    /**
     * Collects the matching changes, and advances the position. False once the response is full, or
     * has to wait for the disk.
     */
    private boolean take(ChangeHistory.Section<R> section) {
        for (KeptChange<R> kept : section.changes()) {
            Change<R> change = kept.change();
            Optional<R> what = watched.apply(change.what());
            if (what.isPresent() && kept.deferred() != null) {
                Optional<R> whole = history.whole(kept);
                if (whole.isEmpty()) {
                    next = change.at().index();
                    return false;
                }
                what = watched.apply(whole.get());
            }
            if (what.isEmpty()) continue;
            Change<Payload> encoded = history.encoded(new Change<>(change.at(), what.get()));
            matchingBytes += encoded.what().size();
            boolean tooLarge = matchingBytes > history.changeBytesMax() && !matching.isEmpty();
            if (tooLarge || matching.size() == ChangeHistory.READ_MAX) {
                next = change.at().index();
                return false;
            }
            matching.add(encoded);
        }
        next = section.next();
        return true;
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
