package io.ringfence.http.internal.server;

import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.OperatedGroup;
import io.ringfence.http.ServingLog;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;

/** Derives what the routes need from the current handle and serving state of a group. */
public abstract class CurrentGroup<C, R> implements OperatedGroup<C, R> {
    private final ServingLog log = new ServingLog();
    private final boolean rejectsWhileJoining;

    /** The last handle that has known a leader. */
    private volatile Optional<GroupHandle<C, R>> joined = Optional.empty();

    protected CurrentGroup(boolean rejectsWhileJoining) {
        this.rejectsWhileJoining = rejectsWhileJoining;
    }

    /**
     * @param rejectsWhileJoining whether requests for the leader are rejected until the node has
     *     known one, instead of waiting
     */
    public static <C, R> CurrentGroup<C, R> of(
            HostedGroup<C, R> group, boolean rejectsWhileJoining) {
        CurrentGroup<C, R> current =
                new CurrentGroup<>(rejectsWhileJoining) {
                    @Override
                    public Optional<GroupHandle<C, R>> up() {
                        return Internals.of(group).current();
                    }

                    @Override
                    public ServingState serving() {
                        return group.serving();
                    }
                };
        group.followServing(current::changed);
        current.changed(group.serving());
        return current;
    }

    @Override
    public GroupHandle<C, R> handle() {
        return up().orElseThrow(() -> new Refusal(Problem.notServing(whyDown())));
    }

    private String whyDown() {
        ServingState state = serving();
        if (state instanceof ServingState.Poisoned s) return "failed: " + s.cause();
        return state instanceof ServingState.NotServing s ? s.reason() : "the node is starting";
    }

    /**
     * A node that has just started knows no leader yet, but other nodes do, so it rejects the
     * request at once and the client tries one of them.
     */
    @Override
    public GroupHandle<C, R> toLeader() {
        GroupHandle<C, R> handle = handle();
        if (!rejectsWhileJoining || handle.equals(joined.orElse(null))) return handle;
        if (!(handle.serving() instanceof ServingState.Serving)) {
            throw new Refusal(Problem.notServing("the node is joining its cluster; " + whyDown()));
        }
        joined = Optional.of(handle);
        return handle;
    }

    /** The node knows a leader. From now on requests wait when there is none. */
    public void leaderKnown() {
        joined = up();
    }

    /** Records a change of the group's serving state, as this node sees it. */
    public void changed(ServingState serving) {
        if (serving instanceof ServingState.Serving) leaderKnown();
        log.note(serving());
    }

    @Override
    public List<ServingLog.Change> history() {
        log.note(serving());
        return log.changes();
    }
}
