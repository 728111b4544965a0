package io.ringfence.http.internal.routes;

import io.ringfence.api.internal.client.KnownGroups;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.http.internal.message.Response;
import io.ringfence.http.internal.server.OperatedGroup;
import io.ringfence.http.internal.server.Request;
import io.ringfence.http.internal.server.Routes;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a client from going back to an earlier group of the same name (ADR 0077). Each response
 * names the group's identity, and the client repeats the latest one in its requests.
 */
record SameGroup(String name, OperatedGroup<?, ?> group, Routes.Handler route)
        implements Routes.Handler {
    private static final String HEADER = "Ringfence-Group";

    @Override
    public CompletionStage<Response> handle(Request request, String placeholder) {
        request.header(HEADER).map(SameGroup::parse).ifPresent(this::require);
        return route.handle(request, placeholder).thenApply(this::identified);
    }

    private static GroupIdentity parse(String text) {
        try {
            return GroupIdentity.parse(text);
        } catch (IllegalArgumentException e) {
            throw Refusal.badRequest(HEADER + " must repeat that header of an earlier response");
        }
    }

    private void require(GroupIdentity known) {
        GroupIdentity own = own();
        if (own.equals(GroupIdentity.NONE)) {
            // An empty replica forwards requests, and may be about to bootstrap another group.
            if (group.serving() instanceof ServingState.Serving s && known.mayBeLedIn(s.epoch())) {
                return;
            }
            throw new Refusal(Problem.notServing("this node has no data of the group yet"));
        }
        if (own.isStrangerTo(known) && !own.supersedes(known)) {
            throw new Refusal(Problem.notServing(KnownGroups.stranger(name, own, known)));
        }
    }

    /** A client that learned the identity of a copy would reject the group that serves. */
    private Response identified(Response response) {
        GroupIdentity own = own();
        boolean visible =
                group.up().filter(handle -> ReplicaIdentity.of(handle).isVisible()).isPresent();
        return own.isFinal() && visible ? response.with(HEADER, own.toString()) : response;
    }

    private GroupIdentity own() {
        return group.up()
                .flatMap(handle -> ReplicaIdentity.of(handle).own())
                .orElse(GroupIdentity.NONE);
    }
}
