package io.ringfence.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Numbers the writes of one session, and acknowledges those that have completed. */
final class SessionSender implements Sender {
    private static final Duration RETRY = Duration.ofMillis(50);

    private final Sender sender;
    private final ReentrantLock opening = new ReentrantLock();
    private final TreeSet<Long> outstanding = new TreeSet<>();

    /** Set once, under {@code opening}. */
    private volatile Optional<Opened> opened = Optional.empty();

    private Optional<Rejection> closedReason = Optional.empty();
    private long last;

    SessionSender(Sender sender) {
        this.sender = sender;
    }

    private record Opened(String id, int outstandingMax) {}

    @Override
    public Outcome<Response> send(Request request, Duration within) {
        if (!request.write()) return sender.send(request, within);
        Deadline deadline = Deadline.in(within);
        Outcome<Opened> session = open(deadline);
        if (!(session instanceof Outcome.Done<Opened> open)) return notSent(session);
        long number;
        Request numbered;
        synchronized (this) {
            if (closedReason.isPresent()) return new Outcome.Rejected<>(closedReason.get());
            long lowest = outstanding.isEmpty() ? last + 1 : outstanding.first();
            if (last + 1 - lowest >= open.result().outstandingMax()) return full();
            number = ++last;
            outstanding.add(number);
            numbered = numbered(request, open.result().id(), number, lowest);
        }
        return completed(number, sender.send(numbered, deadline.left()));
    }

    private static Request numbered(Request request, String session, long number, long lowest) {
        return request.asRepeatable()
                .withHeader("Ringfence-Session", session)
                .withHeader("Ringfence-Sequence", Long.toString(number))
                .withHeader("Ringfence-Acknowledged", Long.toString(lowest));
    }

    private static Outcome<Response> full() {
        return new Outcome.Rejected<>(
                new Rejection.Overloaded("too many writes of the session are outstanding", RETRY));
    }

    /**
     * Opening the session failed or has an unknown outcome, so the write was certainly not sent.
     */
    private static Outcome<Response> notSent(Outcome<Opened> session) {
        if (session instanceof Outcome.Rejected<Opened> o) {
            return new Outcome.Rejected<>(o.rejection());
        }
        String reason = ((Outcome.Unknown<Opened>) session).reason();
        return new Outcome.Rejected<>(new Rejection.NotServing("no session was opened: " + reason));
    }

    private synchronized Outcome<Response> completed(long number, Outcome<Response> outcome) {
        outstanding.remove(number);
        if (outcome instanceof Outcome.Rejected<Response> o
                && o.rejection() instanceof Rejection.SessionExpired) {
            closedReason = Optional.of(o.rejection());
        }
        return outcome;
    }

    /** One thread opens the session, and the others wait for it. */
    private Outcome<Opened> open(Deadline deadline) {
        if (opened.isPresent()) return new Outcome.Done<>(opened.get());
        try {
            if (!opening.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
                return new Outcome.Unknown<>("timed out waiting for another thread to open it");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome.Unknown<>("the thread was interrupted");
        }
        try {
            if (opened.isPresent()) return new Outcome.Done<>(opened.get());
            Request request = Request.write("POST", "/v1/sessions", new byte[0]).asRepeatable();
            Outcome<Opened> outcome =
                    sender.send(request, deadline.left()).map(response -> opened(response.json()));
            if (outcome instanceof Outcome.Done<Opened> done) opened = Optional.of(done.result());
            return outcome;
        } finally {
            opening.unlock();
        }
    }

    private static Opened opened(JsonNode json) {
        return new Opened(json.path("id").asText(), json.path("outstandingMax").asInt());
    }

    /** Closes the session. Later writes are rejected. */
    void close(Duration within) {
        synchronized (this) {
            if (closedReason.isPresent()) return;
            closedReason = Optional.of(new Rejection.BadRequest("the session was closed"));
        }
        if (opened.isEmpty()) return;
        String path = "/v1/sessions/" + opened.get().id();
        // If this request fails, the session expires after its TTL.
        Uninterruptible.send(
                sender, Request.write("DELETE", path, new byte[0]).asRepeatable(), within);
    }
}
