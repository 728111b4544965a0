package io.ringfence.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StateMachineTest {
    /** Adds each command to the state. Has no queries of its own. */
    private static final class Sum implements StateMachine<Long, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Applied<Long, Long> apply(Long state, Context context, Long added) {
            return new Applied<>(state + added, state + added);
        }

        @Override
        public Codec<Long, Long> codec() {
            throw new UnsupportedOperationException("nothing is encoded here");
        }

        @Override
        public SnapshotCodec<Long> snapshots() {
            throw new UnsupportedOperationException("nothing is encoded here");
        }
    }

    @Test
    void aQueryGetsTheReplyOfApplyByDefault() {
        assertThat(new Sum().query(5_000L, 0L)).isEqualTo(5_000L);
    }

    @Test
    void aQueryThatChangesTheStateIsRejected() {
        assertThatThrownBy(() -> new Sum().query(5_000L, 1L))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("a command that changes the state: submit it");
    }
}
