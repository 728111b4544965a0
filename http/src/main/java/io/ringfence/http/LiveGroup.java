package io.ringfence.http;

import io.ringfence.GroupHandle;
import io.ringfence.http.internal.message.Problem;
import io.ringfence.http.internal.message.Refusal;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.ServingState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Internal: the group that the HTTP server uses. While the node has no actor system, this holds the
 * reason instead. Thread-safe.
 */
public final class LiveGroup implements OperatedGroup<SuiteCommand, SuiteReply>, Peers {
    private sealed interface State {
        record Up(
                GroupHandle<SuiteCommand, SuiteReply> handle,
                Optional<Peers> peers,
                boolean knowsLeader)
                implements State {
            Up known() {
                return new Up(handle, peers, true);
            }
        }

        record Down(String reason) implements State {}
    }

    private final AtomicReference<State> state;
    private final ServingLog log = new ServingLog();

    private LiveGroup(State state) {
        this.state = new AtomicReference<>(state);
        log.note(serving());
    }

    public static LiveGroup down(String reason) {
        return new LiveGroup(new State.Down(reason));
    }

    /** The node has a replica again. */
    public void goesUp(GroupHandle<SuiteCommand, SuiteReply> handle) {
        state.set(new State.Up(handle, Optional.empty(), true));
    }

    /**
     * The node is joining its cluster. It rejects requests for the leader until it knows one.
     *
     * @param peers answers other nodes that discover the cluster over HTTP
     */
    public void joins(GroupHandle<SuiteCommand, SuiteReply> handle, Optional<Peers> peers) {
        state.set(new State.Up(handle, peers, false));
    }

    /** The node has no handle for now. Requests are rejected with that reason. */
    public void goesDown(String reason) {
        state.set(new State.Down(reason));
        log.note(serving());
    }

    /** Records a change of the group's serving state, as this node sees it. */
    public void changed(ServingState serving) {
        if (serving instanceof ServingState.Serving) leaderKnown();
        log.note(serving());
    }

    /** The recent changes of the serving state, oldest first. */
    @Override
    public List<ServingLog.Change> history() {
        log.note(serving());
        return log.changes();
    }

    /**
     * @throws Refusal 503 while the node has no actor system
     */
    @Override
    public GroupHandle<SuiteCommand, SuiteReply> handle() {
        State now = state.get();
        if (now instanceof State.Up up) return up.handle();
        if (now instanceof State.Down down) throw new Refusal(Problem.notServing(down.reason()));
        throw new AssertionError("no handle for " + now);
    }

    /**
     * For requests that need the leader. A node that has just started knows no leader yet, but
     * other nodes do, so it rejects the request at once and the client tries one of them.
     *
     * @throws Refusal 503 while the node has no actor system, or is still joining
     */
    @Override
    public GroupHandle<SuiteCommand, SuiteReply> toLeader() {
        GroupHandle<SuiteCommand, SuiteReply> handle = handle();
        if (!(state.get() instanceof State.Up up) || up.knowsLeader()) return handle;
        if (!(handle.serving() instanceof ServingState.Serving)) {
            throw new Refusal(Problem.notServing("the node is joining its cluster"));
        }
        leaderKnown();
        return handle;
    }

    /** The node knows a leader. From now on requests wait when there is none. */
    public void leaderKnown() {
        if (state.get() instanceof State.Up up) state.compareAndSet(up, up.known());
    }

    /** Empty while the node has no actor system. */
    @Override
    public Optional<GroupHandle<SuiteCommand, SuiteReply>> up() {
        return state.get() instanceof State.Up up ? Optional.of(up.handle()) : Optional.empty();
    }

    @Override
    public CompletionStage<Optional<byte[]>> seedNodes() {
        return state.get() instanceof State.Up up && up.peers().isPresent()
                ? up.peers().get().seedNodes()
                : CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public ServingState serving() {
        State now = state.get();
        if (now instanceof State.Up up) return up.handle().serving();
        if (now instanceof State.Down down) return new ServingState.NotServing(down.reason());
        throw new AssertionError("no serving state for " + now);
    }
}
