package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.message.HeapReading;
import io.ringfence.protocol.internal.message.Message.Append;
import io.ringfence.protocol.internal.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles appends and heartbeats: checks the previous entry, appends, and advances the commit index
 * (Raft §5.3).
 */
final class ReplicaAppend {
    private static final int AHEAD_APPENDS_MAX = 32;
    private static final int AHEAD_ENTRIES_MAX = 1_024;

    private final SafetyRules rules;
    private final ReplicaSnapshots snapshots;

    ReplicaAppend(SafetyRules rules, ReplicaSnapshots snapshots) {
        this.rules = rules;
        this.snapshots = snapshots;
    }

    ReplicaDecision on(ReplicaState s, VolatileState volatileState, Append m) {
        if (!rules.streamIsOpen(volatileState, m.leader(), m.term(), m.stream())) {
            return ReplicaRules.reply(
                    new Response.StreamUnknown(s.standing(), s.term(), m.leader(), m.stream()));
        }
        Optional<String> malformed = malformed(m);
        if (malformed.isPresent()) {
            return ReplicaRules.reject(s, m.leader(), Boundary.APPLY, malformed.get());
        }
        Append beyond = skipBase(s.log(), m);
        Index commit = s.commitIndex().max(volatileState.commitIndex());
        if (rules.isSuperseded(s, commit)) {
            return ReplicaRules.quarantine(volatileState, supersededReason(s));
        }
        EntryId base = s.log().base();
        boolean atBase = beyond.previous().index().equals(base.index());
        if (atBase && !beyond.previous().equals(base)) {
            return ReplicaRules.contradicted(s, volatileState, beyond.previous(), commit);
        }
        boolean full = !m.entries().isEmpty() && isFull(s, volatileState, beyond, commit);
        if (!rules.holdsPrevious(s, beyond.previous())) {
            // A mismatch would make the leader send at once what was just declined.
            if (full && beyond.previous().index().isAfter(s.log().lastId().index())) {
                return ReplicaDecision.act(
                        new Action.Keep(volatileState.leaderContact(Index.ZERO)));
            }
            return mismatch(s, volatileState, m, beyond.previous(), commit);
        }
        if (!full) return append(s, volatileState, m, beyond, commit);
        Append held = first(beyond, s.log().countHeld(beyond.entries()));
        return append(s, volatileState, held, held, commit);
    }

    /**
     * Whether the replica takes no more entries, whatever its leader sends. It still takes them if
     * no snapshot could free space, because too little is committed, or the conversion is not (ADR
     * 0063).
     */
    private boolean isFull(ReplicaState s, VolatileState volatileState, Append m, Index commit) {
        Log log = s.log();
        LogLimit limit = volatileState.logLimit();
        return rules.isBeyondCap(log.sizeBytes(), limit)
                && snapshots.mayTake(s, commit)
                && m.previous().index().plus(m.entries().size()).isAfter(log.lastId().index())
                && ReplicaSnapshots.bytesAfterSnapshot(s, commit) >= limit.spacingBytes();
    }

    private static Append first(Append m, int count) {
        return new Append(
                m.term(),
                m.leader(),
                m.stream(),
                m.previous(),
                m.entries().subList(0, count),
                m.commitIndex(),
                m.round(),
                m.quiet(),
                m.sentMillis());
    }

    /**
     * Finds the entries that can be applied during a write. Entries that a quorum has need not wait
     * for the local write, because the state machine's state is not durable. They are applied up to
     * the next snapshot. The caller keeps the digests that fall due, until {@link
     * Action.TakeFingerprint} requests them.
     *
     * @param ahead the state after all events that are being written or are queued
     */
    Optional<Committed> committedEarly(ReplicaState ahead, VolatileState volatileState, Append m) {
        Log log = ahead.log();
        Index known = volatileState.commitIndex();
        boolean heard = rules.streamIsOpen(volatileState, m.leader(), m.term(), m.stream());
        boolean restored =
                !volatileState.unreported().restoring() && !log.base().index().isAfter(known);
        if (!heard || !restored) return Optional.empty();
        if (!rules.isLogOf(log, m.term())) return Optional.empty();
        // The replica's release is checked against a new shape only after the write (ADR 0072).
        if (!log.shape(known).hasTypesOf(log.shape())) return Optional.empty();
        Index commit = m.commitIndex().min(log.lastId().index());
        boolean advances = commit.isAfter(known) && !snapshots.mayBeDue(ahead, known, commit);
        return advances ? Optional.of(new Committed(log, commit)) : Optional.empty();
    }

    /**
     * Whether too many appends are queued to process them ahead of their write. That work is
     * repeated for each append that arrives, and a leader retransmits while a write is slow.
     * Without a limit, the work would delay the replica's response further, until the leader loses
     * its quorum.
     */
    static boolean isBacklog(List<Append> waiting) {
        if (waiting.size() > AHEAD_APPENDS_MAX) return true;
        int entries = 0;
        for (Append each : waiting) entries += each.entries().size();
        return entries > AHEAD_ENTRIES_MAX;
    }

    private static String supersededReason(ReplicaState s) {
        return "the log names another incarnation of "
                + s.replica()
                + " as the voter: this data directory is stale, because the replica has since been"
                + " rebuilt on another disk";
    }

