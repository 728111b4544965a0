package io.ringfence.internal.replica.request;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.replica.core.PendingWatch;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The recent changes of the serving state, as seen by this node. Not thread-safe. */
final class ServingHistory {
    private static final int KEPT_MAX = 100;

    /** Distinguishes the sequence numbers of this history from those of other histories. */
    private final long historyId;

    private final Deque<ServingState> states = new ArrayDeque<>();
    private long last;

    ServingHistory(long random) {
        this.historyId = random == 0 ? 1 : random;
    }

    /** For remote clients, a failed leader only means that the group is not serving. */
    void add(ServingState state) {
        states.addLast(state.elsewhere());
        last++;
        if (states.size() > KEPT_MAX) states.removeFirst();
    }

    PendingWatch since(WatchFormat.ServingWatch watch) {
        return new PendingWatch() {
            @Override
            public Optional<Outcome<Payload>> poll() {
                return isNew(watch) ? Optional.of(response(watch)) : Optional.empty();
            }

            @Override
            public Outcome<Payload> onTimeout() {
                return response(watch);
            }
        };
    }

    private boolean isNew(WatchFormat.ServingWatch watch) {
        return !states.isEmpty() && (watch.sourceId() != historyId || watch.seen() != last);
    }

    /** A client that last polled another node, or too long ago, gets only the current state. */
    private Outcome<Payload> response(WatchFormat.ServingWatch watch) {
        long missed = last - watch.seen();
        boolean known = watch.sourceId() == historyId && missed >= 0 && missed <= states.size();
        long wanted = known ? missed : Math.min(1, states.size());
        List<ServingState> missedStates = states.stream().skip(states.size() - wanted).toList();
        Payload encoded =
                WatchFormat.encode(new WatchFormat.ServingStates(historyId, last, missedStates));
        return new Outcome.Done<>(encoded, EntryId.ZERO);
    }
}
