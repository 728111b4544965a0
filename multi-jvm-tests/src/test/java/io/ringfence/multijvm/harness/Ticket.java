package io.ringfence.multijvm.harness;

import org.apache.hc.core5.http.HttpRequest;

/**
 * Which write of which session one is: the same whenever it is sent again.
 *
 * @param acknowledgedBelow the client has the answers to all below that number
 */
public record Ticket(String session, long sequence, long acknowledgedBelow) {
    /** The first write of a session. */
    public static Ticket first(String session) {
        return new Ticket(session, 1, 1);
    }

    /** The write after this one, whose answer one may still want to be told again. */
    public Ticket next() {
        return new Ticket(session, sequence + 1, acknowledgedBelow);
    }

    /** The write after this one, with all answers before it received for good. */
    public Ticket nextOfAnswered() {
        return new Ticket(session, sequence + 1, sequence + 1);
    }

    void addTo(HttpRequest request) {
        request.addHeader("Ringfence-Session", session);
        request.addHeader("Ringfence-Sequence", Long.toString(sequence));
        request.addHeader("Ringfence-Acknowledged", Long.toString(acknowledgedBelow));
    }
}
