package io.ringfence.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.internal.client.Result.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Numbers the writes of one session, and acknowledges those that have completed. */
public final class SessionSender {
    private static final int GONE = 410;
    private static final Result FULL =
            Result.of(Kind.OVERLOADED, "too many writes of the session are outstanding");

    private final Requester requester;
    private final ReentrantLock opening = new ReentrantLock();
    private final TreeSet<Long> outstanding = new TreeSet<>();

    /** Set once, under {@code opening}. */
    private volatile Optional<Opened> opened = Optional.empty();

    private Optional<Result> closedReason = Optional.empty();
    private long last;

    public SessionSender(Requester requester) {
        this.requester = requester;
    }

    private record Opened(String id, int outstandingMax) {}

    /** Sends a read as it is, and a write in the session, which the first write opens. */
    public Result send(Request request, Duration within) {
        if (!request.isWrite()) return requester.send(request, within);
        Deadline deadline = Deadline.in(within);
        Optional<Result> failure = open(deadline);
        if (failure.isPresent()) return notSent(failure.get());
        Opened session = opened.orElseThrow();
        long number;
        Request numbered;
        synchronized (this) {
            if (closedReason.isPresent()) return closedReason.get();
            long lowest = outstanding.isEmpty() ? last + 1 : outstanding.first();
            if (last + 1 - lowest >= session.outstandingMax()) return FULL;
            number = ++last;
            outstanding.add(number);
            numbered = numbered(request, session.id(), number, lowest);
        }
        return completed(number, requester.send(numbered, deadline.leftOrSome(within)));
    }

    /** Whether the session was opened, and is not known to have ended. */
    public synchronized boolean isOpen() {
        return opened.isPresent() && closedReason.isEmpty();
    }

    private static Request numbered(Request request, String session, long number, long lowest) {
        return request.asRepeatable()
                .withHeader("Ringfence-Session", session)
                .withHeader("Ringfence-Sequence", Long.toString(number))
                .withHeader("Ringfence-Acknowledged", Long.toString(lowest));
    }

    /**
     * Opening the session failed or has an unknown outcome, so the write was certainly not sent.
     */
    private static Result notSent(Result opening) {
        if (opening.kind() != Kind.UNKNOWN) return opening;
        String reason = "no session was opened: " + opening.reason();
        return new Result(Kind.UNAVAILABLE, reason, opening.response(), opening.failure());
    }

    private synchronized Result completed(long number, Result result) {
        outstanding.remove(number);
        if (result.kind() == Kind.REJECTED && result.hasStatus(GONE)) {
            closedReason = Optional.of(result);
        }
        return result;
    }

    /** One thread opens the session, and the others wait for it. Empty if the session is open. */
    private Optional<Result> open(Deadline deadline) {
        if (opened.isPresent()) return Optional.empty();
        try {
            if (!opening.tryLock(deadline.left().toNanos(), TimeUnit.NANOSECONDS)) {
                return Optional.of(
                        Result.of(Kind.UNKNOWN, "timed out waiting for another thread to open it"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(Result.of(Kind.UNKNOWN, "the thread was interrupted"));
        }
        try {
            if (opened.isPresent()) return Optional.empty();
            Request request = Request.write("POST", "/v1/sessions", new byte[0]).asRepeatable();
            Result result = requester.send(request, deadline.left());
            if (result.kind() != Kind.DONE) return Optional.of(result);
            opened = Optional.of(opened(result.json()));
            return Optional.empty();
        } finally {
            opening.unlock();
        }
    }

    private static Opened opened(JsonNode json) {
        return new Opened(json.path("id").asText(), json.path("outstandingMax").asInt());
    }

    /** Closes the session. Later writes are rejected. */
    public void close(Duration within) {
        synchronized (this) {
            if (closedReason.isPresent()) return;
            closedReason = Optional.of(Result.of(Kind.REJECTED, "the session was closed"));
        }
        if (opened.isEmpty()) return;
        String path = "/v1/sessions/" + opened.get().id();
        // If this request fails, the session expires after its TTL.
        requester.send(Request.write("DELETE", path, new byte[0]).asRepeatable(), within);
    }
}
