package io.ringfence.internal.replica;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.internal.config.Rosters;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.message.GroupActorMessage;
import io.ringfence.internal.message.MembersFormat;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out when this replica is no member of its group any more, or votes though its node was
 * started to be read from. When its log says so, or when a leader serves and sends it nothing, it
 * asks that leader.
 */
final class Departure {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaActor.class);
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** After a restart a replica may not have heard from the leader yet. */
    private static final long QUIET_MILLIS = 5_000;

    private final GroupContext shared;
    private final ActorRef<RouterMessage> router;
    private final boolean reader;

    /** A replica that was added as a member is not told to wait for that. */
    private volatile boolean belonged;

    private volatile Optional<GroupActorMessage> end = Optional.empty();
    private volatile boolean toldToWait;
    private long quietSinceMillis;

    /**
     * @param mayJoin see {@link Rosters#mayJoin}: then it waits until it is a member
     * @param reader see {@link Rosters#isReader}
     */
    Departure(
            GroupContext shared, ActorRef<RouterMessage> router, boolean mayJoin, boolean reader) {
        this.shared = shared;
        this.router = router;
        this.reader = reader;
        this.belonged = !mayJoin;
        this.quietSinceMillis = shared.timers().nowMillis();
    }

    /**
     * Why this node is to end, once that is certain. Asked repeatedly.
     *
     * @param hears whether a leader sends something to this replica
     */
    Optional<GroupActorMessage> noticed(boolean hears) {
        long now = shared.timers().nowMillis();
        boolean doubts = shared.members().removal().isPresent() || votesAsReader();
        // Only members are sent anything.
        if (hears) belonged = true;
        if (hears && !doubts) {
            quietSinceMillis = now;
            return Optional.empty();
        }
        boolean serves = shared.published().serving() instanceof ServingState.Serving;
        boolean due = now - quietSinceMillis >= QUIET_MILLIS || (doubts && hears);
        if (serves && due) {
            quietSinceMillis = now;
            ask();
        }
        return end;
    }

    /** As its own log says, which may be an old one. */
    private boolean votesAsReader() {
        return reader
                && shared.members()
                        .named()
                        .filter(members -> members.voters().containsKey(shared.replica()))
                        .isPresent();
    }

    private void ask() {
        ClientRequest question =
                new ClientRequest(
                        ClientRequest.Kind.MEMBERS, Payload.EMPTY, ANSWER, this::answered);
        router.tell(new RouterMessage.Take(question));
    }

    /** Called by another thread. A leader that does not answer is asked again. */
    private void answered(Outcome<Payload> outcome) {
        if (!(outcome instanceof Outcome.Done<Payload> done)) return;
        Members members = MembersFormat.members(done);
        if (reader && members.voters().containsKey(shared.replica())) {
            end = Optional.of(new GroupActorMessage.ReaderVotes(votes()));
            return;
        }
        if (members.all().contains(shared.replica())) return;
        if (belonged) {
            String cause = shared.members().removed(done.at());
            end = Optional.of(new GroupActorMessage.Removed(cause));
        } else if (!toldToWait) {
            toldToWait = true;
            LOG.info(
                    "{} waits to be added to the group {}: ringfence member add {}",
                    shared.replica(),
                    shared.group(),
                    shared.replica());
        }
    }

    private String votes() {
        return "%s votes in the group %s, so it cannot run as a read-only replica."
                        .formatted(shared.replica(), shared.group())
                + " Start it without --reader (ringfence.reader), or remove it from the group"
                + " first";
    }
}
