package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks the named safety properties of a simulation run after every step. It observes from
 * outside, and so remembers what crashed processes forget.
 */
final class Ledger {
    private static final String KEPT = "no voter's replica is deleted";

    /** One incarnation of a replica's disk. */
    private record Disk(ReplicaId replica, String nonce) {}

    private record Ballot(Disk disk, Term term) {}

    private record Placed(EntryId previous, Entry entry) {}

    private final Map<Disk, Term> fences = new HashMap<>();
    private final Map<Ballot, LeaderId> ballots = new HashMap<>();
    private final Map<Term, LeaderId> epochs = new TreeMap<>();
    private final Map<EntryId, Placed> placed = new HashMap<>();
    private final Set<EntryId> rejected = new HashSet<>();
    private final List<EntryId> committed = new ArrayList<>();
    private final HistoryModel model = new HistoryModel();
    private final SnapshotLedger snapshots;
    private final DivergenceLedger divergence = new DivergenceLedger(model);
    private final TransferLedger transfers = new TransferLedger();
    private final SimTimestamps timestamps = new SimTimestamps(model);

    private final Map<Long, Long> floors = new HashMap<>();
    private final Map<Long, String> outcomes = new HashMap<>();
    private final Map<EntryId, Log> recoverySources = new HashMap<>();
    private final Set<Incarnation> deleted = new HashSet<>();

    /** The bootstrap of the latest leader that has committed entries; null before the first. */
    private Founding group;

    private EntryId origin = EntryId.ZERO;
    private long recoveries;
    private long observed;
    private long requests;
    private long done;
    private long readsDone;
    private long changes;
    private boolean founded;
    private final ConsentLedger consents = new ConsentLedger();
    private Consumer<SimulatedGroup.Step> machines = step -> {};

    Ledger(SnapshotSettings settings) {
        this.snapshots = new SnapshotLedger(this, settings, model, committed);
    }

    static void check(boolean holds, String property, String details, Object... values) {
        if (!holds) {
            StringBuilder text = new StringBuilder(details);
            for (Object value : values) text.append(" [").append(value).append(']');
            throw new PropertyViolation(property, text.toString());
        }
    }

    /** For details that would be costly to describe after every step. */
    static void check(boolean holds, String property, Supplier<String> details, Object... values) {
        if (!holds) check(false, property, details.get(), values);
    }

    private static Disk diskOf(ReplicaState s) {
        return new Disk(s.replica(), s.standing().incarnation().nonce());
    }

    /** Called after a replica has written an event. */
    void onEvent(ReplicaState before, Event event, ReplicaState after) {
        Disk disk = diskOf(after);
        Term fence = fences.getOrDefault(disk, Term.ZERO);
        check(
                !after.term().isBefore(fence),
                "term never falls",
                () -> after.replica() + " was at " + fence + " and is at " + after.term());
        fences.put(disk, after.term());
        transfers.onEvent(after);
        if (event instanceof Event.VoteGranted e) {
            LeaderId first = ballots.putIfAbsent(new Ballot(disk, e.term()), e.leader());
            check(
                    first == null || first.equals(e.leader()),
                    "one vote a term",
                    () -> after.replica() + " voted twice in " + e.term(),
                    first,
                    e.leader());
        }
        if (event instanceof Event.GroupFounded e) onFounded(e.founding());
        if (event instanceof Event.SetApart) onSetApart(after.log());
        if (event instanceof Event.EntriesAppended e) {
            onPlaced(e.previous(), e.entries());
            check(
                    !e.commitIndex().isAfter(after.log().lastId().index()),
                    "the commit index never passes the end of the log",
                    after.replica().name(),
                    e);
        }
    }

