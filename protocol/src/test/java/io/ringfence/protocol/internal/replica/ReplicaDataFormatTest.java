package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.entriesIn;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica replays an old data format, and takes no snapshot before the conversion. */
class ReplicaDataFormatTest {
    private static final String OLD = "1/1 1/2 1/3 1/4 1/5 1/6 1/7 1/8";
    private static final List<Entry> CONVERSION =
            List.of(
                    Entry.of(id("5/9"), 9, new Content.VersionRaised(1, Feature.OLDEST_FORMAT)),
                    Entry.of(id("5/10"), 9, new Content.SnapshotMarker()));

    private final ReplicaScene r2 =
            ReplicaScene.takingAndFollowing(5, "", 0)
                    .on(append(5, L1, "0/0", entriesIn(4, OLD), 8));

    @Test
    void theFirstSnapshotIsThatOfTheConversion() {
        assertThat(r2.actions(Action.TakeFingerprint.class)).isNotEmpty();
        assertThat(r2.actions(Action.TakeSnapshot.class)).isEmpty();
        assertThat(r2.limited(100).relief(8, true)).isEmpty();

        r2.on(append(5, L1, "1/8", CONVERSION, 10));

        assertThat(r2.actions(Action.TakeSnapshot.class))
                .containsExactly(new Action.TakeSnapshot(r2.state().log().position(Index.of(10))));
    }

    @Test
    void aFullLogTakesEntriesUntilTheConversionIsCommitted() {
        r2.limited(100).on(append(5, L1, "1/8", CONVERSION, 8));
        assertThat(r2.state().log().lastId()).isEqualTo(id("5/10"));

        r2.on(append(5, L1, "5/10", List.of(), 10)).on(append(5, L1, "5/10", entries("5/11"), 10));
        assertThat(r2.state().log().lastId()).isEqualTo(id("5/10"));
    }

    @Test
    void aDamagedOldSnapshotIsNotTakenAgain() {
        Snapshot before = Replicas.snapshot(r2.state().log().position(Index.of(4)));
        Snapshot newest = Replicas.snapshot(r2.state().log().position(Index.of(8)));
        List<Event> taken =
                List.of(
                        new Event.SnapshotTaken(before, before.at()),
                        new Event.SnapshotTaken(newest, before.at()));

        ReplicaScene restarted =
                ReplicaScene.taking(ReplicaRules.fold(r2.state(), taken))
                        .on(new Local.Recovered())
                        .on(new Local.SnapshotLost(newest.id(), "damaged"))
                        .on(new Local.FingerprintTaken(before.fingerprint()));

        assertThat(restarted.actions()).contains(new Action.Apply(Index.of(8)));
        assertThat(restarted.actions(Action.TakeSnapshot.class)).isEmpty();
    }

    @Test
    void aRecoverySourceConvertsItsOwnLog() {
        ReplicaScene source = r2.on(new Local.FoundAnew("n", false, 1_000)).restarted();

        source.on(new Local.Recovered());

        assertThat(source.actions()).startsWith(new Action.Apply(Index.of(9)));
        assertThat(source.actions(Action.TakeSnapshot.class))
                .extracting(action -> action.at().format())
                .containsExactly(Feature.OLDEST_FORMAT);
    }
}
