package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns exceptions into HTTP responses. */
public final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    public static Response response(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof Refusal refusal) return refusal.problem().response();
        // A bug, so the request may or may not have been applied.
        LOG.error("a request failed", failure);
        return new Problem(500, "unknown", failure.toString(), Map.of()).response();
    }
}
