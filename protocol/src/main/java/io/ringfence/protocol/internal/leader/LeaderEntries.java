package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.Optional;

/** Appends the leader's own entries to its log, with their epoch and replicated time. */
final class LeaderEntries {
    private final SafetyRules rules;
    private final LeaderSnapshots snapshots;
    private final LeaderReadiness readiness;

    LeaderEntries(SafetyRules rules, LeaderSnapshots snapshots, LeaderReadiness readiness) {
        this.rules = rules;
        this.snapshots = snapshots;
        this.readiness = readiness;
    }

    /**
     * Appends the first entry of the epoch. In a log of an older data format that entry is the
     * conversion, which waits for no member and no operator. The snapshot of the marker after it
     * replaces the old data.
     */
    void appendFirst(LeaderStep step) {
        Log log = step.replication().log();
        if (!converts(step)) {
            append(step, new Content.NoOp());
            return;
        }
        // Without a snapshot all replicas have replayed the whole log, and have the original order.
        boolean reorders =
                log.format() == 0 && !LeaderVersions.isNew(log) && snapshots.mayExist(step);
        append(step, Content.VersionRaised.converting(log, reorders));
        if (!LeaderVersions.isNew(log)) append(step, new Content.SnapshotMarker());
    }

    /**
     * A new group takes its members' release if that is known. An event-sourced one waits for it.
     */
    boolean converts(LeaderStep step) {
        Log log = step.replication().log();
        if (rules.runsIn(log.format())) return false;
        if (!LeaderVersions.isNew(log)) return true;
        Content.VersionRaised least = Content.VersionRaised.converting(log, false);
        return readiness.initialState().isPresent()
                && LeaderVersions.next(rules, step).orElse(least).equals(least);
    }

    /** Activates what all members support, unless that is left to an operator. */
    void raiseVersion(LeaderStep step) {
        if (rules.leavesToOperator(LeaderVersions.awaitsOperator(step))) {
            LeaderTypes.updateReaders(rules, step);
        } else activate(step);
    }

    /** Returns the entry that activates what all members support; empty if that is active. */
    Optional<EntryId> activate(LeaderStep step) {
        boolean first = !rules.runsIn(step.replication().log().format());
        Optional<EntryId> entry =
                LeaderVersions.next(rules, step).map(raised -> append(step, raised));
        if (entry.isPresent()) {
            step.appended();
            if (first) readiness.start(step);
        }
        LeaderTypes.updateReaders(rules, step);
        return entry;
    }

    /** Returns the entry that records those marks. Each later decision obeys them. */
    EntryId mark(LeaderStep step, KindMarks marks) {
        Log log = step.replication().log();
        EntryId entry =
                append(
                        step,
                        new Content.VersionRaised(
                                log.version(), log.format(), false, marks.in(log.shape())));
        step.appended();
        LeaderTypes.updateReaders(rules, step);
        return entry;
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
