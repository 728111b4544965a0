package jobs;

import io.ringfence.HostedGroup;
import io.ringfence.api.NotDone;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class JobsController {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final HostedGroup<Jobs.Command, Jobs.Reply> jobs;
    private final JdbcTemplate jdbc;

    JobsController(HostedGroup<Jobs.Command, Jobs.Reply> jobs, JdbcTemplate jdbc) {
        this.jobs = jobs;
        this.jdbc = jdbc;
    }

    @PutMapping("/jobs/{id}")
    ResponseEntity<Jobs.Job> enqueue(
            @PathVariable String id, @RequestParam(defaultValue = "") String payload) {
        return respond(jobs.submit(new Jobs.Enqueue(id, payload), TIMEOUT));
    }

    @PostMapping("/claims")
    ResponseEntity<Jobs.Job> claim(
            @RequestParam String worker, @RequestParam(defaultValue = "60") int seconds) {
        return respond(jobs.submit(new Jobs.Claim(seconds), Map.of("worker", worker), TIMEOUT));
    }

    @PostMapping("/jobs/{id}/heartbeat")
    ResponseEntity<Jobs.Job> heartbeat(
            @PathVariable String id,
            @RequestParam long token,
            @RequestParam(defaultValue = "60") int seconds) {
        return respond(jobs.submit(new Jobs.Heartbeat(id, token, seconds), TIMEOUT));
    }

    @PostMapping("/jobs/{id}/complete")
    ResponseEntity<Jobs.Job> complete(
            @PathVariable String id, @RequestParam long token, @RequestParam String result) {
        return respond(jobs.submit(new Jobs.Complete(id, token, result), TIMEOUT));
    }

    @PostMapping("/jobs/{id}/fail")
    ResponseEntity<Jobs.Job> fail(
            @PathVariable String id, @RequestParam long token, @RequestParam String error) {
        return respond(jobs.submit(new Jobs.Fail(id, token, error), TIMEOUT));
    }

    @GetMapping("/jobs/{id}")
    ResponseEntity<Jobs.Job> read(@PathVariable String id) {
        return respond(jobs.query(new Jobs.Read(id), TIMEOUT));
    }

    @GetMapping("/finished")
    List<Map<String, Object>> finished() {
        return jdbc.queryForList(
                "SELECT * FROM finished_jobs ORDER BY finished_at DESC LIMIT 1000");
    }

    private static ResponseEntity<Jobs.Job> respond(CompletionStage<Outcome<Jobs.Reply>> outcome) {
        Jobs.Reply reply = outcome.toCompletableFuture().join().orElseThrow();
        return reply instanceof Jobs.Job job
                ? ResponseEntity.ok(job)
                : ResponseEntity.notFound().build();
    }

    /** After 503 a request may be repeated: a claim that was lost times out. */
    @ExceptionHandler
    ProblemDetail notDone(NotDone e) {
        boolean refused =
                e.outcome() instanceof Outcome.Rejected<?> o
                        && (o.rejection() instanceof Rejection.Failed
                                || o.rejection() instanceof Rejection.BadRequest);
        return ProblemDetail.forStatusAndDetail(
                refused ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
    }
}
