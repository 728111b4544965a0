package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import java.util.List;

/** The current content of a replica's database, even if only the database is running. */
record Tables(Login login) {
    private static final String DRAFT = "content_key LIKE 'draft:%'";

    static Tables of(Node node) {
        return new Tables(Login.to(node));
    }

    /** Events in the journal. */
    int events() {
        return login.column("SELECT sequence_number FROM event_journal WHERE NOT deleted").size();
    }

    /** The indexes of the complete and partial snapshots, in order. */
    List<Long> snapshots() {
        return login
                .column(
                        "SELECT DISTINCT log_index FROM ringfence_chunk WHERE NOT "
                                + DRAFT
                                + " ORDER BY 1")
                .stream()
                .map(Long::valueOf)
                .toList();
    }

    /** The names of snapshots that are being written, or were when their process exited. */
    List<String> drafts() {
        return login.column("SELECT DISTINCT content_key FROM ringfence_chunk WHERE " + DRAFT);
    }
}
