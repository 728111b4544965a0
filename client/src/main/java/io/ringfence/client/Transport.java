package io.ringfence.client;

import io.ringfence.internal.client.ForeignResponse;
import io.ringfence.internal.client.HttpResponse;
import io.ringfence.internal.client.NodeHttp;
import io.ringfence.internal.client.NotSent;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;

/** Sends one request to one node, once. */
final class Transport implements AutoCloseable {
    /** Extra time for the node to report its own timeout, which says more than no response. */
    private static final Duration GRACE_MAX = Duration.ofMillis(700);

    private final NodeHttp http;

    Transport(ClientSettings settings) {
        this.http = new NodeHttp(settings.tls(), settings.token());
    }

    NodeHttp http() {
        return http;
    }

    /** Waits for the complete response, slightly longer than the node's own timeout. */
    Outcome<Response> send(URI node, Request request, Duration within) {
        Outcome<HttpResponse> response =
                exchange(node, request.withTimeout(within), within.plus(grace(within)));
        return response instanceof Outcome.Done<HttpResponse> done
                ? new Response(done.result()).outcome()
                : response.map(none -> null);
    }

    private static Duration grace(Duration within) {
        Duration part = within.dividedBy(10).plusMillis(20);
        return part.compareTo(GRACE_MAX) < 0 ? part : GRACE_MAX;
    }

    /**
     * Returns {@code Done} for a node's response, whatever its status, and {@code Unknown} if the
     * response was lost or the thread was interrupted. Keeps the interrupt status.
     */
    Outcome<HttpResponse> exchange(URI node, Request request, Duration within) {
        try {
            return new Outcome.Done<>(http.send(node, request.http(), within));
        } catch (IOException e) {
            return failed(node, request, within, e);
        }
    }

    /** Returns {@code Done} for any response, from the node or from a proxy in front of it. */
    Outcome<URI> ping(URI node, Request request, Duration within) {
        try {
            http.send(node, request.http(), within);
            return new Outcome.Done<>(node);
        } catch (ForeignResponse e) {
            return new Outcome.Done<>(node);
        } catch (IOException e) {
            return failed(node, request, within, e);
        }
    }

    private static <T> Outcome<T> failed(
            URI node, Request request, Duration within, IOException failure) {
        if (Thread.currentThread().isInterrupted()) {
            return new Outcome.Unknown<>("the thread was interrupted");
        }
        if (failure instanceof SocketTimeoutException) {
            return new Outcome.Unknown<>(
                    node + " did not answer within " + within.toMillis() + " ms");
        }
        String reason = NodeHttp.describe(node, failure);
        boolean harmless = failure instanceof ForeignResponse && request.http().isRead();
        return failure instanceof NotSent || harmless
                ? new Outcome.Rejected<>(new Rejection.NotServing(reason))
                : new Outcome.Unknown<>(reason);
    }

    @Override
    public void close() {
        http.close();
    }
}
