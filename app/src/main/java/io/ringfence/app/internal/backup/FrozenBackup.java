package io.ringfence.app.internal.backup;

import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.BackupRecords;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.partition.Handover;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A backup whose partitions were all frozen and drained, so that it can be divided anew.
 *
 * @param headers by partition
 * @param written the positions of each partition's read models
 * @param feeds by partition
 */
public record FrozenBackup(
        BackupSet set,
        List<BackupHeader> headers,
        List<SortedMap<String, EventId>> written,
        List<Feed> feeds) {
    /** Empty unless all partitions were frozen and drained, and had the same release active. */
    public static Optional<FrozenBackup> of(BackupSet set) throws IOException {
        List<BackupHeader> headers = new ArrayList<>();
        List<SortedMap<String, EventId>> written = new ArrayList<>();
        List<Feed> feeds = new ArrayList<>();
        for (int p = 0; p < set.digests().size(); p++) {
            try (DataInputStream in = set.open(p)) {
                BackupHeader header = BackupHeader.read(in);
                PendingEffects effects =
                        BackupRecords.read(in, header.chunks(), bytes -> {}).effects();
                if (!effects.isFrozen() || !effects.outboxes().isEmpty()) return Optional.empty();
                headers.add(header);
                written.add(effects.written());
                feeds.add(effects.feed());
            }
        }
        return Optional.of(new FrozenBackup(set, headers, written, feeds))
                .filter(all -> Handover.isDrained(all.feeds()))
                .filter(all -> Handover.haveOneRelease(all.positions()));
    }

    public List<LogPosition> positions() {
        return headers.stream().map(each -> each.snapshot().position()).toList();
    }
}
