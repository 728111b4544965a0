package io.ringfence.protocol.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.session.Sessions.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Checks the guarantees of sessions against random logs. */
class SessionsModelTest {
    private static final int SEEDS = 100;
    private static final int ENTRIES = 400;
    private static final long TTL_MILLIS = 60;
    private static final SessionLimits LIMITS = new SessionLimits(TTL_MILLIS, 4, 6, 10_000);

    /** One log, applied by a replica from its first entry on, and by one from a snapshot on. */
    private static final class Run {
        private final Random random;
        private final List<EntryId> opened = new ArrayList<>();
        private final TreeMap<EntryId, Long> aliveAt = new TreeMap<>();
        private final TreeMap<String, Remembered> executed = new TreeMap<>();
        private Sessions sessions = Sessions.NONE;
        private Sessions restored = Sessions.NONE;
        private long stampMillis;

        Run(long seed) {
            this.random = new Random(seed);
        }

        void entry(long index) {
            stampMillis += random.nextInt(8);
            EntryId id = EntryId.of(1 + index / 50, index);
            // A snapshot contains all relevant state.
            if (random.nextInt(10) == 0) restored = Sessions.of(sessions.all());
            if (opened.isEmpty() || random.nextInt(8) == 0) open(id);
            else command(id);
            assertThat(restored).isEqualTo(sessions);
            assertThat(restored.bytes()).isEqualTo(sessions.bytes());
        }

        private void open(EntryId id) {
            Verdict verdict = sessions.open(id, stampMillis, LIMITS, false);
            restored = restored.open(id, stampMillis, LIMITS, false).after();
            sessions = verdict.after();
            long alive = aliveAt.values().stream().filter(this::isAlive).count();
            assertThat(verdict instanceof Verdict.Opened).isEqualTo(alive < LIMITS.sessionsMax());
            if (!(verdict instanceof Verdict.Opened)) return;
            opened.add(id);
            aliveAt.put(id, stampMillis);
        }

        private boolean isAlive(long atMillis) {
            return stampMillis - atMillis <= TTL_MILLIS;
        }

        private void command(EntryId id) {
            EntryId session = opened.get(random.nextInt(opened.size()));
            long sequence = 1L + random.nextInt(20);
            long below = random.nextInt(3) == 0 ? 1 + random.nextInt((int) sequence) : 1;
            InSession command = new InSession(session, sequence, below);
            boolean alive = isAlive(aliveAt.get(session));
            Verdict verdict = sessions.admit(command, stampMillis);
            restored = restored.admit(command, stampMillis).after();
            sessions = verdict.after();
            if (!alive) {
                // An expired session never comes back, whatever the clock says later.
                aliveAt.put(session, Long.MIN_VALUE / 2);
                assertThat(verdict)
                        .isEqualTo(
                                new Verdict.Refuse(
                                        sessions, new Rejection.SessionExpired(session)));
                return;
            }
            aliveAt.put(session, stampMillis);
            judge(command, verdict, id);
        }

        private void judge(InSession command, Verdict verdict, EntryId id) {
            Remembered before = executed.get(command.toString());
            if (verdict instanceof Verdict.Execute) {
                assertThat(before).as("executed before: %s", command).isNull();
                Remembered reply = new Remembered.Kept(id, Payload.utf8("x"));
                executed.put(command.toString(), reply);
                sessions = sessions.remember(command, reply);
                restored = restored.remember(command, reply);
            } else if (verdict instanceof Verdict.Repeat v) {
                boolean forgotten = v.what() instanceof Remembered.Lost;
                if (!forgotten) assertThat(v.what()).isEqualTo(before);
            } else {
                assertThat(((Verdict.Refuse) verdict).rejection())
                        .isInstanceOf(Rejection.SessionsFull.class);
                assertThat(before).as("remembered: %s", command).isNull();
            }
        }
    }

    @Test
    @DisplayName("C1 C2 whatever is sent, nothing is executed twice, and snapshots change nothing")
    void nothingIsExecutedTwice() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Run run = new Run(seed);
            for (long index = 1; index <= ENTRIES; index++) run.entry(index);
            assertThat(run.executed).as("seed %d", seed).isNotEmpty();
        }
    }
}
