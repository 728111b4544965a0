package jobs;

import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;

/** What happens when a job has finished. */
@Configuration
class FinishedJobs {
    /**
     * Calls the webhook at least once for each job. A 404 makes the event a dead letter at once.
     */
    @Bean
    Outbox<Jobs.Event, Jobs.Command> webhook(
            RestClient.Builder http, @Value("${jobs.webhook}") String url) {
        var timeouts = new SimpleClientHttpRequestFactory();
        timeouts.setConnectTimeout(Duration.ofSeconds(2));
        timeouts.setReadTimeout(Duration.ofSeconds(10));
        RestClient receiver = http.requestFactory(timeouts).baseUrl(url).build();
        var policy =
                DeliveryPolicy.DEFAULT
                        .withAttempts(10)
                        .withoutRetryOn(HttpClientErrorException.NotFound.class)
                        .withConcurrency(32, Jobs.Event::id);
        return Outbox.each(
                "webhook",
                policy,
                next -> {
                    receiver.post()
                            .header("Idempotency-Key", next.key())
                            .contentType(MediaType.APPLICATION_JSON)
                            .body(next.event())
                            .retrieve()
                            .toBodilessEntity();
                    return Optional.empty();
                });
    }

    /** Writes each job exactly once: the template takes part in the outbox's transaction. */
    @Bean
    Outbox<Jobs.Event, Jobs.Command> table(DataSource database, JdbcTemplate jdbc) {
        return Outbox.jdbc(
                "finished",
                database,
                (sql, next) -> {
                    Jobs.Finished job = (Jobs.Finished) next.event();
                    jdbc.update(
                            "INSERT INTO finished_jobs VALUES (?, ?, ?, ?, ?)",
                            job.id(),
                            job.status().name(),
                            job.outcome(),
                            job.attempts(),
                            Timestamp.from(next.time()));
                });
    }
}
