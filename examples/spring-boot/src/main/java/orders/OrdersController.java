package orders;

import io.ringfence.ReplicaHost;
import io.ringfence.api.Outcome;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
class OrdersController {
    private final ReplicaHost<CounterCommand, CounterReply> orders;

    OrdersController(ReplicaHost<CounterCommand, CounterReply> orders) {
        this.orders = orders;
    }

    /** Takes as many numbers as the body says, at least one, and answers with the last of them. */
    @PostMapping("/orders")
    CompletionStage<ResponseEntity<Object>> number(@RequestBody int count) {
        return orders.submit(new CounterCommand.Add(Math.max(1, count)), Duration.ofSeconds(20))
                .thenApply(OrdersController::response);
    }

    private static ResponseEntity<Object> response(Outcome<CounterReply> outcome) {
        if (outcome instanceof Outcome.Done<CounterReply> done) {
            return ResponseEntity.ok(done.result());
        }
        boolean rejected = outcome instanceof Outcome.Rejected;
        HttpStatus status = rejected ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.GATEWAY_TIMEOUT;
        return ResponseEntity.status(status).body(outcome);
    }
}
