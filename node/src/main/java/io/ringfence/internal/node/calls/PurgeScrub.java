package io.ringfence.internal.node.calls;

import com.typesafe.config.Config;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.postgres.ServerScrub;

/** Removes deleted rows from the files of a node's database. False if that is not embedded. */
record PurgeScrub() implements PartitionCalls.NodeCall<Boolean> {
    @Override
    public Boolean serve(NodePartitions<?, ?> node) {
        Config config = node.host().system().settings().config();
        if (!Journal.isEmbedded(config)) return false;
        ServerScrub.run(Journal.database(config));
        return true;
    }
}
