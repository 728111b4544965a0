package io.ringfence.http.internal.routes;

import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.server.Request;
import io.ringfence.protocol.InSession;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * {@code Ringfence-Session} and {@code Ringfence-Sequence}, both or neither; {@code
 * Ringfence-Acknowledged} says below which number the client has all its answers.
 */
final class SessionHeaders {
    private static final String SESSION = "Ringfence-Session";
    private static final String SEQUENCE = "Ringfence-Sequence";
    private static final String ACKNOWLEDGED = "Ringfence-Acknowledged";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private SessionHeaders() {}

    /** Empty when the write is of no session; whatever makes no sense is a {@link Refusal} 400. */
    static Optional<InSession> of(Request head) {
        Optional<String> session = header(head, SESSION);
        Optional<String> sequence = header(head, SEQUENCE);
        Optional<String> acknowledged = header(head, ACKNOWLEDGED);
        if (session.isEmpty() && sequence.isEmpty() && acknowledged.isEmpty()) {
            return Optional.empty();
        }
        if (session.isEmpty() || sequence.isEmpty()) {
            throw badRequest(SESSION + " and " + SEQUENCE + " belong together");
        }
        long below = acknowledged.map(text -> number(ACKNOWLEDGED, text)).orElse(1L);
        try {
            return Optional.of(
                    new InSession(
                            head.caller().sessionIds().parse(SESSION, session.get()),
                            number(SEQUENCE, sequence.get()),
                            below));
        } catch (IllegalArgumentException e) {
            throw badRequest(e.getMessage());
        }
    }

    private static long number(String name, String text) {
        if (NUMBER.matcher(text).matches()) return Long.parseLong(text);
        throw badRequest(name + " is '" + text + "', which is not a number");
    }

    /** Two of one name would be two opinions. */
    private static Optional<String> header(Request head, String name) {
        List<String> all = head.headers(name);
        if (all.size() > 1) throw badRequest(name + " is there " + all.size() + " times");
        return all.stream().findFirst();
    }

    private static Refusal badRequest(String sentence) {
        return new Refusal(Problem.badRequest(sentence));
    }
}
