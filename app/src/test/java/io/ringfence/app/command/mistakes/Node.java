package io.ringfence.app.command.mistakes;

import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.app.command.mistakes.Scenario.Layout;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ServingState;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A machine that runs the service. The operator may change its fields while it is stopped. */
final class Node {
    final String id;
    final String address = "127.0.0.1:" + TestPorts.free();
    Layout layout;
    Path directory;
    Optional<Database> database = Optional.empty();
    Config settings = ConfigFactory.empty();

    private final Map<String, Group<?, ?, ?>> groups = new LinkedHashMap<>();
    private ReplicaHost<?, ?> host;
    private OperatorHttp http;
    private Optional<String> refusedStart = Optional.empty();

    Node(String id, Layout layout) {
        this.id = id;
        this.layout = layout;
    }

    void start(List<String> names, List<String> seeds) {
        for (String name : names) {
            Group<?, ?, ?> group = Group.of(name, new Account());
            groups.put(name, group.withPartitions(layout.partitions()).withVoters(layout.nodes()));
        }
        ReplicaSetup<?, ?> setup =
                ReplicaSetup.of(groups.get(names.get(0)), directory)
                        .withOverrides(settings.withFallback(TestSettings.INSPECTED))
                        .withNode(id, address)
                        .withSeeds(seeds.toArray(String[]::new));
        for (String name : names.subList(1, names.size())) {
            setup = setup.withGroup(groups.get(name));
        }
        if (database.isPresent()) setup = setup.withDatabase(database.get());
        try {
            host = setup.start();
            http = OperatorHttp.start(host, "127.0.0.1", 0);
        } catch (StartupException e) {
            refusedStart = Optional.of(e.getMessage());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    boolean runs() {
        return host != null && !host.whenEnded().toCompletableFuture().isDone();
    }

    /** Why the last start has failed, or the node or one of its groups does not go on. */
    Optional<String> refusal() {
        if (host == null) return refusedStart;
        for (HostedGroup<?, ?> group : host.groups()) {
            ServingState state = group.serving();
            if (state instanceof ServingState.Poisoned failed) return Optional.of(failed.cause());
            if (state instanceof ServingState.NotServing waits
                    && waits.reason().contains("is not initialized")) {
                return Optional.of(waits.reason());
            }
        }
        return runs() ? Optional.empty() : Optional.of(readiness());
    }

    boolean isReady() {
        return runs() && host.readiness().toCompletableFuture().join().ready();
    }

    String readiness() {
        return host.readiness().toCompletableFuture().join().reason();
    }

    /** Whether those nodes are members of this one's cluster. */
    boolean hasMet(List<Node> others) {
        String members = Cluster.get(host.system()).state().members().mkString();
        return others.stream().allMatch(other -> members.contains(other.address));
    }

    EntityClient<Account.Book, Account.Command, Boolean> accounts(String group) {
        return host.entities(groups.get(group), Account.class);
    }

    String url(String group) {
        return http.urlAt("127.0.0.1") + "/groups/" + group;
    }

    /** The node does not leave the cluster, or hand over its leaders. */
    void crash() {
        if (host != null) host.system().terminate();
    }

    void stop() {
        refusedStart = Optional.empty();
        if (host == null) return;
        http.close();
        host.close();
        host = null;
    }

    @Override
    public String toString() {
        return id + " in " + directory.getFileName();
    }
}
