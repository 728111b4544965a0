package io.ringfence.protocol.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.format.Feature;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Optional;

/** Appends the leader's own entries to its log, with their epoch and replicated time. */
final class LeaderEntries {
    private final SafetyRules rules;
    private final LeaderSnapshots snapshots;

    LeaderEntries(SafetyRules rules, LeaderSnapshots snapshots) {
        this.rules = rules;
        this.snapshots = snapshots;
    }

    /** Activates what all members support, unless that is left to an operator. */
    void raiseVersion(LeaderStep step) {
        if (awaitsOperator(step)) LeaderTypes.updateReaders(rules, step);
        else activate(step);
    }

    private boolean awaitsOperator(LeaderStep step) {
        return rules.leavesToOperator(LeaderVersions.awaitsOperator(step));
    }

    /** Returns the entry that activates what all members support; empty if that is active. */
    Optional<EntryId> activate(LeaderStep step) {
        Optional<EntryId> entry = raiseVersion(step, LeaderVersions.wantedFormat(step));
        LeaderTypes.updateReaders(rules, step);
        return entry;
    }

    /** False while some member has not reported the data format of timers and outboxes. */
    boolean activateEffects(LeaderStep step) {
        if (!Feature.EFFECTS.isActive(LeaderVersions.lowest(step, Program::format))) return false;
        if (awaitsOperator(step)) return false;
        raiseVersion(step, Feature.EFFECTS.format());
        return Feature.EFFECTS.isActive(step.replication().log().format());
    }

    private Optional<EntryId> raiseVersion(LeaderStep step, int formatMax) {
        Optional<Content.VersionRaised> raised =
                LeaderVersions.next(rules, step, snapshots, formatMax);
        if (raised.isEmpty()) return Optional.empty();
        Log before = step.replication().log();
        boolean first = before.version() == 0 && before.lastId().index().isAfter(Index.of(1));
        EntryId id = append(step, raised.get());
        // A command that could not be decoded before the first version was activated has failed. A
        // later release might decode it, so force a snapshot, after which its replicas start.
        if (first) append(step, new Content.SnapshotMarker());
        step.appended();
        return Optional.of(id);
    }

    EntryId append(LeaderStep step, Content content) {
        Entry entry = following(step, content);
        step.become(step.replication().append(entry, step.now()));
        boolean changesMembers = content instanceof Content.MembersChanged;
        if (changesMembers || content instanceof Content.Readmitted) refreshMembership(step);
        return entry.id();
    }

    private static Entry following(LeaderStep step, Content content) {
        Index index = step.replication().log().lastId().index().next();
        return Entry.of(
                new EntryId(step.state().term(), index),
                LeaderClock.timeMillis(step.state()),
                content);
    }

    /** Recomputes the membership. A membership entry takes effect as soon as it is appended. */
    void refreshMembership(LeaderStep step) {
        Replication r = step.replication();
        Members members = rules.members(r.log(), r.founding(), r.commitIndex());
        EntryId named = lastMembershipEntry(r.log(), r.founding());
        step.become(r.membership().updated(members, named, step.now()));
    }

    static EntryId lastMembershipEntry(Log log, Founding founding) {
        return log.memberHistory()
                .namedMembers(founding)
                .map(NamedMembers::at)
                .orElse(EntryId.ZERO);
    }
}
