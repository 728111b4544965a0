package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.ids;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.Replicas.voter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * A replica that knows the first two entries of its log to be committed, and drops what follows.
 */
@DisplayName("F11 uncommitted entries that are discarded for a leader's log are reported")
class DiscardedTest {
    private static final ReplicaState STATE =
            voter(R2, 5, Optional.of(L1), "1/1 1/2 1/3 2/4 2/5", 2);

    private static void assertDiscarded(Event event, String replaced, String doubtful) {
        Optional<Discarded> by = Discarded.by(event, STATE, STATE.commitIndex());
        assertThat(by).contains(new Discarded(ids(replaced), ids(doubtful)));
        assertThat(by.get().count()).isEqualTo(ids(replaced).size() + ids(doubtful).size());
    }

    private static void assertNothing(Event event, long commit) {
        assertThat(Discarded.by(event, STATE, Index.of(commit))).isEmpty();
    }

    private static Event append(String previous, String entries) {
        return new Event.EntriesAppended(id(previous), entries(entries), Index.ZERO);
    }

    @Test
    void aConflictingAppendDiscardsEntries() {
        assertDiscarded(append("1/3", "5/4"), "2/4 2/5", "");
        assertNothing(append("2/5", "5/6"), 2);
    }

    @Test
    void anInstalledSnapshotDiscardsEntries() {
        assertDiscarded(new Event.SnapshotInstalled(snapshot("5/4")), "2/4 2/5", "1/3");
        assertDiscarded(new Event.SnapshotInstalled(snapshot("5/9")), "", "1/3 2/4 2/5");
        // An entry of the snapshot's epoch is part of the snapshot.
        assertNothing(new Event.SnapshotInstalled(snapshot("2/9")), 2);
        assertNothing(new Event.SnapshotInstalled(snapshot("2/4")), 2);
        assertNothing(new Event.SnapshotInstalled(snapshot("5/9")), 5);
    }

    @Test
    void aRebuildDiscardsEntries() {
        assertDiscarded(new Event.RebuildStarted(FOUNDING), "", "1/3 2/4 2/5");
        assertNothing(new Event.RebuildStarted(FOUNDING), 5);
        assertNothing(new Event.RebuildStarted(FOUNDING), 9);
    }

    @Test
    void otherEventsDiscardNothing() {
        assertNothing(new Event.Quarantined("damage"), 2);
        assertNothing(new Event.TermAdvanced(Term.of(6)), 2);
    }
}
