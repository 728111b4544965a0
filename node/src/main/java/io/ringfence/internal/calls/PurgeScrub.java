package io.ringfence.internal.calls;

import com.typesafe.config.Config;
import io.ringfence.internal.partition.NodePartitions;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.postgres.ServerScrub;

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
