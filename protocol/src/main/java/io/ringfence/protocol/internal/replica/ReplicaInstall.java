package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local.ChunkStored;
import io.ringfence.protocol.internal.message.Local.ChunksFound;
import io.ringfence.protocol.internal.message.Local.SnapshotChecked;
import io.ringfence.protocol.internal.message.Message.InstallSnapshot;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage.ChunkFetched;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage.ChunkRefused;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Receives a snapshot. The leader offers it, and the replica fetches the chunks from a source, a
 * few at a time, until the snapshot is complete and verified.
 */
final class ReplicaInstall {
    /** Retransmission intervals that writing a chunk may take before the store is rescanned. */
    private static final int STUCK_RETRANSMISSIONS = 10;

    private final SafetyRules rules;
    private final SnapshotSettings settings;
    private final ReplicaSnapshots snapshots;
    private final ReplicaDiskCheck diskCheck;

    ReplicaInstall(
            SafetyRules rules,
            SnapshotSettings settings,
            ReplicaSnapshots snapshots,
            ReplicaDiskCheck diskCheck) {
        this.rules = rules;
        this.settings = settings;
        this.snapshots = snapshots;
        this.diskCheck = diskCheck;
    }

    ReplicaDecision onOffer(ReplicaState s, VolatileState volatileState, InstallSnapshot m) {
        if (!rules.streamIsOpen(volatileState, m.leader(), m.term(), m.stream())) {
            return ReplicaRules.reply(
                    new Response.StreamUnknown(s.standing(), s.term(), m.leader(), m.stream()));
        }
        Snapshot offered = m.snapshot();
        if (offered.at().epoch().isAfter(m.term())) {
            String reason = "snapshot " + offered.at() + " is newer than its term " + m.term();
            return ReplicaRules.reject(s, m.leader(), Boundary.SNAPSHOT, reason);
        }
        Index commit = commit(s, volatileState);
        boolean replaced =
                s.log()
                        .idAt(offered.index())
                        .filter(here -> !here.equals(offered.at()))
                        .isPresent();
        if (replaced && s.standing().isVoter() && !offered.index().isAfter(commit)) {
            return ReplicaRules.contradicted(s, volatileState, offered.at(), commit);
        }
        VolatileState heard = volatileState.leaderContact(Index.ZERO);
        boolean own = s.snapshot().map(Snapshot::id).equals(Optional.of(offered.id()));
        if (own && m.confirmed()) heard = heard.confirming(offered.id());
        if (rules.covers(s, commit(s, volatileState), offered.at())) {
            return acknowledgeCovered(s, heard, offered);
        }
        Optional<IncomingSnapshot> running = volatileState.transfer();
        if (running.isPresent() && running.get().isOf(offered.id())) {
            IncomingSnapshot same = running.get().from(m.source());
            List<Action> actions = requestNextChunks(s, heard, same);
            actions.add(progress(s, heard, same));
            return new ReplicaDecision(List.of(), actions);
        }
        if (running.isPresent() && !rules.replacesTransfer(offered, running.get().snapshot())) {
            return ReplicaDecision.act(new Action.Keep(heard));
        }
        return startTransfer(
                s, heard, IncomingSnapshot.start(copy(m), m.source(), heard.nowMillis()));
    }

    /** A copy of an unconfirmed snapshot names the replica that computed the state. */
    private static Snapshot copy(InstallSnapshot m) {
        ReplicaId origin = m.snapshot().copyOf().orElse(m.source());
        return m.snapshot().withCopyOf(m.confirmed() ? Optional.empty() : Optional.of(origin));
    }

    private static Index commit(ReplicaState s, VolatileState volatileState) {
        return s.commitIndex().max(volatileState.commitIndex());
    }

    /** The log already has the snapshot's entry, so the replica just acknowledges it. */
    private ReplicaDecision acknowledgeCovered(
            ReplicaState s, VolatileState volatileState, Snapshot offered) {
        Index known = commit(s, volatileState);
        List<Action> actions = new ArrayList<>();
        actions.add(
                new Action.Keep(
                        volatileState.withoutTransfer().leaderContact(offered.index()).reported()));
        if (offered.index().isAfter(known)) {
            actions.addAll(snapshots.advancing(s, volatileState, known, offered.index()));
        }
        actions.add(acknowledged(s, volatileState, offered));
        return new ReplicaDecision(List.of(), actions);
    }

    private Action acknowledged(ReplicaState s, VolatileState volatileState, Snapshot at) {
        return new Action.Reply(
                new Response.Appended(
                        s.standing(),
                        s.term(),
                        volatileState.leader().orElseThrow(),
                        volatileState.stream(),
                        at.index(),
                        Round.ZERO,
                        snapshots.report(s, volatileState, true)));
    }

