package io.ringfence.http.internal.routes;

import io.ringfence.GroupBackup;
import io.ringfence.api.Outcome;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.HttpSettings;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/snapshot} takes a snapshot, and {@code /v1/backup} returns the state after one entry
 * as a file.
 */
record BackupRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
    void addTo(Routes routes) {
        routes.on("GET", "/v1/backup", Access.OPERATE_DATA, this::backup)
                .on("POST", "/v1/snapshot", Access.OPERATE, this::snapshot);
    }

    private CompletionStage<Response> snapshot(Request request) {
        Duration within = Requests.timeout(request, settings);
        // The body is ignored.
        return Outcomes.toResponse(group.toLeader().snapshot(within), Outcomes::entry);
    }

    private CompletionStage<Response> backup(Request request) {
        // Writing a large state takes a while.
        Duration within = Requests.timeout(request, settings.forOperators());
        // Index 0, like a missing index, requests a new backup.
        Optional<Index> index = Requests.index(request).filter(i -> i.isAfter(Index.ZERO));
        CompletionStage<Outcome<GroupBackup>> outcome =
                index.isPresent()
                        ? group.handle().backup(index.get(), within)
                        : group.toLeader().backup(within);
        return Outcomes.toResponse(Outcomes.withTimeout(outcome, within), BackupRoutes::response);
    }

    private static Response response(Outcome.Done<GroupBackup> done) {
        return Response.of(Response.BYTES, new Parts(done.result()))
                .with("Ringfence-Epoch", done.at().epoch().toString())
                .with("Ringfence-Index", done.at().index().toString());
    }

    private record Parts(GroupBackup backup) implements Response.Stream {
        @Override
        public OptionalLong bytes() {
            return OptionalLong.of(backup.bytes());
        }

        @Override
        public CompletionStage<Optional<Payload>> next() {
            return backup.next();
        }

        @Override
        public void ended() {
            // The replica releases the backup by itself after an idle timeout.
        }
    }
}
