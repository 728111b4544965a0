package io.ringfence.protocol.internal.log;

import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The data format at each position in a log. */
class LogDataFormatTest {
    private static final Log LOG =
            append(
                    Log.EMPTY,
                    new Content.VersionRaised(1),
                    new Content.NoOp(),
                    new Content.VersionRaised(1, 1),
                    new Content.NoOp());

    private static Log append(Log log, Content... contents) {
        Log longer = log;
        for (Content content : contents) {
            EntryId next = EntryId.of(1, longer.lastId().index().value() + 1);
            longer = longer.append(List.of(Entry.of(next, 5, content)));
        }
        return longer;
    }

    @Test
    void theFormatIsActiveFromItsEntryOn() {
        assertThat(LOG.position(Index.of(2)).format()).isZero();
        assertThat(LOG.position(Index.of(3)).format()).isEqualTo(1);
        assertThat(LOG.format()).isEqualTo(1);
    }

    @Test
    void theFormatIsDiscardedWithItsEntry() {
        assertThat(LOG.truncateAfter(Index.of(2)).format()).isZero();
        assertThat(LOG.truncateAfter(Index.of(3)).format()).isEqualTo(1);
    }

    @Test
    void aCompactedLogKeepsTheFormat() {
        assertThat(LOG.compactUpTo(Index.of(2)).origin().format()).isZero();
        assertThat(LOG.compactUpTo(Index.of(2)).format()).isEqualTo(1);
        Log compacted = append(LOG.compactUpTo(Index.of(4)), new Content.NoOp());
        assertThat(compacted.format()).isEqualTo(1);
        assertThat(compacted.position(Index.of(5)).format()).isEqualTo(1);
    }

    @Test
    void aRestoredOrRecoveredGroupKeepsTheFormat() {
        LogPosition position = LOG.position(Index.of(4));
        assertThat(position.movedTo(id("9/9")).format()).isEqualTo(1);
        assertThat(GroupRecovery.asFirstEntry(snapshot(position), 7).position().format())
                .isEqualTo(1);
    }

    @Test
    void positionsInDifferentFormatsDisagree() {
        Log other = append(LOG.truncateAfter(Index.of(2)), new Content.NoOp());
        assertThat(LOG.position(Index.of(3)).agreesWith(other.position(Index.of(3)))).isFalse();
    }

    @Test
    void neitherTheFormatNorTheVersionFallsAndOneOfThemRises() {
        assertThatThrownBy(() -> append(LOG, new Content.VersionRaised(2, 0)))
                .hasMessageContaining("data formats never fall");
        assertThatThrownBy(() -> append(LOG, new Content.VersionRaised(1, 1)))
                .hasMessageContaining("versions rise");
        Log second = append(LOG, new Content.VersionRaised(2, 1));
        assertThatThrownBy(() -> append(second, new Content.VersionRaised(1, 2)))
                .hasMessageContaining("versions rise");
    }
}
