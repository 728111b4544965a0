package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.persistence.Database;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this node alone is a quorum of all its groups, because the other voters were
 * removed. It then need not wait for other seeds. Its own log is authoritative, because no voter
 * can be added without it.
 */
final class SoleVoter {
    private static final Logger LOG = LoggerFactory.getLogger(SoleVoter.class);

    private SoleVoter() {}

    /** Reads the journals of the replicas, which must not be running. Blocks. */
    static boolean isThisNode(NodePlace place, Config settings, Database database) {
        try {
            Stream<ReplicaState> states =
                    place.groups().stream()
                            .map(
                                    group ->
                                            StoredState.read(
                                                    group, place.replica(), settings, database));
            return isSoleVoterOfAll(states, place.replica());
        } catch (CompletionException e) {
            LOG.warn(
                    "the journal is not readable yet, so the voters are unknown: {}",
                    e.getCause().toString());
            return false;
        }
    }

    /**
     * A group that a release has just added has no log yet, and does not count. Reads no further
     * than the first group that needs another node.
     */
    static boolean isSoleVoterOfAll(Stream<ReplicaState> groups, ReplicaId replica) {
        Iterator<ReplicaState> founded = groups.filter(s -> s.founding().isPresent()).iterator();
        if (!founded.hasNext()) return false;
        while (founded.hasNext()) {
            if (!isSoleVoter(founded.next(), replica)) return false;
        }
        return true;
    }

    static boolean isSoleVoter(ReplicaState state, ReplicaId replica) {
        return state.standing().isVoter()
                && state.founding()
                        .map(state.log().memberHistory()::members)
                        .filter(members -> Quorum.of(members).isMetBy(Set.of(replica)))
                        .isPresent();
    }
}
