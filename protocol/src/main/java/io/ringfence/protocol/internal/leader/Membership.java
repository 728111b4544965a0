package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.internal.values.Round;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The members of a leader's log, and the requests to change them.
 *
 * @param members the latest membership in the log, committed or not
 * @param changedBy the entry that last changed the membership; zero for the initial one
 * @param sinceMillis when that entry was appended, or was found in the log
 * @param waiting requests that have no outcome yet
 * @param asked the round that replicas must confirm before the next step, so that no change starts
 *     that depends on replicas that are down
 */
public record Membership(
        Members members,
        EntryId changedBy,
        long sinceMillis,
        List<Waiting> waiting,
        Optional<Round> asked) {
    /**
     * A request whose change is not complete.
     *
     * @param at the last membership entry when the request arrived
     */
    record Waiting(long request, MemberChange change, EntryId at, long sinceMillis) {}

    public Membership {
        waiting = List.copyOf(waiting);
    }

    static Membership of(Members members, EntryId changedBy, long nowMillis) {
        return new Membership(members, changedBy, nowMillis, List.of(), Optional.empty());
    }

    Membership updated(Members members, EntryId changedBy, long nowMillis) {
        long since = changedBy.equals(this.changedBy) ? sinceMillis : nowMillis;
        Optional<Round> still = changedBy.equals(this.changedBy) ? asked : Optional.empty();
        return new Membership(members, changedBy, since, waiting, still);
    }

    Membership plus(Waiting one) {
        List<Waiting> more = new ArrayList<>(waiting);
        more.add(one);
        return with(more);
    }

    Membership with(List<Waiting> waiting) {
        return new Membership(members, changedBy, sinceMillis, waiting, asked);
    }

    Membership asking(Optional<Round> round) {
        return new Membership(members, changedBy, sinceMillis, waiting, round);
    }

    /** The pending request to remove or demote voters, which waits for a round of the others. */
    Optional<Waiting> removal() {
        for (Waiting each : waiting) {
            boolean removes =
                    each.change() instanceof MemberChange.Remove
                            || each.change() instanceof MemberChange.Demote;
            if (removes && each.at().equals(changedBy)) return Optional.of(each);
        }
        return Optional.empty();
    }

    /** The requests that have no outcome yet. */
    public List<Long> requests() {
        return waiting.stream().map(Waiting::request).toList();
    }

    /** Whether a membership change or a promotion is pending. */
    boolean isBusy() {
        if (members.areChanging() || !waiting.isEmpty() || asked.isPresent()) return true;
        for (Members.Aim aim : members.learners().values()) if (aim.votes()) return true;
        return false;
    }
}
