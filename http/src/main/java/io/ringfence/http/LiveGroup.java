package io.ringfence.http;

import io.ringfence.GroupHandle;
import io.ringfence.http.internal.server.CurrentGroup;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.protocol.ServingState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A group whose handle the caller replaces. While there is no handle, this holds the reason
 * instead. Thread-safe.
 *
 * @deprecated use {@link OperatorHttp} with a {@code ReplicaHost}, which replaces the handle itself
 */
@Deprecated
public final class LiveGroup extends CurrentGroup<SuiteCommand, SuiteReply>
        implements OperatedGroup<SuiteCommand, SuiteReply>, Peers {
    private volatile Optional<GroupHandle<SuiteCommand, SuiteReply>> handle = Optional.empty();
    private volatile Optional<Peers> peers = Optional.empty();
    private volatile ServingState down;

    private LiveGroup(String reason) {
        super(true);
        goesDown(reason);
    }

    public static LiveGroup down(String reason) {
        return new LiveGroup(reason);
    }

    /** The node has a replica again. */
    public void goesUp(GroupHandle<SuiteCommand, SuiteReply> handle) {
        joins(handle, Optional.empty());
        leaderKnown();
    }

    /**
     * The node is joining its cluster. It rejects requests for the leader until it knows one.
     *
     * @param peers answers other nodes that discover the cluster over HTTP
     */
    public void joins(GroupHandle<SuiteCommand, SuiteReply> handle, Optional<Peers> peers) {
        this.peers = peers;
        this.handle = Optional.of(handle);
    }

    /** The node has no handle for now. Requests are rejected with that reason. */
    public void goesDown(String reason) {
        down = new ServingState.NotServing(reason);
        handle = Optional.empty();
        peers = Optional.empty();
        changed(down);
    }

    @Override
    public Optional<GroupHandle<SuiteCommand, SuiteReply>> up() {
        return handle;
    }

    @Override
    public CompletionStage<Optional<byte[]>> seedNodes() {
        return peers.map(Peers::seedNodes)
                .orElse(CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    public ServingState serving() {
        return handle.map(GroupHandle::serving).orElse(down);
    }
}
