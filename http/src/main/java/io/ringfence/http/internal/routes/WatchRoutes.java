package io.ringfence.http.internal.routes;

import io.ringfence.GroupHandle;
import io.ringfence.api.Changes;
import io.ringfence.api.Outcome;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.EventSources;
import io.ringfence.http.internal.server.Failures;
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
 */
public final class WatchRoutes<C, R> {
    /** After this many entries that are not part of the watch, the client gets its position. */
    private static final int POSITION_EVERY = 100;

    private static final int GONE = 410;

    private static final String EVENTS = "text/event-stream";

    /** The retry delay when all slots are taken. It is long, because many clients will retry. */
    private static final long FULL_MILLIS = 10_000;

    private final HttpSettings settings;
    private final OperatedGroup<C, R> group;
    private final WatchFeed<C, R> feed;
    private final WatchPlaces places;

    /**
     * @param places a watch that gets no slot is rejected, and its connection is closed
     */
    WatchRoutes(
            HttpSettings settings,
            OperatedGroup<C, R> group,
            WatchFeed<C, R> feed,
            WatchPlaces places) {
        this.settings = settings;
        this.group = group;
        this.feed = feed;
        this.places = places;
    }

    /**
     * The position of a stream.
     *
     * @param next the first index that the client still needs
     * @param told the last event id that was sent
     */
    private record Place(Index next, Index told) {}

    /** One client's watch, bound to the group's current handle. */
    private record Watch<C, R>(GroupHandle<C, R> handle, C query, WatchPlaces.Place place) {
        CompletionStage<Outcome<Changes<R>>> changes(Index from, Duration within) {
            return handle.changes(query, from, within);
        }
    }

    CompletionStage<Response> answer(Request request) {
        return places.take()
                .map(place -> answer(request, place))
                .orElseGet(() -> CompletableFuture.completedFuture(full()))
                .thenApply(response -> comesBack(request, response));
    }

    private CompletionStage<Response> answer(Request request, WatchPlaces.Place place) {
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
                        .formatted(places.max());
        return Problem.notServing(sentence)
                .with("retryAfterMillis", FULL_MILLIS)
                .response()
                .with("Connection", "close");
    }

    /** Turns a transient error into a stream that ends, for clients that reconnect only then. */
    public static Response comesBack(Request request, Response response) {
        if (!EventSources.needStream(request, response.status())) return response;
        String seconds = response.header("Retry-After").orElse("1");
        String told = Events.later(response.body().utf8(), seconds);
        Response ended = Response.of(200, EVENTS, told.getBytes(StandardCharsets.UTF_8));
        return response.header("Connection").map(c -> ended.with("Connection", c)).orElse(ended);
    }

    private CompletionStage<Response> watch(Request request, WatchPlaces.Place place) {
        Watch<C, R> watch = new Watch<>(group.handle(), feed.query(request), place);
        Optional<Index> from = from(request);
        if (from.isEmpty()) return beginNow(watch, Requests.timeout(request, settings));
        return begin(watch, from.get(), "")
                .thenCompose(
                        response ->
                                response.status() == GONE && feed.startsWithState()
                                        ? beginNow(watch, Requests.timeout(request, settings))
                                        : CompletableFuture.completedFuture(response));
    }

    /** Starts after every write that preceded the request. A read finds that index. */
    private CompletionStage<Response> beginNow(Watch<C, R> watch, Duration within) {
        return Outcomes.inTime(watch.handle().query(watch.query(), within), within)
                .thenCompose(
                        outcome -> {
                            if (!(outcome instanceof Outcome.Done<R> done)) {
                                Response problem = Problem.of(outcome).response();
                                return CompletableFuture.completedFuture(problem);
                            }
                            Index last = done.at().index();
                            return begin(watch, last.next(), feed.start(done));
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
    private CompletionStage<Response> begin(Watch<C, R> watch, Index from, String head) {
        return Outcomes.answered(
                watch.changes(from, Duration.ZERO),
                Duration.ZERO,
                done -> {
                    Changes<R> first = done.result();
                    Place place = new Place(first.next(), lastOf(first, from));
                    String begun = head + feed.events(first.changes()) + Events.alive();
                    return Response.of(EVENTS, new Telling(watch, place, begun));
                });
    }

    /** The stream of one client. */
    private final class Telling implements Response.Stream {
        private final Watch<C, R> watch;
        private String begun;

        /** Empty once the end event was sent. */
        private Optional<Place> at;

        Telling(Watch<C, R> watch, Place first, String begun) {
            this.watch = watch;
            this.at = Optional.of(first);
            this.begun = begun;
        }

        @Override
        public OptionalLong bytes() {
            return OptionalLong.empty();
        }

        @Override
        public long bytesHeld() {
            return begun.length();
        }

        @Override
        public CompletionStage<Optional<Payload>> next() {
            if (!begun.isEmpty()) {
                Payload first = Payload.utf8(begun);
                begun = "";
                return CompletableFuture.completedFuture(Optional.of(first));
            }
            if (at.isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
            Place place = at.get();
            return watch.changes(place.next(), settings.keepAlive())
                    .thenApply(outcome -> Optional.of(Payload.utf8(told(place, outcome))));
        }

        private String told(Place place, Outcome<Changes<R>> outcome) {
            if (outcome instanceof Outcome.Done<Changes<R>> done) {
                return told(place, done.result());
            }
            at = Optional.empty();
            return Events.end(Problem.of(outcome));
        }

        /**
         * An idle watch is sent the log position now and then, so that it can resume without
         * falling behind.
         */
        private String told(Place place, Changes<R> changes) {
            if (!changes.changes().isEmpty()) {
                at = Optional.of(new Place(changes.next(), lastOf(changes, place.next())));
                return feed.events(changes.changes());
            }
            Index last = Index.of(changes.next().value() - 1);
            boolean far = last.minus(place.told()) >= POSITION_EVERY;
            at = Optional.of(new Place(changes.next(), far ? last : place.told()));
            return far ? Events.alive() + Events.position(last) : Events.alive();
        }

        @Override
        public void ended() {
            watch.place().free();
        }
    }

    private Index lastOf(Changes<R> told, Index from) {
        int count = told.changes().size();
        return count == 0
                ? Index.of(Math.max(0, from.value() - 1))
                : told.changes().get(count - 1).at().index();
    }
}
