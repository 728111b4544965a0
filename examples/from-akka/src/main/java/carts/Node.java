package carts;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;

/** One node, which runs the old service and a replica of Ringfence in the same actor system. */
record Node(Group<?, ?, ?> group, ReplicaHost<?, ?> host, Gate gate, HikariDataSource database)
        implements AutoCloseable {

    static Node start(Config overrides) throws InterruptedException {
        Config config =
                ConfigFactory.load(overrides.withFallback(ConfigFactory.defaultApplication()));
        var database = new HikariDataSource();
        database.setJdbcUrl(config.getString("carts.jdbc-url"));
        database.setMinimumIdle(1);

        String[] voters = config.getStringList("carts.voters").toArray(String[]::new);
        var group = Group.of("shop", new NewCart()).withPartitions(2).withVoters(voters);
        var system = new AtomicReference<ActorSystem<?>>();
        var host =
                ReplicaSetup.of(group, Path.of(config.getString("carts.directory")))
                        .withOverrides(overrides)
                        .withSystem(
                                setup -> {
                                    system.set(oldService(setup, database));
                                    return system.get();
                                })
                        .withOutbox(group, NewProjection.consumer(database))
                        .withOutbox(group, WayBack.consumer(database, system::get))
                        .start();
        return new Node(group, host, new Gate(database.getJdbcUrl()), database);
    }

    /** The host calls this again after the cluster has downed this node. */
    private static ActorSystem<?> oldService(ActorSystemSetup setup, DataSource database) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "carts", setup);
        OldCart.start(system);
        OldProjection.start(system, database);
        return system;
    }

    Carts carts() {
        return new Carts(gate, host);
    }

    String jdbcUrl() {
        return database.getJdbcUrl();
    }

    @Override
    public void close() {
        gate.close();
        host.close();
        database.close();
    }
}
