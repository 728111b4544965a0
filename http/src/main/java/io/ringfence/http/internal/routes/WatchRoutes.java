package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Changes;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.EventSources;
import io.ringfence.http.internal.server.Failures;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/watch}: streams the changes of a state machine from an index. It fetches more changes
 * only after the client has read the previous ones. The stream ends if the client falls behind the
 * changes that the replica retains.
 *
 * @param slots a watch that gets no slot is rejected, and its connection is closed
 */
public record WatchRoutes<C, R>(
        HttpSettings settings, OperatedGroup<C, R> group, WatchFeed<C, R> feed, WatchSlots slots) {
    /** After this many entries that are not part of the watch, the client gets its position. */
    private static final int POSITION_EVERY = 100;

    private static final int GONE = 410;

    private static final String EVENTS = "text/event-stream";

    /** The retry delay when all slots are taken. It is long, because many clients will retry. */
    private static final long FULL_MILLIS = 10_000;

    /**
     * The position of a stream.
     *
     * @param next the first index that the client still needs
     * @param lastSent the last event id that was sent
     */
    private record Cursor(Index next, Index lastSent) {}

    /** One client's watch, bound to the group's current handle. */
    private record Watch<C, R>(GroupHandle<C, R> handle, C query, WatchSlots.Slot slot) {
        CompletionStage<Outcome<Changes<R>>> changes(Index from, Duration within) {
            return handle.changes(query, from, within);
        }
    }

    public CompletionStage<Response> answer(Request request) {
        return slots.take()
                .map(place -> answer(request, place))
                .orElseGet(() -> CompletableFuture.completedFuture(full()))
                .thenApply(response -> forReconnect(request, response));
    }

    private CompletionStage<Response> answer(Request request, WatchSlots.Slot place) {
        try {
            return watch(request, place)
                    .whenComplete(
                            (response, failure) -> {
                                if (failure != null || response.stream().isEmpty()) place.free();
                            });
        } catch (RuntimeException e) {
            place.free();
            return CompletableFuture.completedFuture(Failures.response(e));
        }
    }

    private Response full() {
        String sentence =
                "this node has %d watches, which is its limit: use another node"
                        .formatted(slots.max());
        return Problem.notServing(sentence)
                .with("retryAfterMillis", FULL_MILLIS)
                .response()
                .with("Connection", "close");
    }

    /** Turns a transient error into a stream that ends, for clients that reconnect only then. */
    public static Response forReconnect(Request request, Response response) {
        if (!EventSources.needStream(request, response.status())) return response;
        String seconds = response.header("Retry-After").orElse("1");
        String told = Events.retryLater(response.body().utf8(), seconds);
        Response ended = Response.of(200, EVENTS, told.getBytes(StandardCharsets.UTF_8));
        return response.header("Connection").map(c -> ended.with("Connection", c)).orElse(ended);
    }

    private CompletionStage<Response> watch(Request request, WatchSlots.Slot place) {
        Watch<C, R> watch = new Watch<>(group.handle(), feed.query(request), place);
        Optional<Index> from = from(request);
        if (from.isEmpty()) return startNow(watch, Requests.timeout(request, settings));
        return startAt(watch, from.get(), "")
                .thenCompose(
                        response ->
                                response.status() == GONE && feed.startsWithState()
                                        ? startNow(watch, Requests.timeout(request, settings))
                                        : CompletableFuture.completedFuture(response));
    }

    /** Starts after every write that preceded the request. A read finds that index. */
    private CompletionStage<Response> startNow(Watch<C, R> watch, Duration within) {
        return watch.handle()
                .query(watch.query(), within)
                .thenCompose(
                        outcome -> {
                            if (!(outcome instanceof Outcome.Done<R> done)) {
                                Response problem = Problem.of(outcome).response();
                                return CompletableFuture.completedFuture(problem);
                            }
                            Index last = done.at().index();
                            return startAt(watch, last.next(), feed.start(done));
                        });
    }

    /** The index after {@code Last-Event-ID}, or else {@code ?from}; empty to start now. */
    private static Optional<Index> from(Request request) {
        return request.header("Last-Event-ID")
                .map(id -> index("Last-Event-ID", id).next())
                .or(() -> request.query("from").map(text -> index("from", text)));
    }

    private static Index index(String name, String text) {
        try {
            return Index.of(Long.parseLong(text.trim()));
        } catch (IllegalArgumentException e) {
            throw Refusal.badRequest(name + " is '" + text + "', which is not an index");
        }
    }

    /** Reports an initial error as an HTTP status, because few clients handle error events. */
    private CompletionStage<Response> startAt(Watch<C, R> watch, Index from, String head) {
        return Outcomes.toResponse(
                watch.changes(from, Duration.ZERO),
                done -> {
                    Changes<R> first = done.result();
                    Cursor place = new Cursor(first.next(), lastOf(first, from));
                    String preamble = head + feed.events(first.changes()) + Events.keepAlive();
                    return Response.of(EVENTS, new EventStream(watch, place, preamble));
                });
    }

    /** The stream of one client. */
    private final class EventStream implements Response.Stream {
        private final Watch<C, R> watch;
        private String preamble;

        /** Empty once the end event was sent. */
        private Optional<Cursor> at;

        EventStream(Watch<C, R> watch, Cursor first, String preamble) {
            this.watch = watch;
            this.at = Optional.of(first);
            this.preamble = preamble;
        }

        @Override
        public OptionalLong bytes() {
            return OptionalLong.empty();
        }

        @Override
        public long bytesHeld() {
            return preamble.length();
        }

        @Override
        public CompletionStage<Optional<Payload>> next() {
            if (!preamble.isEmpty()) {
                Payload first = Payload.utf8(preamble);
                preamble = "";
                return CompletableFuture.completedFuture(Optional.of(first));
            }
            if (at.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
            Cursor place = at.get();
            return watch.changes(place.next(), settings.keepAlive())
                    .thenApply(outcome -> Optional.of(Payload.utf8(advance(place, outcome))));
        }

        private String advance(Cursor place, Outcome<Changes<R>> outcome) {
            if (outcome instanceof Outcome.Done<Changes<R>> done) {
                return advance(place, done.result());
            }
            at = Optional.empty();
            return Events.end(Problem.of(outcome));
        }

        /**
         * An idle watch is sent the log position now and then, so that it can resume without
         * falling behind.
         */
        private String advance(Cursor place, Changes<R> changes) {
            if (!changes.changes().isEmpty()) {
                at = Optional.of(new Cursor(changes.next(), lastOf(changes, place.next())));
                return feed.events(changes.changes());
            }
            Index last = Index.of(changes.next().value() - 1);
            boolean far = last.minus(place.lastSent()) >= POSITION_EVERY;
            at = Optional.of(new Cursor(changes.next(), far ? last : place.lastSent()));
            return far ? Events.keepAlive() + Events.position(last) : Events.keepAlive();
        }

        @Override
        public void ended() {
            watch.slot().free();
        }
    }

    private Index lastOf(Changes<R> told, Index from) {
        int count = told.changes().size();
        return count == 0
                ? Index.of(Math.max(0, from.value() - 1))
                : told.changes().get(count - 1).at().index();
    }
}
