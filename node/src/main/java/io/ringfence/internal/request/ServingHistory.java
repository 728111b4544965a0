package io.ringfence.internal.request;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.replica.PendingWatch;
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
    private final long teller;

    private final Deque<ServingState> states = new ArrayDeque<>();
    private long last;

    ServingHistory(long chance) {
        this.teller = chance == 0 ? 1 : chance;
    }

    /** For remote clients, a failed leader only means that the group is not serving. */
    void add(ServingState state) {
        states.addLast(state.elsewhere());
        last++;
        if (states.size() > KEPT_MAX) states.removeFirst();
    }

    PendingWatch since(WatchFormat.OfServing watch) {
        return new PendingWatch() {
            @Override
            public Optional<Outcome<Payload>> look() {
                return isNew(watch) ? Optional.of(told(watch)) : Optional.empty();
            }

            @Override
            public Outcome<Payload> none() {
                return told(watch);
            }
        };
    }

    private boolean isNew(WatchFormat.OfServing watch) {
        return !states.isEmpty() && (watch.teller() != teller || watch.seen() != last);
    }

    /** A client that last polled another node, or too long ago, gets only the current state. */
    private Outcome<Payload> told(WatchFormat.OfServing watch) {
        long missed = last - watch.seen();
        boolean known = watch.teller() == teller && missed >= 0 && missed <= states.size();
        long wanted = known ? missed : Math.min(1, states.size());
        List<ServingState> told = states.stream().skip(states.size() - wanted).toList();
        Payload encoded = WatchFormat.encode(new WatchFormat.ServingStates(teller, last, told));
        return new Outcome.Done<>(encoded, EntryId.ZERO);
    }
}
