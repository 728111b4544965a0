package io.ringfence.multijvm.harness;

import org.apache.hc.core5.http.HttpRequest;

/**
 * Identifies a write in a session, and stays the same for its retries.
 *
 * @param acknowledgedBelow the client has all responses below that number
 */
public record Ticket(String session, long sequence, long acknowledgedBelow) {
    /** The first write of a session. */
    public static Ticket first(String session) {
        return new Ticket(session, 1, 1);
    }

    /** The next write, without acknowledging this one's response. */
    public Ticket next() {
        return new Ticket(session, sequence + 1, acknowledgedBelow);
    }

    /** The next write, acknowledging all earlier responses. */
    public Ticket nextOfAnswered() {
        return new Ticket(session, sequence + 1, sequence + 1);
    }

    void addTo(HttpRequest request) {
        request.addHeader("Ringfence-Session", session);
        request.addHeader("Ringfence-Sequence", Long.toString(sequence));
        request.addHeader("Ringfence-Acknowledged", Long.toString(acknowledgedBelow));
    }
}
