package io.ringfence.together;

import static io.ringfence.TestMember.TIMEOUT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.entities.Shop;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.together.Jobs.Command;
import io.ringfence.together.Jobs.Reply;
import io.ringfence.together.Scenario.Way;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The nodes of one scenario in this JVM. Each has a PostgreSQL, and a replica of each partition.
 */
final class Nodes implements AutoCloseable {
    record Replica(
            int partition,
            GroupHandle<Command, Reply> handle,
            GroupContext context,
            Map<Way, Handler> handlers) {
        PendingEffects effects() {
            return context.effects().pending();
        }

        String name() {
            return context.group() + " on " + context.replica();
        }
    }

    private final Scenario scenario;
    private final Jobs jobs;
    private final Faults faults;
    private final Group<?, Command, Reply> group;
    private final Group<?, ?, ?> shop;
    private final Orders orders = new Orders();
    private final Disks disks = new Disks();
    private final List<Path> directories = new ArrayList<>();
    private final MeterRegistry meters = new SimpleMeterRegistry();

    private final List<Replica> replicas = new ArrayList<>();
    private final TestHosts hosts;
    private final Path root;

    Nodes(Scenario scenario, Jobs jobs, Faults faults, Path root) {
        Config settings =
                ConfigFactory.parseString(scenario.settings()).withFallback(TestSettings.REPLICA);
        this.hosts = new TestHosts(root, settings, scenario.nodeNames().subList(0, 1));
        this.root = root;
        this.scenario = scenario;
        this.jobs = jobs;
        this.faults = faults;
        this.group =
                Group.of("jobs", jobs)
                        .withPartitions(scenario.partitions())
                        .withVoters(scenario.nodeNames().toArray(String[]::new));
        this.shop = Shop.group().withVoters(scenario.nodeNames().toArray(String[]::new));
    }

    void start() {
        for (String node : scenario.nodeNames()) {
            directories.add(root.resolve(node));
            disks.add(root.resolve(node));
            hosts.start(
                    hosts.setup(node, group, root.resolve(node).resolve("data"))
                            .withGroup(shop)
                            .withOutbox(shop, orders.outbox(faults))
                            .withMetrics(meters));
        }
        emptyHeaps();
        for (ReplicaHost<?, ?> host : hosts.running()) {
            for (int p = 0; p < scenario.partitions(); p++) addReplica(host, p);
        }
        orders.open(hosts.running().get(0));
    }

    private void addReplica(ReplicaHost<?, ?> host, int partition) {
        GroupHandle<Command, Reply> handle = TestHosts.replica(host, group, partition);
        GroupContext context = Contexts.of(handle);
        Map<Way, Handler> handlers = new EnumMap<>(Way.class);
        for (Way outbox : Way.OUTBOXES) {
            handlers.put(outbox, new Handler(outbox, context, jobs, faults));
            handle.deliver(jobs, handlers.get(outbox).outbox(scenario));
        }
        replicas.add(new Replica(partition, handle, context, handlers));
    }

    /** Node by node, and for each node in the order of the partitions. */
    List<Replica> replicas() {
        return replicas;
    }

    /** The client of the last node. */
    HostedPartitions<Command, Reply> client() {
        return hosts.running().get(hosts.running().size() - 1).partitioned(group);
    }

    MeterRegistry meters() {
        return meters;
    }

    void fillHeap(int node, int percent) {
        NodeHeap.of(hosts.running().get(node).system()).assumePercent(percent);
    }

    void emptyHeaps() {
        for (int node = 0; node < hosts.running().size(); node++) fillHeap(node, 10);
    }

    Orders orders() {
        return orders;
    }

    void fillDisk(int node, int freeMebibytes) throws SQLException {
        disks.leave(directories.get(node), hosts.running().get(node), freeMebibytes);
    }

    void emptyDisks() {
        List<ReplicaHost<?, ?>> all = hosts.running();
        for (int n = 0; n < all.size(); n++) disks.free(directories.get(n), all.get(n));
    }

    Disks disks() {
        return disks;
    }

    /** No node can write its journal meanwhile. */
    void withHungDatabases(Runnable meanwhile) throws SQLException {
        List<Connection> locks = new ArrayList<>();
        try {
            for (ReplicaHost<?, ?> host : hosts.running()) {
                Connection sql =
                        Journal.database(host.system().settings().config()).connect(TIMEOUT);
                locks.add(sql);
                sql.setAutoCommit(false);
                try (Statement statement = sql.createStatement()) {
                    statement.execute(
                            "SET idle_in_transaction_session_timeout = 0; SET lock_timeout = 0;"
                                    + " SET statement_timeout = 0;"
                                    + " LOCK TABLE event_journal IN EXCLUSIVE MODE");
                }
            }
            meanwhile.run();
        } finally {
            for (Connection sql : locks) sql.close();
        }
    }

    @Override
    public void close() {
        faults.end();
        hosts.close();
        disks.close();
    }
}
