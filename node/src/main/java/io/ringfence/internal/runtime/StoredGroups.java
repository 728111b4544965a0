package io.ringfence.internal.runtime;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.internal.config.Rosters;
import io.ringfence.internal.context.AwaitedGroups;
import io.ringfence.internal.partition.RestoreMark;
import io.ringfence.internal.partition.RestoredGroups;
import io.ringfence.internal.partition.StartCheck;
import io.ringfence.internal.partition.StoredPartitions;
import io.ringfence.internal.partition.StoredTable;
import io.ringfence.internal.replica.StoredState;
import io.ringfence.persistence.ChunkFailure;
import io.ringfence.persistence.ChunkStores;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.replica.ReplicaState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the groups of a starting node with its data, so that none starts with a wrong number of
 * partitions, or empty because a restore has left it out.
 */
public record StoredGroups(List<Group<?, ?, ?>> groups, Path directory, Config settings) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final String START_EMPTY = "ringfence.start-empty";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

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
                if (EventSourcedMachine.isPartitioned(group.machine())) {
                    checkPartitions(group, database, ownership);
                }
            }
            List<String> missing =
                    expected().stream()
                            .filter(group -> isAlone(group) && !stored(group, database).table())
                            .map(Group::name)
                            .toList();
            if (!missing.isEmpty()) throw new StartupException(notRestored(missing));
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

    /** The groups that must not be bootstrapped empty. The table of restored partitions is. */
    private List<Group<?, ?, ?>> expected() {
        RestoredGroups restored = new RestoredGroups(directory);
        restored.starting(names());
        Set<String> expected = restored.names();
        settings.getStringList(START_EMPTY).forEach(expected::remove);
        return groups.stream()
                .filter(group -> expected.contains(group.name()))
                .filter(group -> group.voters().contains(here().name()))
                .filter(group -> RestoreMark.read(directory, group.name()).isEmpty())
                .toList();
    }

    /**
     * Starts the groups, and holds back those that this node expects, until it knows whether any
     * replica has their data. A group without partitions is restored on one node only.
     *
     * @param start starts all groups on the actor system, and returns their handles in their order
     */
    public void start(ActorSystem<?> system, Supplier<List<GroupHandle<?, ?>>> start) {
        AwaitedGroups awaited = AwaitedGroups.of(system);
        expected().forEach(group -> awaited.await(group.name()));
        List<GroupHandle<?, ?>> handles = start.get();
        for (int i = 0; i < groups.size(); i++) {
            Group<?, ?, ?> group = groups.get(i);
            if (awaited.isAwaited(group.name())) poll(system, group, handles.get(i));
        }
    }

    private void poll(ActorSystem<?> system, Group<?, ?, ?> group, GroupHandle<?, ?> handle) {
        if (system.getWhenTerminated().toCompletableFuture().isDone()) return;
        AwaitedGroups awaited = AwaitedGroups.of(system);
        var unused =
                handle.cluster()
                        .handle((all, failure) -> failure == null && isDecided(group, all, awaited))
                        .thenAccept(
                                decided -> {
                                    if (decided) return;
                                    Callbacks.after(POLL_INTERVAL)
                                            .thenRun(() -> poll(system, group, handle));
                                });
    }

    private boolean isDecided(
            Group<?, ?, ?> group, List<ReplicaStatus> all, AwaitedGroups awaited) {
        if (all.stream().anyMatch(each -> each.groupId().isPresent() || hasEntries(each))) {
            awaited.found(group.name());
            return true;
        }
        List<String> empty =
                all.stream()
                        .filter(ReplicaStatus::reachable)
                        .filter(each -> each.replicaRole() == ReplicaRole.UNINITIALIZED)
                        .map(ReplicaStatus::replica)
                        .toList();
        if (!empty.containsAll(group.voters())) return false;
        awaited.refuse(group.name(), notRestored(List.of(group.name())));
        return true;
    }

    private static boolean hasEntries(ReplicaStatus replica) {
        return !replica.last().equals(EntryId.ZERO);
    }

    private String notRestored(List<String> missing) {
        return ("%1$s was restored from a backup, but has no data of the group %2$s, and neither"
                    + " has another node. Stop the nodes, and restore %2$s into the same data"
                    + " directories. If it is meant to be empty, start each restored node once with"
                    + " %3$s = [%2$s]")
                .formatted(here(), String.join(", ", missing), START_EMPTY);
    }
}
