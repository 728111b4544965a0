package io.ringfence.protocol.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the leader records what a decision takes in the heap. */
class ChangeBytesTest {
    private static final int FORMAT = Feature.CHANGE_BYTES.format();

    /** Its state is the size of its changes. */
    private record Growing(int bytes) implements Decider<Integer> {
        @Override
        public EncodedDecision<Integer> decide(Integer state, Entry c, int version) {
            return new EncodedDecision<>(
                    List.of(Payload.utf8("x")),
                    Payload.EMPTY,
                    Optional.empty(),
                    state + bytes,
                    List.of("x"),
                    EntryEffects.NONE);
        }

        @Override
        public int changeBytes(Integer before, Integer after) {
            return after - before;
        }
    }

    private static Entry decided(int changeBytes, int format) {
        var state =
                new DecidingState<>(
                        new Growing(changeBytes), 0, Sessions.NONE, format, PendingEffects.NONE, 0);
        Entry command = Entry.of(EntryId.of(1, 1), 1, new Content.Command(Payload.utf8("c")));
        return state.decide(command, 1).entry();
    }

    @Test
    void anEntryCountsAsLargeAsItsChanges() {
        assertThat(decided(500_000, FORMAT).sizeBytes()).isEqualTo(500_000);
    }

    @Test
    void smallerChangesAreNotRecorded() {
        assertThat(decided(50, FORMAT)).isEqualTo(decided(0, FORMAT));
    }

    /** An earlier build would count another size, and take its snapshots at other entries. */
    @Test
    void anEarlierDataFormatRecordsNone() {
        assertThat(decided(500_000, FORMAT - 1)).isEqualTo(decided(0, FORMAT - 1));
    }
}
