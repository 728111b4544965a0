package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Sessions;
import org.junit.jupiter.api.Test;

/** Which sessions the leader closes. Each may be evicted after 100 ms, and expires after 6 s. */
class SessionMemoryTest {
    private static final SessionLimits LIMITS = new SessionLimits(6_000, 10, 10, 10_000);

    private Sessions sessions = Sessions.NONE;
    private final EntryId small = used(1, 0, 1_000);
    private final EntryId large = used(2, 10, 3_000);
    private final EntryId recent = used(3, 200, 5_000);

    private EntryId used(long index, long atMillis, int replyBytes) {
        EntryId id = EntryId.of(1, index);
        InSession command = new InSession(id, 1, 1);
        sessions =
                sessions.open(id, atMillis, LIMITS, true)
                        .after()
                        .remember(
                                command,
                                new Remembered.Kept(id, Payload.wrap(new byte[replyBytes])));
        return id;
    }

    @Test
    void belowTheLimitOnlyWhatHadExpiredAtTheLastAppliedEntry() {
        assertThat(SessionMemory.toClose(sessions, 6_000, 9_000, 10_000)).isEmpty();
        assertThat(SessionMemory.toClose(sessions, 6_001, 9_000, 10_000)).containsExactly(small);
    }

    @Test
    void atTheLimitTheLargestIdleSessionsUntilThereIsRoom() {
        assertThat(SessionMemory.toClose(sessions, 200, 250, 9_000)).containsExactly(large);
        assertThat(SessionMemory.toClose(sessions, 200, 250, 1)).containsExactly(large, small);
        assertThat(SessionMemory.toClose(sessions, 200, 300, 9_000)).containsExactly(recent);
    }
}
