package io.ringfence.protocol.internal.search;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaDecision;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.search.Node.Machine;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Carries out a replica's decisions, as its actor does. Work that the actor leaves to other threads
 * is done within the step.
 */
final class NodeStep {
    private final ReplicaRules rules;
    private final SnapshotSettings settings;
    private final Deque<Message> inbox = new ArrayDeque<>();
    private final Map<SnapshotId, Payload> store;
    private final boolean damaged;
    private ReplicaState state;
    private VolatileState volatileState;
    private Machine machine;

    final List<Packet> sent = new ArrayList<>();
    final List<UnaryOperator<Facts>> observed = new ArrayList<>();
    boolean droppedLog;

    NodeStep(ReplicaRules rules, SnapshotSettings settings, Node node) {
        this.rules = rules;
        this.settings = settings;
        this.store = new HashMap<>(node.store());
        this.damaged = node.damaged();
        this.state = node.state();
        this.volatileState = node.volatileState();
        this.machine = node.machine();
    }

    Node on(Message message) {
        if (message instanceof Local.Recovered) {
            volatileState = VolatileState.NONE;
            machine = Machine.EMPTY;
        }
        if (message instanceof Message.Append m) observeEarly(m);
        inbox.add(message);
        while (!inbox.isEmpty()) {
            ReplicaDecision decision = rules.on(state, volatileState, inbox.poll());
            decision.events().forEach(this::write);
            decision.actions().forEach(this::perform);
        }
        for (SnapshotId id : state.snapshots().ids()) {
            Broken.unless(damaged || isIntact(id), "recorded snapshots are intact", id);
        }
        return new Node(state, volatileState, machine, store, damaged);
    }

    /** Checks what the replica would apply if the append arrived during a write. */
    private void observeEarly(Message.Append m) {
        rules.committedEarly(state, volatileState, List.of(m))
                .ifPresent(early -> observeApplied(early.log().entry(early.index())));
    }

    private void observeApplied(Entry entry) {
        ReplicaId by = state.replica();
        observed.add(facts -> facts.applied(by, entry));
    }

    private void write(Event event) {
        if (event instanceof Event.Quarantined e) {
            Broken.unless(damaged, "only damaged replicas are quarantined", e.reason());
        }
        if (event instanceof Event.SnapshotTaken e) {
            Fingerprint made = e.snapshot().fingerprint();
            Broken.unless(
                    state.snapshots().refused().stream()
                            .noneMatch(refused -> refused.fingerprint().contradicts(made)),
                    "a snapshot that is taken again equals the first",
                    made);
        }
        boolean drops = event instanceof Event.RebuildStarted || event instanceof Event.Joined;
        droppedLog |= drops && !state.log().isEmpty();
        state = state.apply(event);
    }

    private void perform(Action action) {
        if (action instanceof Action.Keep a) volatileState = a.volatileState();
        else if (action instanceof Action.Reply a) {
            send(a.response().leader().replica(), a.response());
        } else if (action instanceof Action.Apply a) apply(a.commitIndex());
        else if (action instanceof Action.Reset) machine = Machine.EMPTY;
        else if (action instanceof Action.TakeFingerprint a) takeFingerprint(a.at());
        else if (action instanceof Action.TakeSnapshot a) takeSnapshot(a.at());
        else if (action instanceof Action.Restore a) restore(a.snapshot());
        else if (!isReport(action)) performOnStore(action);
    }

    private static boolean isReport(Action action) {
        return action instanceof Action.Report
                || action instanceof Action.ReportCritical
                || action instanceof Action.ReportDiscarded;
    }

    private void performOnStore(Action action) {
        if (action instanceof Action.DropChunks a) {
            store.keySet()
                    .removeIf(id -> !id.index().isAfter(a.upTo()) && !a.except().contains(id));
        } else if (action instanceof Action.DropSnapshot a) {
            store.remove(a.snapshot());
        } else if (action instanceof Action.FindChunks a) {
            SnapshotId id = a.snapshot().id();
            inbox.add(new Local.ChunksFound(id, store.containsKey(id) ? 1 : 0));
        } else if (action instanceof Action.SendChunkMessage a) {
            send(a.to(), a.message());
        } else if (action instanceof Action.SendChunk a) {
            sendChunk(a.request());
        } else if (action instanceof Action.StoreChunk a) {
            store.put(a.snapshot(), a.bytes());
            inbox.add(new Local.ChunkStored(a.snapshot(), a.chunk()));
        } else if (action instanceof Action.CheckSnapshot a) {
            SnapshotId id = a.snapshot().id();
            Optional<String> flaw = isIntact(id) ? Optional.empty() : Optional.of("corrupt");
            inbox.add(new Local.SnapshotChecked(id, flaw));
        } else throw new AssertionError("no way to do " + action);
    }

    private void send(ReplicaId to, Message message) {
        sent.add(new Packet(state.replica(), to, message));
    }

    private void sendChunk(SnapshotChunkMessage.FetchChunk m) {
        Payload bytes = store.getOrDefault(m.snapshot(), Payload.EMPTY);
        send(
                m.from(),
                new SnapshotChunkMessage.ChunkFetched(
                        state.replica(), m.term(), m.leader(), m.snapshot(), m.chunk(), bytes));
    }

    private void apply(Index commit) {
        while (!machine.lost() && machine.applied() < commit.value()) {
            Entry entry = state.log().entry(Index.of(machine.applied() + 1));
            observeApplied(entry);
            int chain = 31 * machine.chain() + entry.id().toString().hashCode();
            machine = new Machine(machine.applied() + 1, chain, machine.wrong(), false);
        }
    }

    private void takeFingerprint(EntryId at) {
        if (machine.lost()) return;
        Fingerprint taken = new Fingerprint(at, digest(machine.chain()), Digest.NONE);
        inbox.add(new Local.FingerprintTaken(taken));
    }

    private void takeSnapshot(LogPosition at) {
        if (machine.lost()) return;
        Index applied = Index.of(machine.applied());
        observed.add(facts -> facts.snapshotTaken(settings, at, applied));
        Digest content = digest(machine.bytes());
        Snapshot taken = new Snapshot(at, digest(machine.chain()), content, content, 1, 1);
        store.put(taken.id(), machine.bytes());
        inbox.add(new Local.SnapshotWritten(taken));
    }

    private void restore(Snapshot snapshot) {
        if (!isIntact(snapshot.id())) {
            machine = new Machine(machine.applied(), machine.chain(), machine.wrong(), true);
            inbox.add(new Local.SnapshotLost(snapshot.id(), "corrupt"));
            return;
        }
        machine = Machine.restored(snapshot.index(), store.get(snapshot.id()));
        Broken.unless(
                damaged || !machine.wrong(), "a wrong state does not spread", state.replica());
    }

    private boolean isIntact(SnapshotId id) {
        return store.containsKey(id) && new SnapshotId(id.at(), digest(store.get(id))).equals(id);
    }

    private static Digest digest(Payload bytes) {
        return digest(bytes.utf8().hashCode());
    }

    private static Digest digest(int hash) {
        return new Digest(HexFormat.of().toHexDigits(hash));
    }
}