    /** Entries must be consecutive, and their epochs must not exceed the leader's. */
    private static Optional<String> malformed(Append m) {
        EntryId last = m.previous();
        long stamp = 0;
        for (Entry entry : m.entries()) {
            boolean follows = entry.index().equals(last.index().next());
            boolean falls = entry.epoch().isBefore(last.epoch()) || entry.isEarlierThan(stamp);
            if (!follows || falls) {
                return Optional.of("entry " + entry.id() + " does not follow " + last);
            }
            if (entry.epoch().isAfter(m.term())) {
                return Optional.of("entry " + entry.id() + " is newer than its term " + m.term());
            }
            last = entry.id();
            stamp = entry.stampMillis();
        }
        return Optional.empty();
    }

    /** Skips entries that the log's base includes, because they are committed. */
    private static Append skipBase(Log log, Append m) {
        long covered = log.base().index().minus(m.previous().index());
        if (covered <= 0 || covered > m.entries().size()) return m;
        List<Entry> rest = m.entries().subList((int) covered, m.entries().size());
        EntryId previous = m.entries().get((int) covered - 1).id();
        return new Append(
                m.term(),
                m.leader(),
                m.stream(),
                previous,
                rest,
                m.commitIndex(),
                m.round(),
                m.quiet(),
                m.sentMillis());
    }

    private static ReplicaDecision mismatch(
            ReplicaState s, VolatileState volatileState, Append m, EntryId previous, Index commit) {
        Index hint = hint(s.log(), previous, commit);
        return ReplicaDecision.act(
                new Action.Keep(volatileState.leaderContact(Index.ZERO)),
                new Action.Reply(
                        new Response.Mismatch(
                                s.standing(), s.term(), m.leader(), m.stream(), hint, m.round())));
    }

    /**
     * Where the leader should try next: after the log's end, or at the first index of the
     * conflicting epoch.
     */
    static Index hint(Log log, EntryId previous, Index commit) {
        Index end = log.lastId().index();
        if (previous.index().isAfter(end)) return end.next();
        // Everything that the base includes is committed, so the leader has it. Continue after it.
        if (!previous.index().isAfter(log.base().index())) return log.base().index().next();
        Index first = log.firstOfEpoch(previous.index());
        return first.max(commit.min(end).next()).min(previous.index());
    }

    private ReplicaDecision append(
            ReplicaState s, VolatileState volatileState, Append m, Append beyond, Index commit) {
        // Duplicates need no write.
        int held = s.log().countHeld(beyond.entries());
        List<Entry> fresh = beyond.entries().subList(held, beyond.entries().size());
        EntryId previous = held == 0 ? beyond.previous() : beyond.entries().get(held - 1).id();
        boolean truncates = !fresh.isEmpty() && previous.index().isBefore(s.log().lastId().index());
        if (!fresh.isEmpty() && fresh.get(0).isEarlierThan(s.log().stampAt(previous.index()))) {
            String reason =
                    "the stamp of entry " + fresh.get(0).id() + " is older than what it follows";
            return ReplicaRules.reject(s, m.leader(), Boundary.APPLY, reason);
        }
        if (truncates && previous.index().isBefore(commit)) {
            return ReplicaRules.contradicted(s, volatileState, fresh.get(0).id(), commit);
        }
        ReplicaState after = s;
        List<Event> events = new ArrayList<>();
        Index end =
                fresh.isEmpty() ? s.log().lastId().index() : previous.index().plus(fresh.size());
        Index known = commit.max(rules.followerCommit(m, s).min(end));
        if (!fresh.isEmpty()) {
            events.add(new Event.EntriesAppended(previous, fresh, known));
            after = ReplicaRules.fold(s, events);
        }
        Optional<Event> rebuilt = recovery(after, known);
        if (rebuilt.isPresent()) {
            events.add(rebuilt.get());
            after = after.apply(rebuilt.get());
        }
        return new ReplicaDecision(events, actions(after, volatileState, m, commit, known));
    }

    private Optional<Event> recovery(ReplicaState s, Index commit) {
        if (!s.standing().isRecovering()) return Optional.empty();
        return rules.rebuiltBy(s, commit).map(Event.Rebuilt::new);
    }

    private List<Action> actions(
            ReplicaState after, VolatileState earlier, Append m, Index before, Index commit) {
        VolatileState volatileState = ReplicaDiskCheck.next(after, earlier);
        List<Action> actions = new ArrayList<>();
        VolatileState heard = volatileState.leaderContact(commit);
        actions.add(new Action.Keep(m.quiet() ? heard : heard.reported()));
        if (commit.isAfter(volatileState.commitIndex())) {
            actions.addAll(snapshots.advancing(after, volatileState, before, commit));
        }
        actions.addAll(ReplicaDiskCheck.startIfDue(after, earlier, volatileState));
        if (m.quiet()) return actions;
        actions.add(
                new Action.Reply(
                        new Response.Appended(
                                after.standing(),
                                after.term(),
                                m.leader(),
                                m.stream(),
                                rules.match(m, after),
                                m.round(),
                                snapshots.report(after, volatileState, m.entries().isEmpty()),
                                m.sentMillis(),
                                Optional.empty(),
                                HeapReading.ROOM)));
        return actions;
    }
}
