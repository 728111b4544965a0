package io.ringfence.multijvm.resync;

import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import java.util.List;

/** What the replica of a node has in its database just now, also when only that runs. */
record Tables(Login login) {
    private static final String DRAFT = "content_key LIKE 'draft:%'";

    static Tables of(Node node) {
        return new Tables(Login.to(node));
    }

    /** Events in the journal. */
    int events() {
        return login.column("SELECT sequence_number FROM event_journal WHERE NOT deleted").size();
    }

    /** The indexes of the entries at which there are snapshots, or pieces of some, in order. */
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

    /** The names of snapshots that are being written, or were when their process ended. */
    List<String> drafts() {
        return login.column("SELECT DISTINCT content_key FROM ringfence_chunk WHERE " + DRAFT);
    }
}
