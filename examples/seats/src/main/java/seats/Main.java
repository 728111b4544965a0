package seats;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.Outbox;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import org.postgresql.ds.PGSimpleDataSource;

/** One node of the service. Its settings are in {@code application.conf}. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config settings = ConfigFactory.load().getConfig("seats");
        var database = new PGSimpleDataSource();
        database.setUrl(settings.getString("database.url"));
        database.setUser(settings.getString("database.user"));
        database.setPassword(settings.getString("database.password"));
        var payments =
                new Payments(HttpClient.newHttpClient(), URI.create(settings.getString("bank")));

        var seats = new Seats();
        var group = Group.of("seats", seats).withVoters("r1", "r2", "r3");
        var host =
                ReplicaSetup.of(group, Path.of(settings.getString("directory")))
                        .withOutbox(seats, Outbox.each(Seats.PAYMENTS, payments))
                        .withOutbox(seats, Outbox.jdbc(Seats.HISTORY, database, History::insert))
                        .withMetrics(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
                        .start();

        int port = settings.getInt("port");
        var operators = OperatorHttp.start(host, "127.0.0.1", settings.getInt("operator-port"));
        operators.watch(
                "seats",
                host.group(group),
                new Seats.ShowPlan(),
                "http://127.0.0.1:" + port,
                "http://localhost:" + port);
        new Web(host.group(group), operators.port()).listen(port);
    }
}