    /** Called before a replica's decision is carried out. */
    void onDecision(ReplicaState before, ReplicaDecision decision) {
        if (decision.events().stream().noneMatch(e -> mayDrop(before.log(), e))) return;
        List<EntryId> reported = new ArrayList<>();
        for (Action action : decision.actions()) {
            if (action instanceof Action.ReportDiscarded a) {
                reported.addAll(a.entries().replaced());
                reported.addAll(a.entries().doubtful());
            }
        }
        Log after = ReplicaRules.fold(before, decision.events()).log();
        for (EntryId id : before.log().idsAfter(before.log().base().index())) {
            boolean stays = after.holds(id) || isCommitted(id);
            check(
                    stays || reported.contains(id),
                    "nothing is discarded in silence",
                    () -> before.replica() + " drops " + id,
                    reported);
        }
    }

    private static boolean mayDrop(Log log, Event event) {
        if (event instanceof Event.EntriesAppended e) return !e.previous().equals(log.lastId());
        return event instanceof Event.SnapshotInstalled || event instanceof Event.RebuildStarted;
    }

    private boolean isCommitted(EntryId id) {
        long index = id.index().value();
        return index <= committed.size() && committed.get((int) index - 1).equals(id);
    }

    /** Each recovery counts separately, even if an earlier one started from the same log. */
    private void onSetApart(Log log) {
        recoverySources.put(log.lastId(), log);
        origin = EntryId.ZERO;
    }

    /** Called when the replicas start with the disks of a group that exists. */
    void onGiven() {
        founded = true;
    }

    private void onFounded(Founding founding) {
        consents.onFounded(founding);
        founded = true;
        if (!founding.isAnew() || founding.origin().equals(origin)) return;
        origin = founding.origin();
        recoveries++;
        timestamps.onDisasterRecovery();
        Log log = recoverySources.get(origin);
        int kept = (int) log.base().index().value();
        while (kept < committed.size() && holds(log, kept + 1, committed.get(kept))) kept++;
        committed.subList(kept, committed.size()).clear();
        model.cutAfter(kept);
        // The recovery source's entire log counts as committed from now on.
        for (Entry entry : log.range(Index.of(kept + 1), log.lastId().index())) {
            committed.add(entry.id());
            model.commit(entry);
        }
        observed = Math.min(observed, committed.size());
    }

    private static boolean holds(Log log, long index, EntryId id) {
        return log.idAt(Index.of(index)).equals(Optional.of(id));
    }

    private void onPlaced(EntryId before, List<Entry> entries) {
        EntryId previous = before;
        for (Entry entry : entries) {
            Placed now = new Placed(previous, entry);
            Placed first = placed.putIfAbsent(entry.id(), now);
            check(
                    first == null || first.equals(now),
                    "equal ids, equal prefixes",
                    () -> "entry " + entry.id() + " stands after two entries or says two things",
                    first,
                    now);
            checkNotRejected(entry.id(), rejected.contains(entry.id()));
            previous = entry.id();
        }
    }

    /** Called when a client learns that its accepted entry is certainly never applied. */
    void onRejected(EntryId id) {
        rejected.add(id);
        checkNotRejected(id, placed.containsKey(id));
    }

    private static void checkNotRejected(EntryId id, boolean written) {
        check(!written, "what is rejected was never written", id::toString);
    }

    /** Called after a replica has responded to a leader. */
    void onResponse(ReplicaState before, Message.FromLeader asked, Response answer) {
        Term fence = fences.getOrDefault(diskOf(before), Term.ZERO);
        if (!asked.term().isBefore(fence)) return;
        check(
                answer instanceof Response.Fenced,
                "the fence outlives the process",
                () -> before.replica() + " at " + fence + " took what is of " + asked.term(),
                MessageLines.message(asked),
                MessageLines.message(answer));
    }

    /** Called after each step of a leader. */
    void onLeader(LeaderState before, LeaderState after) {
        // Votes are validated only at this point: some may come from an earlier incarnation.
        if (!before.phase().replicates() && after.phase().replicates()) {
            LeaderId first = epochs.putIfAbsent(after.term(), after.id());
            check(
                    first == null || first.equals(after.id()),
                    "one leader an epoch",
                    () -> "two leaders were granted " + after.term(),
                    first,
                    after.id());
        }
        if (after.phase().replicates()) onReplication(before, after);
    }

