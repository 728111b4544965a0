package workshop;

import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.http.OperatorHttp;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.Suite;
import java.nio.file.Path;
import java.util.Arrays;

/** A node of a workshop: it counts orders in one group, and keeps tools in another. */
public final class Main {
    private static final String[] REPLICAS = {"r1", "r2", "r3"};

    private Main() {}

    /**
     * @param arguments the replica, its directory and address, the port for operators, and the
     *     addresses of all nodes
     */
    public static void main(String[] arguments) throws InterruptedException {
        String replica = arguments[0];
        int port = Integer.parseInt(arguments[3]);
        String settings = "ringfence.status.page = \"http://127.0.0.1:%d\"";
        var host =
                ReplicaSetup.of(
                                Group.of("orders", AtomicCounter.machine()).withVoters(REPLICAS),
                                Path.of(arguments[1]))
                        .withGroup(Group.of("tools", Suite.machine()).withVoters(REPLICAS))
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .withOverrides(ConfigFactory.parseString(settings.formatted(port)))
                        .withNode(replica, arguments[2])
                        .withSeeds(Arrays.copyOfRange(arguments, 4, arguments.length))
                        .start();
        OperatorHttp.start(host, "127.0.0.1", port);
    }
}
