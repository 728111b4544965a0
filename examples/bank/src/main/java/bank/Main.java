package bank;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** One node of the bank. Its settings are in {@code application.conf}. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config settings = ConfigFactory.load().getConfig("bank");

        var bank =
                Group.of("bank", new Account(), new Transfer())
                        .withPartitions(settings.getInt("partitions"))
                        .withVoters(settings.getString("voters").split(",", -1));
        var approvals =
                EntityOutbox.each(
                        "approvals",
                        Transfer.Held.class,
                        (id, next) -> {
                            // A real bank would send this to the payer's phone.
                            System.out.println("Approve " + id + " by " + next.event().until());
                            return Optional.empty();
                        });
        var reports = new HikariDataSource();
        reports.setJdbcUrl(settings.getString("reports-url"));
        reports.setMaximumPoolSize(2);
        reports.setConnectionTimeout(5_000);
        var accounts =
                StateTable.of("accounts", Account.class, reports).withHistory(Duration.ofDays(90));
        var host =
                ReplicaSetup.of(bank, Path.of(settings.getString("directory")))
                        .withOutbox(bank, approvals)
                        .withTable(bank, accounts)
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .start();

        var operators = OperatorHttp.start(host, "127.0.0.1", settings.getInt("operator-port"));
        new Web(
                        host.entities(Account.class),
                        host.entities(Transfer.class),
                        new Reports(reports),
                        URI.create(operators.urlAt("127.0.0.1")))
                .listen(settings.getInt("port"));
    }
}