    private void onReplication(LeaderState before, LeaderState after) {
        Replication r = after.replication().orElseThrow();
        check(
                after.phase() != LeaderPhase.SERVING
                        || r.log().format(r.commitIndex()) >= Feature.OLDEST_FORMAT,
                SimOldLog.CONVERTED,
                () -> after.id() + " serves before the conversion");
        transfers.onLeader(before, after);
        divergence.onLeader(before, after);
        boolean began = !before.phase().replicates();
        if (began && !committed.isEmpty()) {
            EntryId last = committed.get(committed.size() - 1);
            // A leader of an epoch before that entry's may only now be finishing its log recovery.
            boolean newer = !after.term().isBefore(last.epoch());
            check(
                    !newer || r.log().holds(last),
                    "a leader has every committed entry",
                    () -> after.id() + " of epoch " + after.term() + " lacks " + last,
                    r.log());
        }
        Log older = began ? r.log() : before.replication().orElseThrow().log();
        Index from =
                began ? r.log().base().index() : before.replication().orElseThrow().commitIndex();
        if (r.commitIndex().isAfter(from)) group = r.founding();
        for (long i = from.value() + 1; i <= r.commitIndex().value(); i++) {
            // An entry may be committed and compacted in the same step.
            boolean cut = i <= r.log().base().index().value();
            onCommitted((cut ? older : r.log()).entry(Index.of(i)));
        }
    }

    private void onCommitted(Entry entry) {
        consents.onCommitted();
        int position = (int) entry.index().value() - 1;
        if (position < committed.size()) {
            check(
                    committed.get(position).equals(entry.id()),
                    "committed entries never change",
                    () -> "index " + entry.index(),
                    committed.get(position),
                    entry.id());
            return;
        }
        check(
                position == committed.size(),
                "committed entries never change",
                () -> "a gap before " + entry.id(),
                committed.size());
        committed.add(entry.id());
        model.commit(entry);
        checkVotersKept();
    }

    /** The simulated state machine: its state is a hash of all applied entries, in order. */
    static long digest(long before, Entry entry) {
        return 31 * before + entry.hashCode();
    }

    /** Called when a leader publishes that it is serving. */
    void onServing(LeaderState s, Term epoch) {
        check(
                !s.highest().isAfter(epoch),
                "Serving only at the newest epoch",
                () -> s.id() + " serves " + epoch + " and has seen " + s.highest());
    }

    /** Called when a replica's state machine has applied an entry. */
    void onApplied(SimNode node, long before, Entry entry, long digest) {
        check(
                entry.index().value() == before + 1,
                "each entry applied once, in order",
                () -> node.id + " applied " + entry.id() + " after " + before);
        onCommitted(entry);
        check(
                node.altered || model.digest(entry.index()) == digest,
                "each entry applied once, in order",
                () -> node.id + " has another state than its entries make at " + entry.id());
        checkChain(node, entry.index());
        machines.accept(new SimulatedGroup.Apply(node.id, entry));
    }

    /** Reports every later step of the replicas' state machines to {@code steps}. */
    void observeMachines(Consumer<SimulatedGroup.Step> steps) {
        machines = steps;
    }

    Consumer<SimulatedGroup.Step> machines() {
        return machines;
    }

    /** Checks a replica's hash chain, whether it came from entries or from a snapshot. */
    void checkChain(SimNode node, Index at) {
        check(
                node.altered || model.chain(at) == node.chain,
                "equal histories have equal fingerprints",
                () -> node.id + " has another fingerprint than its entries make at " + at);
    }

    static long chain(long before, Entry entry) {
        return 31 * before + entry.id().hashCode() + entry.content().hashCode();
    }

    /** Registers a client request, which must observe everything that completed before it. */
    long onInvoked() {
        requests++;
        floors.put(requests, observed);
        timestamps.onInvoked(requests);
        return requests;
    }

