package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Moment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ReplicaClockTest {
    private static final Event APPENDED =
            new Event.EntriesAppended(EntryId.ZERO, Replicas.entries("1/1 1/2"), Index.ZERO);

    private static ClockReading vote(ReplicaClock clock, String last, long wallMillis) {
        Response vote =
                new Response.Granted(
                        asVoter(R2),
                        Term.of(2),
                        L1,
                        id(last),
                        Optional.empty(),
                        Index.ZERO,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        Response sent = clock.addTo(vote, new Moment(900, wallMillis));
        return ((Response.Granted) sent).clock().orElseThrow();
    }

    @Test
    void aVoteHasTheWallClockAndTheAgeOfTheLastEntry() {
        ReplicaClock clock =
                ReplicaClock.NONE
                        .after(List.of(APPENDED), 200)
                        .after(List.of(new Event.VoteGranted(Term.of(2), L1)), 800);

        assertThat(vote(clock, "1/2", 77)).isEqualTo(new ClockReading(77, OptionalLong.of(700), 0));
    }

    @Test
    void anEntryFromTheJournalOrFromASnapshotHasNoAge() {
        ReplicaClock installed =
                ReplicaClock.NONE.after(
                        List.of(APPENDED, new Event.SnapshotInstalled(Replicas.snapshot("1/8"))),
                        200);

        assertThat(vote(ReplicaClock.NONE, "1/2", 77).lastEntryAgeMillis()).isEmpty();
        assertThat(vote(installed, "1/8", 77).lastEntryAgeMillis()).isEmpty();
    }

    @Test
    void aWallClockOutOfRangeDoesNotStopTheReplica() {
        assertThat(vote(ReplicaClock.NONE, "1/2", -5).wallMillis()).isZero();
        assertThat(vote(ReplicaClock.NONE, "1/2", Long.MAX_VALUE).wallMillis()).isPositive();
    }
}
