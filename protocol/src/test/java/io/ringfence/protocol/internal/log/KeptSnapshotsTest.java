package io.ringfence.protocol.internal.log;

import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Invariants;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeptSnapshotsTest {
    private static final Optional<Snapshot> NONE = Optional.empty();
    private static final Optional<Snapshot> AT_2 = Optional.of(snapshot("1/2"));
    private static final Optional<Snapshot> AT_4 = Optional.of(snapshot("1/4"));
    private static final String FIVE = "1/1 1/2 1/3 1/4 1/5";

    private static void assertRefused(
            Optional<Snapshot> newest, Optional<Snapshot> before, Optional<Snapshot> refused) {
        assertThatThrownBy(() -> new KeptSnapshots(newest, before, refused))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void snapshotsMustBeInOrderAndIncludeANewest() {
        assertRefused(NONE, AT_2, NONE);
        assertRefused(NONE, NONE, AT_2);
        assertRefused(AT_2, AT_4, NONE);
        assertRefused(AT_4, AT_4, NONE);
        assertRefused(AT_4, NONE, AT_2);
    }

    @Test
    void thePreviousSnapshotIsKeptIfTheLogReachesIt() {
        KeptSnapshots one = KeptSnapshots.only(AT_2.get());
        Log at = log(FIVE).compactUpTo(Index.of(2));
        assertThat(one.followedBy(AT_4.get(), at).before()).isEqualTo(AT_2);
        Log behind = log(FIVE).compactUpTo(Index.of(3));
        assertThat(one.followedBy(AT_4.get(), behind).before()).isEmpty();
    }

    private static ReplicaState voter(Log log, KeptSnapshots kept) {
        ReplicaState v = Replicas.voter(R2, 1, FIVE);
        return new ReplicaState(
                R2,
                v.incarnation(),
                v.founding(),
                v.admitted(),
                EntryId.ZERO,
                v.recovery(),
                v.term(),
                v.vote(),
                log,
                Index.of(4),
                kept);
    }

    @Test
    void aLogThatDoesNotReachThePreviousSnapshotIsAViolation() {
        Log behind = log(FIVE).compactUpTo(Index.of(3));
        assertThatThrownBy(() -> voter(behind, new KeptSnapshots(AT_4, AT_2, NONE)))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("a log goes on from the snapshot before the newest, too");
        Optional<Snapshot> beyond = Optional.of(snapshot("1/5"));
        assertThatThrownBy(() -> voter(log(FIVE), new KeptSnapshots(AT_4, NONE, beyond)))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("a snapshot that was refused was of what is committed");
    }

    @Test
    void onlyANewestSnapshotWithAPredecessorCanBeRefused() {
        ReplicaState alone = voter(log(FIVE), KeptSnapshots.only(AT_4.get()));
        assertThatThrownBy(
                        () -> alone.apply(new Event.SnapshotRefused(AT_4.get().id(), "it is torn")))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("only a newest snapshot with one before it is refused");
        ReplicaState both = voter(log(FIVE), new KeptSnapshots(AT_4, AT_2, NONE));
        assertThatThrownBy(
                        () -> both.apply(new Event.SnapshotRefused(AT_2.get().id(), "it is torn")))
                .isInstanceOf(Invariants.Violation.class);
        ReplicaState after = both.apply(new Event.SnapshotRefused(AT_4.get().id(), "it is torn"));
        assertThat(after.snapshots()).isEqualTo(new KeptSnapshots(AT_2, NONE, AT_4));
        assertThat(after.log()).isEqualTo(both.log());
    }
}
