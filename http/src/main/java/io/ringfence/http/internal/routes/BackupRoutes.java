package io.ringfence.http.internal.routes;

import io.ringfence.GroupBackup;
import io.ringfence.api.Outcome;
import io.ringfence.http.HttpSettings;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.Access;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Requests;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** {@code /v1/backup}: the group's complete state after one entry, as a file. */
final class BackupRoutes {
    private final HttpSettings settings;
    private final OperatedGroup<?, ?> group;

    BackupRoutes(HttpSettings settings, OperatedGroup<?, ?> group) {
        // Writing a large state takes a while.
        this.settings = settings.forOperators();
        this.group = group;
    }

    void addTo(Routes routes) {
        routes.on("GET", "/v1/backup", Access.OPERATE, this::backup);
    }

    private CompletionStage<Response> backup(Request request) {
        Duration within = Requests.timeout(request, settings);
        // Index 0, like a missing index, requests a new backup.
        Optional<Index> index = Requests.index(request).filter(i -> i.isAfter(Index.ZERO));
        CompletionStage<Outcome<GroupBackup>> outcome =
                index.isPresent()
                        ? group.handle().backup(index.get(), within)
                        : group.toLeader().backup(within);
        return Outcomes.toResponse(outcome, within, BackupRoutes::response);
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
