package jobs;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** A webhook for the demo. It responds with 404 to the first call for each job that has failed. */
@RestController
class DemoReceiver {
    private final Set<String> heardOf = ConcurrentHashMap.newKeySet();

    @PostMapping("/receiver")
    ResponseEntity<Void> receive(@RequestBody Jobs.Finished job) {
        boolean surprised = job.status() == Jobs.Status.FAILED && heardOf.add(job.id());
        return new ResponseEntity<>(surprised ? HttpStatus.NOT_FOUND : HttpStatus.NO_CONTENT);
    }
}
