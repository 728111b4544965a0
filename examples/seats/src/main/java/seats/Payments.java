package seats;

import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Charges the customer of a confirmed seat. The bank recognizes a repeated call by its key. */
record Payments(HttpClient http, URI bank) implements Outbox.Handler<Seats.Changed, Seats.Command> {
    private static final int PAID = 200;
    private static final int DECLINED = 402;

    @Override
    public Optional<Seats.Command> handle(Published<Seats.Changed> next)
            throws IOException, InterruptedException {
        HttpRequest charge =
                HttpRequest.newBuilder(bank)
                        .timeout(Duration.ofSeconds(30))
                        .header("Idempotency-Key", next.key())
                        .POST(HttpRequest.BodyPublishers.ofString(next.event().seat().customer()))
                        .build();
        int status = http.send(charge, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status != PAID && status != DECLINED) {
            throw new IOException("the bank responded with status " + status);
        }
        return Optional.of(new Seats.Charged(next.event().id(), status == PAID));
    }
}
