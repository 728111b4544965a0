package jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.testkit.MachineCheck;
import io.ringfence.testkit.MachineRun;
import java.time.Duration;
import java.util.random.RandomGenerator;
import jobs.Jobs.AttemptFailed;
import jobs.Jobs.BackoffEnded;
import jobs.Jobs.Claim;
import jobs.Jobs.Command;
import jobs.Jobs.Complete;
import jobs.Jobs.Enqueue;
import jobs.Jobs.Fail;
import jobs.Jobs.Finished;
import jobs.Jobs.Heartbeat;
import jobs.Jobs.Job;
import jobs.Jobs.Read;
import jobs.Jobs.State;
import jobs.Jobs.Status;
import org.junit.jupiter.api.Test;

class JobsTest {
    @Test
    void theQueueCanBeReplicated() {
        MachineCheck.of(Jobs::new).commands(JobsTest::next).requireAllKinds().run();
    }

    /** Only a command with the right token reaches the events of a running job. */
    private static Command next(State state, RandomGenerator random) {
        String id = "job-" + random.nextInt(8);
        long token = state.jobs().containsKey(id) ? state.jobs().get(id).token() : 0;
        return switch (random.nextInt(8)) {
            case 0, 1 -> new Enqueue(id, "report");
            case 2, 3 -> new Claim(30);
            case 4 -> new Heartbeat(id, token, 30);
            case 5 -> new Complete(id, token, "done");
            case 6 -> new Fail(id, token, "disk full");
            default -> new Read(id);
        };
    }

    @Test
    void aSilentWorkerLosesItsJob() {
        var queue = MachineRun.of(new Jobs());
        queue.submit(new Enqueue("a", "report"));
        Job first = (Job) queue.submit(new Claim(30));
        queue.advance(Duration.ofSeconds(20));
        queue.submit(new Heartbeat("a", first.token(), 30));
        assertThat(queue.advance(Duration.ofSeconds(29))).isEmpty();

        assertThat(queue.advance(Duration.ofSeconds(2)))
                .containsExactly(
                        new AttemptFailed("a", "the worker sent no heartbeat"),
                        new BackoffEnded("a"));

        Job second = (Job) queue.submit(new Claim(30));
        assertThatThrownBy(() -> queue.submit(new Complete("a", first.token(), "late")))
                .hasMessageContaining("token");
        queue.submit(new Complete("a", second.token(), "done"));
        assertThat(queue.published("finished"))
                .containsExactly(new Finished("a", Status.COMPLETED, "done", 2));
    }
}
