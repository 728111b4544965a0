package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this replica was removed from its group, or is a voter although its node was started
 * as a read-only replica. It checks with the leader when its own log suggests either, or when a
 * serving leader sends it nothing.
 */
final class RemovalDetector {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaActor.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** After a restart, the leader's first heartbeat may take a while. */
    private static final long QUIET_MILLIS = 5_000;

    private final GroupContext shared;
    private final ActorRef<RouterMessage> router;

    /** Whether the replica has been a member, so that not being one means it was removed. */
    private volatile boolean wasMember;

    private volatile Optional<GroupActorMessage> stopReason = Optional.empty();
    private volatile boolean loggedWaiting;
    private long quietSinceMillis;

    RemovalDetector(GroupContext shared, ActorRef<RouterMessage> router) {
        this.shared = shared;
        this.router = router;
        this.wasMember = !shared.settings().mayJoin();
        this.quietSinceMillis = shared.clock().nowMillis();
    }

    /**
     * Why this node has to stop, once that is certain. Polled periodically.
     *
     * @param hasLeader whether this replica receives a leader's heartbeats
     */
    Optional<GroupActorMessage> poll(boolean hasLeader) {
        if (shared.isPartition()) return Optional.empty();
        long now = shared.clock().nowMillis();
        boolean doubts = shared.members().removal().isPresent() || votesAsReader();
        // A leader sends heartbeats only to members.
        if (hasLeader) wasMember = true;
        if (hasLeader && !doubts) {
            quietSinceMillis = now;
            return Optional.empty();
        }
        boolean serves = shared.published().serving() instanceof ServingState.Serving;
        boolean due = now - quietSinceMillis >= QUIET_MILLIS || (doubts && hasLeader);
        if (serves && due) {
            quietSinceMillis = now;
            requestMembers();
        }
        return stopReason;
    }

    /** According to the replica's own log, which may be stale. */
    private boolean votesAsReader() {
        return shared.settings().reader()
                && shared.members()
                        .latest()
                        .filter(members -> members.voters().containsKey(shared.replica()))
                        .isPresent();
    }

    private void requestMembers() {
        ClientRequest request =
                new ClientRequest(new Operation.Members(), REQUEST_TIMEOUT, this::onMembers);
        router.tell(new RouterMessage.Take(request));
    }

    /** Called on another thread. After a failure, a later poll repeats the request. */
    private void onMembers(Outcome<Payload> outcome) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return;
        Members members = MembersFormat.members(done);
        if (shared.settings().reader() && members.voters().containsKey(shared.replica())) {
            stopReason =
                    Optional.of(new GroupActorMessage.ReadOnlyReplicaIsVoter(readerVotesReason()));
            return;
        }
        if (members.all().contains(shared.replica())) return;
        if (wasMember) {
            String cause = shared.members().removalMessage(done.at());
            stopReason = Optional.of(new GroupActorMessage.Removed(cause));
        } else if (!loggedWaiting) {
            loggedWaiting = true;
            LOG.info(
                    "{} waits to be added to the group {}: ringfence member add {}",
                    shared.replica(),
                    shared.group(),
                    shared.replica());
        }
    }

    private String readerVotesReason() {
        return "%s votes in the group %s, so it cannot run as a read-only replica."
                        .formatted(shared.replica(), shared.group())
                + " Start it without --reader (ringfence.reader), or remove it from the group"
                + " first";
    }
}
