package io.ringfence.internal.node.calls;

import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.postgres.PlannerStatistics;

/** Replaces the statistics of a node's external journal. The response says which stay. */
record JournalSamples() implements PartitionCalls.NodeCall<String[]> {
    @Override
    public String[] serve(NodePartitions<?, ?> node) {
        return PlannerStatistics.resampleJournal(
                        Journal.database(node.host().system().settings().config()))
                .toArray(String[]::new);
    }
}
