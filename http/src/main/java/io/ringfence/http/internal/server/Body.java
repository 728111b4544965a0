package io.ringfence.http.internal.server;

import io.ringfence.http.internal.message.ClientMemory;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.Payload;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads a request body, up to a size limit. */
public final class Body implements Request.Source {
    private static final Problem NO_MEMORY =
            Problem.rejected(429, "this node holds too many bytes for its clients")
                    .with("retryAfterMillis", 1_000L);

    private final Vertx vertx;
    private final HttpServerRequest httpRequest;
    private final ClientMemory memory;
    private Optional<ClientMemory.Hold<Buffer>> held = Optional.empty();

    Body(Vertx vertx, HttpServerRequest httpRequest, ClientMemory memory) {
        this.vertx = vertx;
        this.httpRequest = httpRequest;
        this.memory = memory;
    }

    /** The maximum size of a body, and the response to a larger one. */
    public record Limit(int bytes, Problem exceeded) {
        /**
         * @param what names the body in the error message
         */
        public static Limit of(String what, int bytes) {
            return new Limit(bytes, tooLarge(what, bytes));
        }
    }

    public static Problem tooLarge(String what, int bytesMax) {
        return Problem.rejected(413, what + " has at most " + bytesMax + " bytes")
                .with("bytesMax", bytesMax);
    }

    @Override
    public CompletionStage<Payload> read(Limit limit, Duration within) {
        String length = httpRequest.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && Long.parseLong(length) > limit.bytes()) {
            throw new Refusal(limit.exceeded());
        }
        CompletableFuture<Payload> all = new CompletableFuture<>();
        ClientMemory.Hold<Buffer> hold =
                memory.hold(
                        Buffer.buffer(),
                        0,
                        () -> all.completeExceptionally(new Refusal(NO_MEMORY)));
        held = Optional.of(hold);
        httpRequest.handler(
                part -> {
                    Optional<Buffer> read = hold.content();
                    if (read.isEmpty()) return;
                    if (read.get().length() + part.length() > limit.bytes()) {
                        all.completeExceptionally(new Refusal(limit.exceeded()));
                        return;
                    }
                    read.get().appendBuffer(part);
                    hold.grow(part.length());
                });
        httpRequest.endHandler(
                end -> {
                    Optional<Buffer> read = hold.pin() ? hold.take() : Optional.empty();
                    if (read.isPresent()) all.complete(Payload.wrap(read.get().getBytes()));
                    else all.completeExceptionally(new Refusal(NO_MEMORY));
                });
        httpRequest.exceptionHandler(gone -> late(all));
        if ("100-continue".equalsIgnoreCase(httpRequest.getHeader(HttpHeaders.EXPECT))) {
            httpRequest.response().writeContinue();
        }
        long timer = vertx.setTimer(within.toMillis(), over -> late(all));
        return all.whenComplete((payload, failure) -> vertx.cancelTimer(timer));
    }

    /** Called when the request has its response. */
    void release() {
        held.ifPresent(ClientMemory.Hold::release);
    }

    private static void late(CompletableFuture<Payload> all) {
        all.completeExceptionally(
                new Refusal(Problem.rejected(408, "the body did not arrive in time")));
    }
}
