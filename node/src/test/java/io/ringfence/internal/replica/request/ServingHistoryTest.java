package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.api.internal.wire.WatchFormat.ServingStates;
import io.ringfence.api.internal.wire.WatchFormat.ServingWatch;
import io.ringfence.internal.replica.core.PendingWatch;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The serving states that a remote client receives. */
class ServingHistoryTest {
    private static final long TELLER = 7;
    private static final ServingWatch AT_FIRST = new ServingWatch(0, 0);

    private final ServingHistory history = new ServingHistory(TELLER);

    private static ServingState epoch(long epoch) {
        return new ServingState.Serving(Term.of(epoch));
    }

    private void begin(int count) {
        IntStream.rangeClosed(1, count).forEach(i -> history.add(epoch(i)));
    }

    private static Outcome<Payload> told(long last, ServingState... states) {
        ServingStates told = new ServingStates(TELLER, last, List.of(states));
        return new Outcome.Done<>(WatchFormat.encode(told), EntryId.ZERO);
    }

    @Test
    @DisplayName("L15 a new client gets the current state, and then each change")
    void theStateThenEachChange() {
        begin(2);
        assertThat(history.since(AT_FIRST).poll()).contains(told(2, epoch(2)));
        PendingWatch next = history.since(new ServingWatch(TELLER, 2));
        assertThat(next.poll()).isEmpty();
        assertThat(next.onTimeout()).isEqualTo(told(2));
        history.add(new ServingState.NotServing("lost"));
        history.add(epoch(3));
        assertThat(next.poll()).contains(told(4, new ServingState.NotServing("lost"), epoch(3)));
    }

    @Test
    void aClientOfAnotherNodeGetsTheCurrentState() {
        begin(3);
        assertThat(history.since(new ServingWatch(8, 2)).poll()).contains(told(3, epoch(3)));
        assertThat(history.since(new ServingWatch(TELLER, 9)).poll()).contains(told(3, epoch(3)));
    }

    @Test
    void aClientThatIsTooFarBehindGetsTheCurrentState() {
        begin(101);
        assertThat(history.since(new ServingWatch(TELLER, 0)).poll())
                .contains(told(101, epoch(101)));
    }

    @Test
    void aFailedNodeIsReportedAsNotServing() {
        history.add(new ServingState.Poisoned("bad"));
        assertThat(history.since(AT_FIRST).poll())
                .contains(told(1, new ServingState.NotServing("the leader has failed: bad")));
    }

    @Test
    void beforeAnythingIsKnownNothingIsNew() {
        assertThat(history.since(AT_FIRST).poll()).isEmpty();
        assertThat(history.since(AT_FIRST).onTimeout()).isEqualTo(told(0));
    }
}