    void onWritten(long request, EntryId at) {
        onOutcome(request, "done");
        done++;
        long index = at.index().value();
        check(
                isCommitted(at),
                "what is answered is committed",
                () -> "request " + request + ": " + at);
        check(
                index > floors.get(request),
                "histories are linearizable",
                () -> "write " + request + " took effect at " + at + ", before what it followed",
                floors.get(request));
        observed = Math.max(observed, index);
    }

    void onRead(long request, long applied) {
        onOutcome(request, "done");
        readsDone++;
        check(
                applied >= floors.get(request),
                "histories are linearizable",
                () ->
                        "read "
                                + request
                                + " saw the state at "
                                + applied
                                + ", older than what completed",
                floors.get(request));
        observed = Math.max(observed, applied);
    }

    void onOutcome(long request, String outcome) {
        String first = outcomes.putIfAbsent(request, outcome);
        check(
                first == null,
                "every request one outcome",
                () -> "request " + request + " got " + first + ", then " + outcome);
    }

    /** Called at the end of a run, when no request is pending. */
    void onEnd() {
        for (long request = 1; request <= requests; request++) {
            if (outcomes.containsKey(request)) continue;
            throw new PropertyViolation(
                    "every request one outcome", "request " + request + " got none");
        }
    }

    /** The committed membership. */
    Members members(Founding group) {
        if (committed.isEmpty()) return group.members();
        return Log.after(model.position(Index.of(committed.size()))).memberHistory().members(group);
    }

    /** The membership after that many committed entries, and the entry that names it. */
    NamedMembers membersAfter(long applied) {
        return model.position(Index.of(applied))
                .members()
                .filter(named -> named.at().index().isAfter(group.origin().index()))
                .orElse(new NamedMembers(group.members(), EntryId.ZERO));
    }

    /** Called before a node deletes its replica, because that has moved to other nodes. */
    void onDeleted(ReplicaState replica) {
        replica.incarnation().ifPresent(deleted::add);
        checkVotersKept();
    }

    private void checkVotersKept() {
        if (deleted.isEmpty() || committed.isEmpty()) return;
        Members members = members(group);
        check(
                Collections.disjoint(deleted, members.voters().values()),
                KEPT,
                () -> Describe.members(members));
    }

    /** Whether another incarnation of the replica has become a voter since this one joined. */
    boolean isSucceeded(ReplicaState s) {
        for (int i = committed.size(); i > 0; i--) {
            Optional<NamedMembers> named = model.position(Index.of(i)).members();
            if (named.isEmpty() || !named.get().at().index().isAfter(s.since().index())) {
                return false;
            }
            Optional<Incarnation> voter = named.get().members().voter(s.replica());
            if (voter.isPresent() && !voter.get().nonce().equals(diskOf(s).nonce())) return true;
        }
        return false;
    }

    /** Called when a client learns that its membership change is done. */
    void onMembers(LeaderAction.RespondMembers answer) {
        onOutcome(answer.request(), "done");
        check(
                answer.at().equals(EntryId.ZERO) || isCommitted(answer.at()),
                "members that are answered are committed",
                () -> Describe.members(answer.members()) + " at " + answer.at());
        changes++;
    }

    /** The number of membership changes that were reported as done. */
    long changes() {
        return changes;
    }

    SimTimestamps timestamps() {
        return timestamps;
    }

    SimDecisions decisions() {
        return model.decisions();
    }

    SimSessions sessions() {
        return model.sessions();
    }

    DivergenceLedger divergence() {
        return divergence;
    }

    SnapshotLedger snapshots() {
        return snapshots;
    }

    /** The number of disaster recoveries. */
    long recoveries() {
        return recoveries;
    }

    ConsentLedger consents() {
        return consents;
    }

    boolean isFounded() {
        return founded;
    }

    long done() {
        return done;
    }

    long readsDone() {
        return readsDone;
    }

    /** Whether a version is active, without which an event-sourced group does not serve. */
    boolean hasVersion() {
        return !committed.isEmpty()
                && Log.after(model.position(Index.of(committed.size()))).version() > 0;
    }

    int committedEntries() {
        return committed.size();
    }
}
