package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.node.partition.StartCheck;
import io.ringfence.internal.node.partition.StoredPartitions;
import io.ringfence.internal.node.partition.StoredTable;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the groups of a starting node with its data, so that none starts with a wrong number of
 * partitions.
 */
public record StoredGroups(List<Group<?, ?, ?>> groups, Path directory, Config settings) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private ReplicaId here() {
        return ReplicaId.of(settings.getString("ringfence.replica"));
    }

    private List<String> names() {
        return groups.stream().map(Group::name).toList();
    }

    /**
     * Checks what needs no other node, before the first actor system starts. Blocks.
     *
     * @throws StartupException with the cause and the remedy
     */
    public void check(Database database, Ownership ownership) {
        try {
            for (Group<?, ?, ?> group : groups) {
                if (EventSourcedMachine.isPartitioned(Groups.machine(group))) {
                    checkPartitions(group, database, ownership);
                }
            }
        } catch (CompletionException | ChunkFailure.Unavailable e) {
            LOG.warn("the journal is not readable yet, so it is checked later: {}", e.toString());
        }
    }

    private void checkPartitions(Group<?, ?, ?> group, Database database, Ownership ownership) {
        Function<String, ReplicaState> state =
                name -> StoredState.read(name, here(), settings, database);
        StoredPartitions stored = stored(group, database);
        ChunkStores chunks = ChunkStores.of(Journal.configure(settings, database));
        int placed =
                stored.table()
                        ? StoredTable.partitions(
                                state.apply(group.name()),
                                () -> chunks.open(group.name(), here(), ownership))
                        : 0;
        new StartCheck(stored, group.partitions(), group.voters())
                .require(placed, isAlone(group), name -> state.apply(name).isRecoverySource());
    }

    private StoredPartitions stored(Group<?, ?, ?> group, Database database) {
        return StoredPartitions.of(
                new StoredPartitions.Place(group.name(), here(), directory, database), names());
    }

    private boolean isAlone(Group<?, ?, ?> group) {
        return group.voters().size() == 1 && !Rosters.mayHavePeers(settings);
    }
}
