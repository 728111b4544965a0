package io.ringfence.http.internal.server;

import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.ServingLog;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;

/** A group that an application hosts in its own process. */
public final class EmbeddedGroup<C, R> implements OperatedGroup<C, R> {
    private final HostedGroup<C, R> group;
    private final ServingLog log = new ServingLog();

    public EmbeddedGroup(HostedGroup<C, R> group) {
        this.group = group;
        log.note(serving());
        group.followServing(log::note);
    }

    @Override
    public GroupHandle<C, R> handle() {
        return up().orElseThrow(() -> new Refusal(Problem.notServing(whyDown())));
    }

    private String whyDown() {
        ServingState state = serving();
        if (state instanceof ServingState.Poisoned s) return "failed: " + s.cause();
        return state instanceof ServingState.NotServing s ? s.reason() : "this node is starting";
    }

    @Override
    public GroupHandle<C, R> toLeader() {
        return handle();
    }

    @Override
    public Optional<GroupHandle<C, R>> up() {
        return Optional.ofNullable(group.handle().toCompletableFuture().getNow(null));
    }

    @Override
    public ServingState serving() {
        return group.serving();
    }

    @Override
    public List<ServingLog.Change> history() {
        return log.changes();
    }
}
