package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.log.KeptSnapshots;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.SnapshotChunkMessage;
import io.ringfence.protocol.replica.Event;
import java.util.List;
import java.util.function.Consumer;

/** What is done to the disks and machines of simulated nodes, which no rule can see. */
final class SimFaults {
    /** What was on a disk that was taken out of its node. */
    record Shelved(List<Event> journal, SimStore.Content store, boolean rotten) {}

    private final Consumer<String> say;

    SimFaults(Consumer<String> say) {
        this.say = say;
    }

    /** The old disk stays on a shelf. */
    void wipe(SimNode n) {
        say.accept("! the disk of " + n + " is wiped");
        if (!n.journal.isEmpty()) {
            n.shelved = new Shelved(List.copyOf(n.journal), n.store.copy(), n.rotten);
        }
        n.journal.clear();
        n.store.wipe();
        n.rotten = false;
        n.returned = false;
        n.altered = false;
    }

    /** The disk that was wiped last is put in again, and the one that is there now is lost. */
    void giveBack(SimNode n) {
        say.accept("! the old disk of " + n + " is back");
        n.journal.clear();
        n.journal.addAll(n.shelved.journal());
        n.store.become(n.shelved.store());
        n.rotten = n.shelved.rotten();
        n.shelved = null;
        n.returned = true;
        // The log may name another life by now, and then it is quarantined.
        n.damaged = true;
    }

    /** The machine's state is not what its entries make of it. */
    void alter(SimNode n) {
        say.accept("! the state of " + n + " is altered");
        n.altered = true;
        n.damaged = true;
        n.digest++;
    }

    /** As {@link #alter}, because an entry was applied that is not in the log. */
    void misapply(SimNode n) {
        alter(n);
        n.chain++;
    }

    /** A byte of that chunk of a snapshot that the replica names is turned: newest or before. */
    void flip(SimNode n, int chunk, String which) {
        KeptSnapshots kept = n.recovered().snapshots();
        SnapshotId id = (which.equals("before") ? kept.before() : kept.newest()).orElseThrow().id();
        say.accept("! a byte of chunk " + chunk + " of " + id + " at " + n + " is turned");
        n.damaged = true;
        n.rotten = true;
        n.store.flip(id, chunk);
    }

    /** The next step of what the process does beside its messages fails for good, unsaid. */
    void fail(SimNode n) {
        SimStore.Job job = n.store.jobs.poll();
        say.accept("! " + n + " fails at " + (job == null ? "nothing" : job.line()));
    }

    /** A byte of the piece of a snapshot that is on its way there is turned. */
    void garble(List<World.Packet> network, int position) {
        World.Packet p = network.get(position);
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
        network.set(position, new World.Packet(p.from(), p.to(), p.toLeader(), wrong));
    }
}
