package io.ringfence.app.command.local;

import io.ringfence.app.StoppedNode;
import io.ringfence.app.command.support.BackupSet;
import io.ringfence.protocol.partition.RecoveryRules;
import java.io.IOException;
import java.util.UUID;

/** Starts a node's replica of the placement table for a restored {@link BackupSet}. */
final class TableRestore {
    private TableRestore() {}

    static void write(BackupSet set, StoppedNode node) throws IOException {
        String nonce = UUID.randomUUID().toString();
        node.write(
                set.group(),
                empty -> RecoveryRules.restoreTable(nonce, System.currentTimeMillis()));
    }
}
