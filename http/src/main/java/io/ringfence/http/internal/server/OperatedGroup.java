package io.ringfence.http.internal.server;

import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A group as the HTTP server uses it, whatever its state machine. Thread-safe. */
public final class OperatedGroup<C, R> {
    private final ServingLog log = new ServingLog();
    private final Supplier<Optional<GroupHandle<C, R>>> up;
    private final Supplier<ServingState> serving;
    private final boolean rejectsWhileJoining;

    /** The last handle that has known a leader. */
    private volatile Optional<GroupHandle<C, R>> joined = Optional.empty();

    /**
     * @param rejectsWhileJoining whether requests for the leader are rejected until the node has
     *     known one, instead of waiting
     */
    public OperatedGroup(
            Supplier<Optional<GroupHandle<C, R>>> up,
            Supplier<ServingState> serving,
            boolean rejectsWhileJoining) {
        this.up = up;
        this.serving = serving;
        this.rejectsWhileJoining = rejectsWhileJoining;
    }

    /** Follows the serving state of a host's group. */
    public static <C, R> OperatedGroup<C, R> of(
            HostedGroup<C, R> group, boolean rejectsWhileJoining) {
        var operated =
                new OperatedGroup<C, R>(
                        Internals.of(group)::current, group::serving, rejectsWhileJoining);
        group.followServing(operated::changed);
        operated.changed(group.serving());
        return operated;
    }

    /** Empty while the node has no actor system. */
    public Optional<GroupHandle<C, R>> up() {
        return up.get();
    }

    public ServingState serving() {
        return serving.get();
    }

    /**
     * @throws Refusal 503 while the node has no actor system
     */
    public GroupHandle<C, R> handle() {
        return up().orElseThrow(() -> new Refusal(Problem.notServing(whyDown())));
    }

    private String whyDown() {
        ServingState state = serving();
        if (state instanceof ServingState.Poisoned s) return "failed: " + s.cause();
        return state instanceof ServingState.NotServing s ? s.reason() : "the node is starting";
    }

    /**
     * For requests that need the leader. A node that has just started knows no leader yet, but
     * other nodes do, so it rejects the request at once and the client tries one of them.
     *
     * @throws Refusal 503 while the node has no actor system, or is still joining its cluster
     */
    public GroupHandle<C, R> toLeader() {
        GroupHandle<C, R> handle = handle();
        if (!rejectsWhileJoining || handle.equals(joined.orElse(null))) return handle;
        if (!(handle.serving() instanceof ServingState.Serving)) {
            throw new Refusal(Problem.notServing("the node is joining its cluster; " + whyDown()));
        }
        joined = Optional.of(handle);
        return handle;
    }

    /** The node knows a leader. Later requests wait when there is none. */
    public void leaderKnown() {
        joined = up();
    }

    /** Records a change of the group's serving state, as this node sees it. */
    public void changed(ServingState state) {
        if (state instanceof ServingState.Serving) leaderKnown();
        log.note(serving());
    }

    /** The recent changes of the serving state, oldest first. */
    public List<ServingLog.Change> history() {
        log.note(serving());
        return log.changes();
    }
}
