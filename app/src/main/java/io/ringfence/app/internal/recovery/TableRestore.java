package io.ringfence.app.internal.recovery;

import io.ringfence.api.internal.Partition;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.partition.RecoveryRules;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Starts a node's replica of the placement table for a restored {@link BackupSet}. */
final class TableRestore {
    private TableRestore() {}

    static void write(BackupSet set, StoppedNode node) throws IOException {
        String nonce = UUID.randomUUID().toString();
        long now = System.currentTimeMillis();
        // A group has one recovery source, and exactly one node has restored the first partition.
        if (!node.state(Partition.name(set.group(), 0)).isRecoverySource()) {
            node.write(set.group(), empty -> RecoveryRules.restoreTable(nonce, now));
            return;
        }
        List<LogPosition> saved = new ArrayList<>();
        for (int p = 0; p < set.digests().size(); p++) {
            try (DataInputStream in = set.open(p)) {
                saved.add(BackupHeader.read(in).snapshot().position());
            }
        }
        GroupId table = new GroupId(set.group(), nonce);
        node.write(
                set.group(),
                empty -> RecoveryRules.restoreRelease(table, empty.replica(), saved, now));
    }
}
