package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.ClientMemory;
import io.ringfence.http.internal.message.Response;
import io.ringfence.protocol.Payload;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a stream with backpressure: the next chunk is requested once the previous one was written.
 * For the server's thread only.
 */
final class StreamWriter {
    private static final Logger LOG = LoggerFactory.getLogger(StreamWriter.class);

    private final Context context;
    private final HttpConnection connection;
    private final HttpServerResponse out;
    private final Response.Stream stream;
    private final ClientMemory memory;
    private final Promise<Void> sent = Promise.promise();

    /**
     * @param context the context of the server's thread
     */
    StreamWriter(
            Context context,
            HttpServerRequest httpRequest,
            Response.Stream stream,
            ClientMemory memory) {
        this.context = context;
        this.connection = httpRequest.connection();
        this.out = httpRequest.response();
        this.stream = stream;
        this.memory = memory;
    }

    /** Returns a future that fails if the client has disconnected. */
    Future<Void> send() {
        out.exceptionHandler(this::ended);
        next();
        return sent.future();
    }

    /**
     * @param failure null after the last chunk
     */
    private void ended(Throwable failure) {
        boolean first = failure == null ? sent.tryComplete() : sent.tryFail(failure);
        if (first) stream.ended();
    }

    /**
     * A chunk counts as client memory at once, including while it waits for the server's thread.
     */
    private void next() {
        stream.next()
                .thenApply(part -> part.map(this::hold))
                .whenComplete((part, failure) -> context.runOnContext(now -> on(part, failure)));
    }

    private ClientMemory.Hold<Payload> hold(Payload chunk) {
        return memory.hold(chunk, chunk.size(), () -> Connections.abort(connection));
    }

    private void on(Optional<ClientMemory.Hold<Payload>> part, Throwable failure) {
        if (failure != null) fail(failure);
        else if (part.isPresent()) write(part.get());
        else if (!sent.future().isComplete()) out.end().onComplete(done -> ended(done.cause()));
    }

    private void fail(Throwable failure) {
        if (sent.future().isComplete()) return;
        LOG.error("a stream failed", failure);
        ended(failure);
        // A truncated response must not look complete.
        out.reset();
    }

    private void write(ClientMemory.Hold<Payload> hold) {
        Optional<Payload> chunk = hold.take();
        if (chunk.isEmpty() || sent.future().isComplete()) {
            hold.release();
            ended(new ClosedChannelException());
            return;
        }
        out.write(ResponseWriter.buffer(chunk.get()))
                .onComplete(
                        done -> {
                            hold.release();
                            if (done.succeeded()) next();
                            else ended(done.cause());
                        });
    }
}
