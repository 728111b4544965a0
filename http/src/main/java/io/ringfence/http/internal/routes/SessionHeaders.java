package io.ringfence.http.internal.routes;

import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.server.Request;
import io.ringfence.protocol.InSession;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses {@code Ringfence-Session} and {@code Ringfence-Sequence}, which must come together. {@code
 * Ringfence-Acknowledged} is the sequence number below which the client has every response.
 */
final class SessionHeaders {
    private static final String SESSION = "Ringfence-Session";
    private static final String SEQUENCE = "Ringfence-Sequence";
    private static final String ACKNOWLEDGED = "Ringfence-Acknowledged";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private SessionHeaders() {}

    /** Empty for a write outside a session. Invalid headers throw a {@link Refusal} 400. */
    static Optional<InSession> of(Request request) {
        Optional<String> session = header(request, SESSION);
        Optional<String> sequence = header(request, SEQUENCE);
        Optional<String> acknowledged = header(request, ACKNOWLEDGED);
        if (session.isEmpty() && sequence.isEmpty() && acknowledged.isEmpty()) {
            return Optional.empty();
        }
        if (session.isEmpty() || sequence.isEmpty()) {
            throw Refusal.badRequest(SESSION + " and " + SEQUENCE + " must be given together");
        }
        long below = acknowledged.map(text -> number(ACKNOWLEDGED, text)).orElse(1L);
        try {
            return Optional.of(
                    new InSession(
                            request.caller().sessionIds().parse(SESSION, session.get()),
                            number(SEQUENCE, sequence.get()),
                            below));
        } catch (IllegalArgumentException e) {
            throw Refusal.badRequest(e.getMessage());
        }
    }

    private static long number(String name, String text) {
        if (NUMBER.matcher(text).matches()) return Long.parseLong(text);
        throw Refusal.badRequest(name + " is '" + text + "', which is not a number");
    }

    /** Rejects a repeated header as ambiguous. */
    private static Optional<String> header(Request request, String name) {
        List<String> all = request.headers(name);
        if (all.size() > 1) throw Refusal.badRequest(name + " is there " + all.size() + " times");
        return all.stream().findFirst();
    }
}
