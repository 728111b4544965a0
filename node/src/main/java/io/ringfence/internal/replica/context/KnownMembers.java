package io.ringfence.internal.replica.context;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.Roster;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members of a group as its replica on this node knows them. Other replicas may know of a later
 * change.
 */
public record KnownMembers(Roster roster, ReplicaId replica, PublishedState published) {
    private Optional<ReplicaState> state() {
        return published.replica().map(PublishedState.View::state);
    }

    /** The latest membership in the log; empty while this replica is uninitialized. */
    public Optional<Members> latest() {
        return state().flatMap(
                        s ->
                                s.founding()
                                        .map(
                                                founding ->
                                                        s.log().memberHistory().members(founding)));
    }

    /** The initial voters. Some may have been removed since. */
    public SortedSet<ReplicaId> initialVoters() {
        SortedSet<ReplicaId> initial = new TreeSet<>(roster.voters());
        Optional<Founding> founding = state().flatMap(ReplicaState::founding);
        if (founding.isPresent()) initial.addAll(founding.get().voters().keySet());
        return initial;
    }

    /**
     * The voters, including the outgoing ones during a membership change. While this replica is
     * uninitialized, the initial voters.
     */
    public SortedSet<ReplicaId> voters() {
        return state().map(s -> s.voters(roster)).orElseGet(() -> new TreeSet<>(roster.voters()));
    }

    /** All voters and learners, and this replica. */
    public SortedSet<ReplicaId> replicas() {
        SortedSet<ReplicaId> replicas = latest().map(Members::all).orElseGet(this::voters);
        replicas.add(replica);
        return replicas;
    }

    /** Why this replica is no longer a member; empty unless a committed entry removed it. */
    public Optional<String> removal() {
        return published.replica().flatMap(this::removal);
    }

    private Optional<String> removal(PublishedState.View view) {
        return removal(view.state(), view.volatileState()).map(this::removalMessage);
    }

    /** The committed entry that removed a replica; empty while it is a member or is joining. */
    static Optional<EntryId> removal(ReplicaState s, VolatileState volatileState) {
        if (s.founding().isEmpty()) return Optional.empty();
        Index commit = s.commitIndex().max(volatileState.commitIndex());
        return s.log()
                .memberHistory()
                .namedMembers(s.founding().get(), commit)
                .filter(named -> named.at().index().isAfter(s.since().index()))
                .filter(named -> !named.members().all().contains(s.replica()))
                .map(NamedMembers::at);
    }

    /** The message that tells the operator of the removal. */
    public String removalMessage(EntryId by) {
        String template =
                "%s was removed from the group %s, by entry %s at the latest. To bring it back,"
                        + " start it";
        return template.formatted(replica, roster.group(), by)
                + " with --join (ringfence.join = on), and add it as a member";
    }
}
