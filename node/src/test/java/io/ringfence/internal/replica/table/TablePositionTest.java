package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.context.TableLag;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Log;
import org.junit.jupiter.api.Test;

/** The lag of a table whose next entry is not in the log. */
class TablePositionTest {
    private static TableLag lag(Progress progress, long applied) {
        return new TablePosition("shop", null, 1, "layout", "code", false, progress, null)
                .lag(Index.of(applied), Log.EMPTY);
    }

    @Test
    void aTableThatHasNoEntryYetHasALag() {
        assertThat(lag(Progress.NONE, 0)).isEqualTo(TableLag.NONE);
        assertThat(lag(Progress.NONE, 3).entries()).isEqualTo(3);
        assertThat(lag(Progress.NONE, 3).oldest()).contains(EntryId.ZERO);
    }

    @Test
    void aTableLacksTheEntriesAfterItsPosition() {
        TableLag lag = lag(Progress.at(EntryId.of(2, 7), 100), 9);

        assertThat(lag.entries()).isEqualTo(2);
        assertThat(lag.oldest()).contains(EntryId.of(2, 8));
    }
}
