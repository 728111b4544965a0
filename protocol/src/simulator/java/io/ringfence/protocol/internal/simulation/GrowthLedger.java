package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.leader.GroupHeap;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Progress;
import io.ringfence.protocol.internal.leader.Replication;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.Local.Propose;
import io.ringfence.protocol.internal.message.MachineMessage.Acknowledge;
import io.ringfence.protocol.internal.message.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks what leaders accept and reject while a node is full. */
final class GrowthLedger {
    private static final String STOPS = "a full group appends no growing command";
    private static final String DISK = "the last room of a disk is for deletes";
    private static final String SHRINKS = "a full group takes what does not grow";
    private static final String ROOM = "a group with room is not full";
    private static final String RETRY = "a full group gives a retry its answer";
    private static final String TIMERS = "a timer is postponed, and never lost";

    /** A {@code message} is from another partition, or was held or parked. */
    private record Command(Payload payload, Optional<InSession> session, boolean message) {}

    private final SimCluster world;
    private final Map<Long, Command> waiting = new HashMap<>();
    private final SortedMap<String, Long> counts = new TreeMap<>();

    /** A node whose level every leader has learnt once that node has acknowledged its epoch. */
    private Optional<SimNode> known = Optional.empty();

    GrowthLedger(SimCluster world) {
        this.world = world;
    }

    void expectKnown(Optional<SimNode> node) {
        known = node;
    }

    SortedMap<String, Long> counts() {
        return counts;
    }

