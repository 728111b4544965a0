package io.ringfence.benchmarks.sharding;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.util.List;
import java.util.Map;

/** A member of the cluster. Its tuning is in {@code application.conf}. */
public final class ShardingNode {
    static final String SYSTEM = "sharding";
    private static final String SERVER = "server";

    private ShardingNode() {}

    /** Runs a server. Takes its port, and a file with the seed nodes and the database. */
    public static void main(String[] arguments) {
        start(
                Integer.parseInt(arguments[0]),
                SERVER,
                ConfigFactory.parseFile(new File(arguments[1])));
    }

    /** A member with another role than that of the servers gets a proxy. */
    static ActorSystem<Void> start(int port, String role, Config cluster) {
        Config own =
                ConfigFactory.parseMap(
                        Map.of(
                                "akka.remote.artery.canonical.port",
                                port,
                                "akka.cluster.roles",
                                List.of(role)));
        ActorSystem<Void> system =
                ActorSystem.create(
                        Behaviors.empty(),
                        SYSTEM,
                        own.withFallback(cluster).withFallback(ConfigFactory.load()));
        ClusterSharding.get(system)
                .init(
                        Entity.of(ValueEntity.TYPE, entity -> new ValueEntity(entity.getEntityId()))
                                .withRole(SERVER));
        ClusterSharding.get(system)
                .init(
                        Entity.of(
                                        AccountEntity.TYPE,
                                        entity -> new AccountEntity(entity.getEntityId()))
                                .withRole(SERVER));
        return system;
    }
}
