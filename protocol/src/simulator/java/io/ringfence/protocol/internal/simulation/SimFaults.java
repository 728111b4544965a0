package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.List;
import java.util.function.Consumer;

/** Injects faults into simulated disks and state machines, without the rules' knowledge. */
final class SimFaults {
    /** The contents of a disk that was removed from its node. */
    record Shelved(List<Event> journal, SimStore.Content store, boolean corrupt) {}

    private final Consumer<String> trace;

    SimFaults(Consumer<String> trace) {
        this.trace = trace;
    }

    /** Keeps the old contents, so that the disk can be put back later. */
    void wipe(SimNode n) {
        trace.accept("! the disk of " + n + " is wiped");
        if (!n.journal.isEmpty()) {
            n.shelved = new Shelved(List.copyOf(n.journal), n.store.copy(), n.corrupt);
        }
        n.journal.clear();
        n.store.wipe();
        n.corrupt = false;
        n.returned = false;
        n.altered = false;
        n.state = n.recovered();
    }

    /** Puts back the disk that was wiped last, in place of the current one. */
    void restoreOldDisk(SimNode n) {
        trace.accept("! the old disk of " + n + " is back");
        n.journal.clear();
        n.journal.addAll(n.shelved.journal());
        n.store.become(n.shelved.store());
        n.corrupt = n.shelved.corrupt();
        n.shelved = null;
        n.returned = true;
        n.state = n.recovered();
        // The log may list another incarnation by now, and then the replica is quarantined.
        n.damaged = true;
    }

    /** Makes the state machine's state diverge from its entries. */
    void alter(SimNode n) {
        trace.accept("! the state of " + n + " is altered");
        n.altered = true;
        n.damaged = true;
        n.digest++;
    }

    /** A faulty {@code apply}, which errs at every third entry, and differently on each node. */
    static boolean miscount(SimNode n, Entry entry) {
        if (entry.index().value() % 3 != 0) return false;
        n.altered = true;
        n.damaged = true;
        n.digest += n.id.name().hashCode();
        return true;
    }

    /** Like {@link #alter}, as if an entry that is not in the log had been applied. */
    void misapply(SimNode n) {
        alter(n);
        n.chain++;
    }

    /**
     * Corrupts a byte in a chunk of the replica's {@code newest} snapshot, or the one {@code
     * before}.
     */
    void flip(SimNode n, int chunk, String which) {
        KeptSnapshots kept = n.recovered().snapshots();
        SnapshotId id = (which.equals("before") ? kept.before() : kept.newest()).orElseThrow().id();
        trace.accept("! a byte of chunk " + chunk + " of " + id + " at " + n + " is turned");
        n.damaged = true;
        n.corrupt = true;
        n.store.flip(id, chunk);
    }

    /** Makes the process's next background job fail silently and permanently. */
    void fail(SimNode n) {
        SimStore.Job job = n.store.jobs.poll();
        trace.accept("! " + n + " fails at " + (job == null ? "nothing" : job.line()));
    }

    /** Corrupts a byte in the snapshot chunk that is in flight at that position. */
    void garble(List<Packet> network, int position) {
        Packet p = network.get(position);
        SnapshotChunkMessage.ChunkFetched m = (SnapshotChunkMessage.ChunkFetched) p.message();
        byte[] bytes = m.bytes().toByteArray();
        bytes[bytes.length - 1] ^= 1;
        Message wrong =
                new SnapshotChunkMessage.ChunkFetched(
                        m.from(),
                        m.term(),
                        m.leader(),
                        m.snapshot(),
                        m.chunk(),
                        Payload.wrap(bytes));
        network.set(position, new Packet(p.from(), p.to(), p.toLeader(), wrong));
    }
}
