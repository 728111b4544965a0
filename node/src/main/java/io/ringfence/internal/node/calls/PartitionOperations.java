package io.ringfence.internal.node.calls;

import io.ringfence.Group;
import io.ringfence.Registration;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.inspect.Timeline;
import io.ringfence.internal.replica.table.ReleaseCode;
import io.ringfence.internal.replica.table.ReplicaTable;
import io.ringfence.internal.replica.table.TableDefinition;
import io.ringfence.internal.replica.table.TableRelease;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * What the operators' routes and the Spring starter do with the partitions of a host. It stays
 * valid when the host replaces its actor system. Thread-safe.
 */
public final class PartitionOperations<C, R> {
    /** The placement table, which the host starts on each of its actor systems. */
    public interface Table {
        boolean isRunning();

        /** Calls {@code registering} on each actor system. Throws if the outbox has a handler. */
        Registration addHandler(String outbox, Supplier<Registration> registering);
    }

    private final Group<?, C, R> group;
    private final Optional<EntityMachine> entities;
    private final Table table;
    private final List<TableDefinition<?>> tables = new CopyOnWriteArrayList<>();
    private final Purge.Host purges = new Purge.Host(this::calls, this::writtenTables);
    private volatile Optional<NodePartitions<C, R>> current = Optional.empty();
    private volatile PartitionCalls calls;
    private volatile String url = "";

    public PartitionOperations(
            Group<?, C, R> group, Optional<EntityMachine> entities, Table table) {
        this.group = group;
        this.entities = entities;
        this.table = table;
    }

    /** Continues with the partitions on a new actor system. */
    public void moveTo(NodePartitions<C, R> node) {
        calls = new PartitionCalls(node);
        current = Optional.of(node);
    }

    /** The partitions on the latest actor system, which may have terminated. */
    public NodePartitions<C, R> latest() {
        return current.orElseThrow(() -> new IllegalStateException("the node is starting"));
    }

    /** The calls to the {@link #latest} partitions. */
    public PartitionCalls latestCalls() {
        return calls;
    }

    /** Where this node's server for operators is; empty without one. */
    public String url() {
        return url;
    }

    /** The partitions on the current actor system; empty while there is none. */
    public Optional<NodePartitions<C, R>> current() {
        return table.isRunning() ? current : Optional.empty();
    }

    /** The operator's calls to the {@link #current} partitions. */
    public Optional<PartitionCalls> calls() {
        return current().map(any -> calls);
    }

    /** Tells the other nodes where this node's server for operators is. */
    public void servedAt(String operatorUrl) {
        url = operatorUrl;
    }

    /** The names of the kinds of entity; empty for any other state machine. */
    public List<String> kindNames() {
        return entities.map(machine -> List.copyOf(machine.kindTypes().keySet())).orElse(List.of());
    }

    /** The kind of entity with that name, if the group has it. */
    public Optional<Kind<?, ?, ?, ?>> kind(String name) {
        return entities.stream()
                .flatMap(machine -> machine.kinds().all().stream())
                .filter(kind -> kind.name().equals(name))
                .findFirst();
    }

    /** Starts {@code HostedPartitions.purge}, and reports its progress. */
    public Purge startPurge(Duration within) {
        return Purge.start(purges, within);
    }

    /**
     * Starts {@code HostedPartitions.erase}, and reports its progress.
     *
     * @throws IllegalArgumentException if a kind or a key is invalid, or there is no key
     */
    public Purge startErasure(Map<String, ? extends Collection<String>> keys, Duration within) {
        Set<String> ids = new LinkedHashSet<>();
        keys.forEach(
                (kind, all) -> {
                    requireKind(kind);
                    all.forEach(key -> ids.add(EntityIds.of(kind, key)));
                });
        if (ids.isEmpty()) throw new IllegalArgumentException("an erasure needs at least one key");
        return Purge.erase(purges, ids, within);
    }

    /**
     * Starts {@code ringfence rewrite}, and reports its progress.
     *
     * @throws IllegalArgumentException if the group lacks the kind, or there is nothing to convert
     */
    public Purge startRewrite(String name, Rewrite.Goal goal, Duration within) {
        Kind<?, ?, ?, ?> kind = requireKind(name);
        if (goal == Rewrite.Goal.CONVERT && kind.states().last() == 1) {
            throw new IllegalArgumentException(
                    "the kind "
                            + name
                            + " has no migration, so there is nothing to convert. To remove an"
                            + " empty kind, add --remove");
        }
        return Purge.rewrite(purges, kind, goal, within);
    }

    private Kind<?, ?, ?, ?> requireKind(String name) {
        return kind(name)
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "the kind must be one of the group's: " + kindNames()));
    }

    /** A trial has none, because their databases belong to the group that it copies. */
    private List<TableDefinition<?>> writtenTables() {
        if (current.filter(node -> HostSetup.isTrial(node.host().system())).isPresent()) {
            return List.of();
        }
        return tables();
    }

    /** See {@code HostedPartitions.addTable}. */
    public Registration addTable(TableDefinition<?> definition) {
        var kind = definition.kindOf(group.name(), entities);
        if (tables.stream().anyMatch(each -> each.name().equals(definition.name()))) {
            throw new IllegalArgumentException(
                    "there is a table " + definition.name() + " already: each needs another name");
        }
        String code = ReleaseCode.of(kind.entity().getClass());
        Registration running =
                table.addHandler(
                        GroupEffects.TABLE + definition.name(),
                        () -> {
                            NodePartitions<C, R> node = current.orElseThrow();
                            if (HostSetup.isTrial(node.host().system())) return () -> {};
                            var release = new TableRelease(code, node::isRollingOut);
                            return node.onEachReplica(
                                    replica -> follow(definition, release, replica));
                        });
        tables.add(definition);
        return () -> {
            running.close();
            tables.remove(definition);
        };
    }

    private <S> Registration follow(
            TableDefinition<S> definition, TableRelease release, RunningReplica<C, R> replica) {
        GroupContext shared = replica.shared();
        int number = Integer.parseInt(shared.group().substring(group.name().length() + 1));
        return ReplicaTable.start(
                shared,
                replica.requester(),
                new Partition(number, group.partitions()),
                definition,
                definition.kindOf(group.name(), EntityMachine.in(replica.machine())),
                release);
    }

    /** The history of a kind, from the first of this node's tables that has one. */
    public Optional<Timeline> timeline(String kind) {
        return writtenTables().stream()
                .filter(each -> each.history().isPresent())
                .filter(each -> each.kindOf(group.name(), entities).name().equals(kind))
                .findFirst()
                .map(Timeline::new);
    }

    /** The tables that this node has. */
    public List<TableDefinition<?>> tables() {
        return List.copyOf(tables);
    }
}