    private void add(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    void onLeader(SimNode n, LeaderState before, List<Message> input, List<LeaderAction> actions) {
        for (Message message : input) {
            if (message instanceof Propose m) {
                boolean received = Envelope.of(m.metadata()).isPresent();
                waiting.put(m.request(), new Command(m.payload(), m.session(), received));
            } else if (message instanceof Acknowledge m && m.command().isPresent()) {
                boolean stored = Envelope.holdsCommands(m.acknowledgement().outbox());
                waiting.put(m.request(), new Command(m.command().get(), Optional.empty(), stored));
            }
        }
        if (before.replication().isEmpty() || n.leader.replication().isEmpty()) return;
        // The level may have changed within the step.
        HeapLevel least = min(level(before), level(n.leader));
        HeapLevel most = max(level(before), level(n.leader));
        Log log = n.leader.replication().get().log();
        Index end = before.replication().get().log().lastId().index();
        for (LeaderAction action : actions) {
            if (action instanceof LeaderAction.Accept a && waiting.containsKey(a.request())) {
                Command command = waiting.remove(a.request());
                if (log.holds(a.entry())) onAccepted(n, command, a.entry().index(), least);
            } else if (action instanceof LeaderAction.Reject a) {
                Command command = waiting.remove(a.request());
                if (a.rejection().full()) onRejected(command, log, end, most);
            }
        }
        if (!before.term().equals(n.leader.term()) || !end.isBefore(log.lastId().index())) return;
        for (Entry entry : log.range(end.max(log.base().index()).next(), log.lastId().index())) {
            if (entry.content() instanceof Content.Decided c) checkTimer(entry, c, least);
        }
    }

    private void onAccepted(SimNode n, Command command, Index at, HeapLevel level) {
        Log log = n.leader.replication().orElseThrow().log();
        if (!level.isAtLeast(HeapLevel.FULL) || !at.isAfter(log.base().index())) return;
        Entry entry = log.entry(at);
        Growth growth = SimGrowth.declared(command.payload());
        if (entry.content() instanceof Content.Decided c) {
            if (c.events().isEmpty()) return;
            if (growth == Growth.UNKNOWN) {
                growth = SimGrowth.found(entry.id());
                if (growth == Growth.NONE && !command.message()) checkUpdate(n, entry, level);
            }
            // A message may use the heap up to the last mark, and a consumer's command the disk.
            boolean frees = command.message() || (isOfConsumer(c) && isOfDisk(n));
            if (frees && growth == Growth.GROWS) growth = Growth.UNKNOWN;
        } else if (wasSent(command, log, Index.of(at.value() - 1))) {
            if (!fits(growth, level)) add("retries in a full group");
            return;
        } else if (command.session().filter(s -> sessions().isSettled(n.applied, s)).isPresent()) {
            // Its session has ended, so no replica executes it.
            return;
        }
        Ledger.check(fits(growth, level), STOPS, growth + " at " + level, entry);
        add("commands taken by a full group");
    }

    private static boolean isOfConsumer(Content.Decided c) {
        return c.effects()
                .acknowledged()
                .filter(a -> SimConsumers.NAMES.contains(a.outbox()))
                .isPresent();
    }

    /** The levels of a run are all of heaps, or all of disks. */
    private static boolean isOfDisk(SimNode n) {
        return n.leader.replication().orElseThrow().progress().values().stream()
                .anyMatch(p -> p.heap().reading().disk().isPresent());
    }

    private void checkUpdate(SimNode n, Entry entry, HeapLevel level) {
        Ledger.check(
                !isOfDisk(n) || level != HeapLevel.CRITICAL,
                DISK,
                "an update of equal size",
                entry);
    }

    private void onRejected(Command command, Log log, Index end, HeapLevel level) {
        Ledger.check(command != null, SHRINKS, "a request without a command was rejected");
        String details = command + " at " + level;
        Ledger.check(level.isAtLeast(HeapLevel.FULL), ROOM, details);
        // What a message sends may fill the heap, whatever it does to the state.
        if (command.message()) return;
        Ledger.check(SimGrowth.declared(command.payload()) != Growth.NONE, SHRINKS, details);
        Ledger.check(!wasSent(command, log, end), RETRY, details);
        for (Entry entry : log.range(end.max(log.base().index()).next(), log.lastId().index())) {
            Ledger.check(
                    !(entry.content() instanceof Content.Command c
                            && c.payload().equals(command.payload())),
                    "what is rejected was never written",
                    details);
        }
        add("commands rejected by a full group");
    }

    private void checkTimer(Entry entry, Content.Decided c, HeapLevel level) {
        boolean fired = c.effects().fired().isPresent();
        boolean fits = fits(SimGrowth.found(entry.id()), level);
        if (c.events().isEmpty()) {
            Ledger.check(!fired && c.effects().cancelled().isEmpty(), TIMERS, "at", entry);
            if (!fits && !c.effects().scheduled().isEmpty()) {
                add("timers postponed by a full group");
            }
        } else if (fired) {
            Ledger.check(fits, STOPS, "a timer at " + level, entry);
        }
    }

    private static boolean fits(Growth growth, HeapLevel level) {
        if (growth == Growth.GROWS) return !level.isAtLeast(HeapLevel.FULL);
        return growth != Growth.UNKNOWN || level != HeapLevel.CRITICAL;
    }

    /** Whether the command is in the log up to that index, or was answered before its start. */
    private boolean wasSent(Command command, Log log, Index upTo) {
        InSession name = command.session().orElse(null);
        if (name == null) return false;
        Index base = log.base().index();
        for (Entry entry : log.range(base.next(), upTo)) {
            InSession other = SimSessions.commandOf(entry).orElse(null);
            if (other == null || !other.session().equals(name.session())) continue;
            if (other.sequence() >= name.sequence()) return true;
        }
        return sessions().isSettled(base.value(), name);
    }

    private SimSessions sessions() {
        return world.ledger().sessions();
    }

    /** The highest level that a member has reported to the leader, or that it must know of. */
    private HeapLevel level(LeaderState leader) {
        Replication r = leader.replication().orElseThrow();
        HeapLevel level = HeapLevel.ROOM;
        for (Progress p : r.progress().values()) {
            HeapLevel reported = p.heap().reading().level();
            if (known.isPresent()
                    && known.get().id.equals(p.replica())
                    && !p.match().isBefore(r.fence())) {
                reported = known.get().host.heap;
            }
            if (reported == HeapLevel.ROOM || !counts(leader, p.replica())) continue;
            level = max(level, reported);
        }
        return level;
    }

    private static boolean counts(LeaderState leader, ReplicaId replica) {
        Replication r = leader.replication().orElseThrow();
        long ageMillis = leader.clock().nowMillis() - r.progress().get(replica).heap().atMillis();
        return replica.equals(leader.seat().localReplica())
                || (r.membership().members().all().contains(replica)
                        && ageMillis < GroupHeap.READING_MILLIS_MAX);
    }

    private static HeapLevel max(HeapLevel one, HeapLevel other) {
        return one.isAtLeast(other) ? one : other;
    }

    private static HeapLevel min(HeapLevel one, HeapLevel other) {
        return one.isAtLeast(other) ? other : one;
    }
}
