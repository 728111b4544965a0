package io.ringfence.internal.node.calls;

import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.protocol.internal.log.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * Asks a node whether its disk has room for the snapshots of an erasure. The marks of the disk keep
 * too little for the segments of a feed, and a replica without that room would take no further
 * snapshot. The response is empty, or says what is missing.
 *
 * @param rewrittenBytes for each partition, at most how much of its feed is written again
 */
record ErasureRoom(List<Long> rewrittenBytes) implements PartitionCalls.NodeCall<String[]> {
    @Override
    public String[] serve(NodePartitions<?, ?> node) {
        NodeDisk disk = NodeDisk.of(node.host().system());
        long ofFeeds = 0;
        long ofEntities = 0;
        for (int p = 0; p < rewrittenBytes.size(); p++) {
            Optional<GroupContext> replica = node.running(p).map(each -> each.shared());
            Optional<Snapshot> newest =
                    replica.flatMap(each -> each.published().replica())
                            .flatMap(view -> view.state().snapshot());
            if (newest.isEmpty()) continue;
            boolean twice =
                    disk.hasDatabase()
                            && ((EntityStorage) replica.get().storage()).files().hasSecondCopy();
            ofFeeds += (twice ? 2 : 1) * Math.min(rewrittenBytes.get(p), newest.get().feedBytes());
            ofEntities += (twice ? 2 : 1) * newest.get().stateBytes();
        }
        if (ofFeeds == 0 || disk.hasRoomFor(ofFeeds + ofEntities)) return new String[0];
        long mebibytes = ((ofFeeds + ofEntities) >> 20) + 1;
        return new String[] {
            ("%s needs room for %d MiB, to rewrite the files that have the events of these"
                 + " entities. Free or enlarge its disk, or erase fewer entities at a time")
                    .formatted(node.host().here(), mebibytes)
        };
    }
}
