package io.ringfence.protocol.partition;

import io.ringfence.protocol.Digest;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Fingerprint;
import io.ringfence.protocol.Follower;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.leader.ManagerMessage;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import io.ringfence.protocol.replica.Action;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaDecision;
import io.ringfence.protocol.replica.ReplicaRules;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.VolatileState;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One run of a partition's replica on a node. Its state machine is a position in the book. */
final class SimReplica {
    static final Follower.Times TIMES = new Follower.Times(600, 0);
    static final SnapshotSettings SNAPSHOTS =
            new SnapshotSettings(40, 0, 20, 10, 1 << 20, 1 << 20, 2, 300);
    private static final Program PROGRAM = new Program(false, 1, EntryEffects.TRACKING_FORMAT);

    /** What survives a crash. A snapshot has one chunk, whose content is its id. */
    static final class Disk {
        private final Set<SnapshotId> snapshots = new HashSet<>();
        ReplicaState state;

        Disk(String node) {
            this.state = ReplicaState.blank(ReplicaId.of(node));
        }
    }

    final SimHost host;
    final int partition;
    final Roster roster;
    final Disk disk;
    final SimBook book;
    final SimLeadership leadership;
    private final SimWorld world;
    private final ReplicaRules rules;

    VolatileState volatileState;
    long applied;

    SimReplica(SimHost host, int partition, Roster roster, Disk disk) {
        this.host = host;
        this.world = host.world;
        this.partition = partition;
        this.roster = roster;
        this.disk = disk;
        this.book = world.books.get(partition);
        this.rules = ReplicaRules.of(roster, TIMES, SNAPSHOTS, PROGRAM);
        this.volatileState = VolatileState.NONE.at(world.nowMillis);
        this.leadership = new SimLeadership(this);
    }

    void start() {
        on(host, new Local.Recovered());
        if (disk.state.incarnation().isEmpty()) on(host, new Local.Start("i" + world.unique()));
        if (isRunning()) leadership.decide(new ManagerMessage.Check());
    }

    boolean isRunning() {
        return equals(host.replicas.get(partition));
    }

    /** The action is dropped if this replica has stopped by then. */
    void later(long millis, Runnable action) {
        host.later(
                millis,
                () -> {
                    if (isRunning()) action.run();
                });
    }

    void tick(Local.Tick tick) {
        on(host, tick);
        if (isRunning()) leadership.tick(tick);
    }

    /** Sends something to the replica that runs on that node when it arrives. */
    void send(ReplicaId to, Consumer<SimReplica> arrival) {
        SimHost other = world.hosts.get(to.name());
        world.send(
                host,
                other,
                () -> Optional.ofNullable(other.replicas.get(partition)).ifPresent(arrival));
    }

    void on(SimHost sender, Message message) {
        if (!isRunning()) return;
        ReplicaDecision decision = rules.on(disk.state, volatileState, message);
        List<Event> events = decision.events();
        boolean torn = host.crashesInWrite && !events.isEmpty();
        disk.state =
                ReplicaRules.fold(
                        disk.state,
                        torn ? events.subList(0, world.chance.nextInt(events.size() + 1)) : events);
        if (torn) {
            host.crash();
            return;
        }
        if (events.stream().anyMatch(Event.SnapshotInstalled.class::isInstance)) {
            world.count("snapshots installed");
        }
        boolean unasked = message instanceof Local || message instanceof SnapshotChunkMessage;
        for (Action action : decision.actions()) {
            if (action instanceof Action.Reply a) {
                reply(
                        unasked ? a.response().leader().replica() : ReplicaId.of(sender.name),
                        a.response());
            } else perform(action);
        }
        leadership.afterReplica();
    }

    private void reply(ReplicaId to, Response response) {
        leadership.onReplied(response);
        send(to, other -> other.leadership.on(response));
    }

    private void perform(Action action) {
        if (action instanceof Action.Keep a) volatileState = a.volatileState();
        else if (action instanceof Action.Apply a) apply(a.commitIndex());
        else if (action instanceof Action.Reset) applied = 0;
        else if (action instanceof Action.Restore a) applied = a.snapshot().index().value();
        else if (action instanceof Action.ReportCritical a) {
            SimWorld.require(false, "nothing is critical", partition, a.sentence());
        } else if (!(action instanceof Action.Report || action instanceof Action.ReportDiscarded)) {
            performOnStore(action);
        }
    }

    private void apply(Index commit) {
        while (applied < commit.value()) {
            Entry entry = disk.state.log().entry(Index.of(++applied));
            book.onApplied(disk.state, entry);
            leadership.onApplied(entry);
        }
    }

    private void performOnStore(Action action) {
        if (action instanceof Action.TakeFingerprint a) {
            tell(new Local.FingerprintTaken(new Fingerprint(a.at(), digest(a.at()), Digest.NONE)));
        } else if (action instanceof Action.TakeSnapshot a) {
            Digest digest = digest(a.at().id());
            Snapshot taken = new Snapshot(a.at(), digest, digest, digest, 1, 1);
            disk.snapshots.add(taken.id());
            tell(new Local.SnapshotWritten(taken));
        } else if (action instanceof Action.DropChunks a) {
            disk.snapshots.removeIf(
                    id -> !id.index().isAfter(a.upTo()) && !a.except().contains(id));
        } else if (action instanceof Action.DropSnapshot a) {
            disk.snapshots.remove(a.snapshot());
        } else if (action instanceof Action.FindChunks a) {
            tell(
                    new Local.ChunksFound(
                            a.snapshot().id(), disk.snapshots.contains(a.snapshot().id()) ? 1 : 0));
        } else if (action instanceof Action.SendChunkMessage a) {
            send(a.to(), other -> other.on(host, a.message()));
        } else if (action instanceof Action.SendChunk a) {
            Message chunk = chunk(a.request());
            send(a.request().from(), other -> other.on(host, chunk));
        } else if (action instanceof Action.StoreChunk a) {
            disk.snapshots.add(a.snapshot());
            tell(new Local.ChunkStored(a.snapshot(), a.chunk()));
        } else {
            SnapshotId id = ((Action.CheckSnapshot) action).snapshot().id();
            tell(
                    new Local.SnapshotChecked(
                            id,
                            disk.snapshots.contains(id)
                                    ? Optional.empty()
                                    : Optional.of("missing")));
        }
    }

    private Message chunk(SnapshotChunkMessage.FetchChunk m) {
        ReplicaId here = disk.state.replica();
        return disk.snapshots.contains(m.snapshot())
                ? new SnapshotChunkMessage.ChunkFetched(
                        here, m.term(), m.leader(), m.snapshot(), m.chunk(), Payload.utf8("s"))
                : new SnapshotChunkMessage.ChunkRefused(
                        here, m.term(), m.leader(), m.snapshot(), m.chunk(), "missing");
    }

    private void tell(Local result) {
        later(1 + world.chance.nextInt(50), () -> on(host, result));
    }

    private static Digest digest(EntryId at) {
        return new Digest(HexFormat.of().toHexDigits(at.toString().hashCode()));
    }

    /** The members as of that entry. */
    NamedMembers members(long index) {
        Founding founding = disk.state.founding().orElseThrow();
        return disk.state
                .log()
                .memberHistory()
                .namedMembers(founding, Index.of(index))
                .orElse(new NamedMembers(Members.of(founding), EntryId.ZERO));
    }

    Members latestMembers() {
        return disk.state.log().memberHistory().members(disk.state.founding().orElseThrow());
    }
}
