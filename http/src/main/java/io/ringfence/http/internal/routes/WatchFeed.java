package io.ringfence.http.internal.routes;

import io.ringfence.api.Change;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.server.Request;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What one route of {@link WatchRoutes} watches, and how its changes become server-sent events. */
public interface WatchFeed<C, R> {
    /**
     * @throws Refusal when the request is invalid
     */
    C query(Request request);

    /** The start of the stream for a client that names no position. */
    String start(Outcome.Done<R> result);

    /** One event for each change, with its index as the id. */
    String events(List<Change<R>> changes);

    /** Whether {@link #start} contains the state, so that a lagging client can start over. */
    boolean startsWithState();

    /** The changes of the keys with a prefix. */
    final class OfKeys implements WatchFeed<SuiteCommand, SuiteReply> {
        @Override
        public SuiteCommand query(Request request) {
            return new ListKeys(request.query("prefix").orElse(""), "", 1);
        }

        @Override
        public String start(Outcome.Done<SuiteReply> result) {
            return Events.position(result.at().index());
        }

        @Override
        public String events(List<Change<SuiteReply>> changes) {
            return Events.of(changes);
        }

        @Override
        public boolean startsWithState() {
            return false;
        }
    }

    /** The changes of an application's own state machine. */
    record OfMachine<C, R>(Function<Request, C> querying, Function<R, String> data)
            implements WatchFeed<C, R> {
        @Override
        public C query(Request request) {
            return Refusal.validated(() -> querying.apply(request));
        }

        @Override
        public String start(Outcome.Done<R> result) {
            return "event: state\n" + Events.of(result.at().index(), data.apply(result.result()));
        }

        @Override
        public String events(List<Change<R>> changes) {
            return changes.stream()
                    .map(change -> Events.of(change.at().index(), data.apply(change.what())))
                    .collect(Collectors.joining());
        }

        @Override
        public boolean startsWithState() {
            return true;
        }
    }
}
