package io.ringfence.internal.node.runtime;

import akka.actor.AddressFromURIString;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.internal.replica.config.ConfigLists;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node whose directory was restored with {@code --trial} out of every cluster, whatever its
 * settings are (ADR 0043). Other nodes and clients would take it for the successor of their group.
 *
 * @param address a free port on the loopback interface, which is the node's only seed
 */
public record Trial(HostPort address) {
    public static final String HOST = "127.0.0.1";

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final String SEEDS = "akka.cluster.seed-nodes";

    /** Empty for any other data directory. */
    public static Optional<Trial> of(Path directory) {
        if (!DataDirectory.isTrial(directory)) return Optional.empty();
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return Optional.of(new Trial(new HostPort(HOST, free.getLocalPort())));
        } catch (IOException e) {
            throw new StartupException("the trial finds no free port on " + HOST + ": " + e, e);
        }
    }

    /**
     * Replaces the settings by which a node finds others, or is found. Cluster Bootstrap does
     * nothing on a node with seeds, and discovery looks for Akka Management at its usual port.
     */
    public Config over(Config settings) {
        Config own =
                ConfigFactory.parseString(
                        """
                        akka.remote.artery {
                          canonical { hostname = "%s", port = %d }
                          bind { hostname = "", port = "" }
                        }
                        akka.cluster { min-nr-of-members = 1, role {} }
                        akka.management.http { port = 0, bind-port = 0 }
                        ringfence { join = off, reader = off, status.page = "" }
                        """
                                .formatted(HOST, address.port()));
        Config all = own.withFallback(settings.withoutPath("akka.cluster.role"));
        return ConfigLists.with(all, SEEDS, List.of("akka://" + systemOf(all) + "@" + address));
    }

    private static String systemOf(Config settings) {
        return settings.getStringList(SEEDS).stream()
                .findFirst()
                .map(seed -> AddressFromURIString.parse(seed).system())
                .orElse("ringfence");
    }

    /** The program with these settings, in a cluster of its own. */
    public NodeProgram isolate(NodeProgram program) {
        return new Isolated(this, program);
    }

    private record Isolated(Trial trial, NodeProgram program) implements NodeProgram {
        @Override
        public void open(Path directory) throws InterruptedException {
            program.open(directory);
        }

        @Override
        public Config settings(List<HostPort> seeds, String own) {
            return trial.over(program.settings(seeds, own));
        }

        @Override
        public boolean suppliesSystem() {
            return program.suppliesSystem();
        }

        @Override
        public boolean isTrial() {
            return true;
        }

        @Override
        public void check(Database database, Ownership ownership) {
            program.check(database, ownership);
        }

        /** An application without seeds may have given its actor system any name. */
        @Override
        public ActorSystem<?> create(ActorSystemSetup setup) {
            ActorSystem<?> system = program.create(setup);
            if (!system.name().equals(systemOf(system.settings().config()))) {
                Cluster cluster = Cluster.get(system);
                cluster.manager().tell(Join.create(cluster.selfMember().address()));
            }
            return system;
        }

        @Override
        public void started(ActorSystem<?> system) {
            LOG.warn(
                    "this node is a trial of a backup: it runs no outbox handler and no leader"
                            + " task, uses the embedded database, and is alone in a cluster at {}",
                    trial.address());
            program.started(system);
        }

        @Override
        public List<HostPort> nodes() {
            return List.of(trial.address());
        }

        @Override
        public void close() {
            program.close();
        }
    }
}