    private ReplicaDecision startTransfer(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot fresh) {
        List<Action> actions = new ArrayList<>();
        VolatileState now = volatileState.with(fresh);
        actions.add(new Action.Keep(now));
        // Keep an old snapshot of a committed entry: this replica may be writing the same one.
        volatileState
                .transfer()
                .map(IncomingSnapshot::snapshot)
                .filter(old -> old.index().isAfter(commit(s, volatileState)))
                .ifPresent(old -> actions.add(new Action.DropSnapshot(old.id())));
        actions.add(new Action.FindChunks(fresh.snapshot()));
        actions.add(progress(s, now, fresh));
        return new ReplicaDecision(List.of(), actions);
    }

    private static Action progress(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot t) {
        return new Action.Reply(
                new Response.SnapshotProgress(
                        s.standing(),
                        s.term(),
                        volatileState.leader().orElseThrow(),
                        volatileState.stream(),
                        t.snapshot().id(),
                        t.source(),
                        t.stored().size(),
                        t.foundChunks(),
                        t.trouble()));
    }

    /** Saves the progress, and requests the next chunks. */
    private List<Action> requestNextChunks(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot t) {
        List<Integer> wanted = t.wanted(settings.chunksInFlightMax());
        IncomingSnapshot asked = t.asked(wanted, volatileState.nowMillis());
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.Keep(volatileState.with(asked)));
        actions.addAll(fetchRequests(s, volatileState, asked, wanted));
        return actions;
    }

    private static List<Action> fetchRequests(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot t, List<Integer> chunks) {
        List<Action> actions = new ArrayList<>();
        LeaderId leader = volatileState.leader().orElseThrow();
        for (int chunk : chunks) {
            SnapshotChunkMessage.FetchChunk request =
                    new SnapshotChunkMessage.FetchChunk(
                            s.replica(), volatileState.term(), leader, t.snapshot().id(), chunk);
            actions.add(new Action.SendChunkMessage(t.source(), request));
        }
        return actions;
    }

    /** Like {@link #requestNextChunks}, or starts the next stage. */
    private ReplicaDecision advanced(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot t) {
        List<Action> actions = requestNextChunks(s, volatileState, t);
        if (t.stage() == IncomingSnapshot.Stage.CHECKING) {
            actions.add(new Action.CheckSnapshot(t.snapshot()));
        } else if (t.stage() == IncomingSnapshot.Stage.FINDING) {
            actions.add(new Action.FindChunks(t.snapshot()));
        }
        // Writes wait for these reports, so they would come in bursts if only offers were answered.
        if (t.snapshot().segmented() && t.trouble().isEmpty()) {
            actions.add(progress(s, volatileState, t));
        }
        return new ReplicaDecision(List.of(), actions);
    }

    ReplicaDecision onChunksFound(ReplicaState s, VolatileState volatileState, ChunksFound m) {
        IncomingSnapshot t = running(volatileState, m.snapshot(), IncomingSnapshot.Stage.FINDING);
        return t == null
                ? ReplicaDecision.NOTHING
                : advanced(s, volatileState, t.found(rules.reused(m.stored()), m.known()));
    }

    /** The transfer of that snapshot, if it is at that stage; null for a late message. */
    private static IncomingSnapshot running(
            VolatileState volatileState, SnapshotId id, IncomingSnapshot.Stage stage) {
        IncomingSnapshot t = volatileState.transfer().orElse(null);
        return t != null && t.isOf(id) && t.stage() == stage ? t : null;
    }

    /** Ignores a chunk of an older term's offer, or of another snapshot. */
    ReplicaDecision onFetched(ReplicaState s, VolatileState volatileState, ChunkFetched m) {
        IncomingSnapshot t = awaitingTransfer(s, volatileState, m);
        if (t == null) return ReplicaDecision.NOTHING;
        // This replica may have started or finished writing the same snapshot itself.
        if (isCovered(s, volatileState, t)) {
            return acknowledgeCovered(s, volatileState, t.snapshot());
        }
        return ReplicaDecision.act(
                new Action.Keep(
                        volatileState.with(t.fetched(m.chunk(), volatileState.nowMillis()))),
                new Action.StoreChunk(m.snapshot(), m.chunk(), m.bytes()));
    }

    /** The replica retries this source until the leader names another. */
    ReplicaDecision onRefused(ReplicaState s, VolatileState volatileState, ChunkRefused m) {
        IncomingSnapshot t = awaitingTransfer(s, volatileState, m);
        if (t == null || !t.source().equals(m.from())) return ReplicaDecision.NOTHING;
        IncomingSnapshot troubled = t.withTrouble(m.reason());
        return ReplicaDecision.act(
                new Action.Keep(volatileState.with(troubled)),
                progress(s, volatileState, troubled));
    }

    private IncomingSnapshot awaitingTransfer(
            ReplicaState s, VolatileState volatileState, SnapshotChunkMessage m) {
        TermFence.Verdict verdict = rules.classify(s, Boundary.SNAPSHOT, m.term());
        if (verdict instanceof TermFence.Fenced || !volatileState.isOf(m.leader(), m.term())) {
            return null;
        }
        IncomingSnapshot t = running(volatileState, m.snapshot(), IncomingSnapshot.Stage.FETCHING);
        return t != null && t.asked().containsKey(m.chunk()) ? t : null;
    }

    ReplicaDecision onStored(ReplicaState s, VolatileState volatileState, ChunkStored m) {
        IncomingSnapshot t = running(volatileState, m.snapshot(), IncomingSnapshot.Stage.FETCHING);
        if (t == null || !t.storing().contains(m.chunk())) return ReplicaDecision.NOTHING;
        return advanced(s, volatileState, t.stored(m.chunk(), volatileState.nowMillis()));
    }

    /** Installs an intact snapshot. Otherwise only its intact segments are kept. */
    ReplicaDecision onChecked(ReplicaState s, VolatileState volatileState, SnapshotChecked m) {
        IncomingSnapshot t = running(volatileState, m.snapshot(), IncomingSnapshot.Stage.CHECKING);
        if (t == null) return diskCheck.onChecked(s, volatileState, m);
        // The entries may have arrived meanwhile, so the stored snapshot may be this replica's own.
        if (isCovered(s, volatileState, t)) {
            return acknowledgeCovered(s, volatileState, t.snapshot());
        }
        if (!rules.isSound(m)) {
            return restartTransfer(s, volatileState, t, m.flaw().orElse("it failed verification"));
        }
        return install(s, volatileState, t.snapshot());
    }

    private boolean isCovered(ReplicaState s, VolatileState volatileState, IncomingSnapshot t) {
        return rules.covers(s, commit(s, volatileState), t.snapshot().at());
    }

    private ReplicaDecision restartTransfer(
            ReplicaState s, VolatileState volatileState, IncomingSnapshot t, String flaw) {
        IncomingSnapshot fresh =
                IncomingSnapshot.start(t.snapshot(), t.source(), volatileState.nowMillis())
                        .withTrouble(flaw);
        List<Action> actions = new ArrayList<>();
        VolatileState without = volatileState.withoutTransfer();
        actions.add(
                new Action.Report("the snapshot " + t.snapshot().id() + " is refused: " + flaw));
        actions.add(new Action.DropSnapshot(t.snapshot().id()));
        ReplicaDecision begun = startTransfer(s, without, fresh);
        actions.addAll(begun.actions());
        return new ReplicaDecision(List.of(), actions);
    }

    private ReplicaDecision install(
            ReplicaState s, VolatileState volatileState, Snapshot snapshot) {
        List<Event> events = new ArrayList<>();
        events.add(new Event.SnapshotInstalled(snapshot));
        ReplicaState after = ReplicaRules.fold(s, events);
        if (after.standing().isRecovering()) {
            Optional<EntryId> rebuilt = rules.rebuiltBy(after, after.commitIndex());
            rebuilt.ifPresent(at -> events.add(new Event.Rebuilt(at)));
            after = ReplicaRules.fold(s, events);
        }
        List<Action> actions = new ArrayList<>();
        VolatileState now =
                volatileState
                        .withoutTransfer()
                        .leaderContact(snapshot.index())
                        .withNewSnapshot()
                        .with(VolatileState.DiskCheck.PASSED);
        actions.add(new Action.Keep(now));
        actions.add(new Action.Restore(snapshot));
        actions.add(snapshots.drop(after, now, snapshot.index()));
        actions.add(acknowledged(after, now, snapshot));
        return new ReplicaDecision(events, actions);
    }

    /** Requests overdue chunks again. */
    List<Action> onTick(ReplicaState s, VolatileState volatileState) {
        if (volatileState.transfer().isEmpty()) return List.of();
        IncomingSnapshot t = volatileState.transfer().get();
        long limitMillis = STUCK_RETRANSMISSIONS * settings.retransmitMillis();
        if (t.isStuck(volatileState.nowMillis(), limitMillis)) {
            // The store works sequentially, so the scan sees the result of all earlier writes.
            VolatileState reset = volatileState.with(t.findingAgain(volatileState.nowMillis()));
            return List.of(new Action.Keep(reset), new Action.FindChunks(t.snapshot()));
        }
        List<Integer> overdue = t.overdue(volatileState.nowMillis(), settings.retransmitMillis());
        if (overdue.isEmpty()) return List.of();
        IncomingSnapshot asked = t.asked(overdue, volatileState.nowMillis());
        List<Action> actions = new ArrayList<>();
        actions.add(new Action.Keep(volatileState.with(asked)));
        actions.addAll(fetchRequests(s, volatileState, asked, overdue));
        return actions;
    }
}
