package jobs;

import static org.awaitility.Awaitility.await;

import io.ringfence.spring.RingfenceTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** The group is new in each run, so its table needs a new database too. */
@RingfenceTest(properties = "jobs.database=target/database-${random.uuid}")
class ApplicationTest {
    @Autowired JobsController jobs;

    @Test
    void aCompletedJobIsInTheTable() {
        String id = "report-1";
        jobs.enqueue(id, "report");
        long token = jobs.claim("ann", 60).getBody().token();

        jobs.complete(id, token, "done");

        await().atMost(Duration.ofMinutes(1))
                .until(() -> jobs.finished().stream().anyMatch(row -> id.equals(row.get("id"))));
    }
}
