package io.ringfence.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.api.internal.wire.WatchFormat.OfServing;
import io.ringfence.api.internal.wire.WatchFormat.ServingStates;
import io.ringfence.internal.replica.PendingWatch;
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
    private static final OfServing AT_FIRST = new OfServing(0, 0);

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
        assertThat(history.since(AT_FIRST).look()).contains(told(2, epoch(2)));
        PendingWatch next = history.since(new OfServing(TELLER, 2));
        assertThat(next.look()).isEmpty();
        assertThat(next.none()).isEqualTo(told(2));
        history.add(new ServingState.NotServing("lost"));
        history.add(epoch(3));
        assertThat(next.look()).contains(told(4, new ServingState.NotServing("lost"), epoch(3)));
    }

    @Test
    void aClientOfAnotherNodeGetsTheCurrentState() {
        begin(3);
        assertThat(history.since(new OfServing(8, 2)).look()).contains(told(3, epoch(3)));
        assertThat(history.since(new OfServing(TELLER, 9)).look()).contains(told(3, epoch(3)));
    }

    @Test
    void aClientThatIsTooFarBehindGetsTheCurrentState() {
        begin(101);
        assertThat(history.since(new OfServing(TELLER, 0)).look()).contains(told(101, epoch(101)));
    }

    @Test
    void aFailedNodeIsReportedAsNotServing() {
        history.add(new ServingState.Poisoned("bad"));
        assertThat(history.since(AT_FIRST).look())
                .contains(told(1, new ServingState.NotServing("the leader has failed: bad")));
    }

    @Test
    void beforeAnythingIsKnownNothingIsNew() {
        assertThat(history.since(AT_FIRST).look()).isEmpty();
        assertThat(history.since(AT_FIRST).none()).isEqualTo(told(0));
    }
}
