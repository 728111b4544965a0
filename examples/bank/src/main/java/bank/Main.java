package bank;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;

/** One node of the bank. Its settings are in {@code application.conf}. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config settings = ConfigFactory.load().getConfig("bank");

        var accounts =
                Group.of("accounts", new Accounts())
                        .withPartitions(8)
                        .withVoters("r1", "r2", "r3", "r4");
        var host =
                ReplicaSetup.of(accounts, Path.of(settings.getString("directory")))
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .start();

        var operators = OperatorHttp.start(host, "127.0.0.1", settings.getInt("operator-port"));
        new Web(host.partitioned(accounts), URI.create(operators.urlAt("127.0.0.1")))
                .listen(settings.getInt("port"));
    }
}
