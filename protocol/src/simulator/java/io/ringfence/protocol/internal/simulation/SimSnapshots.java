package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes, restores and transfers the snapshots of simulated replicas. The chunks, and the background
 * jobs that read and write them, are in each node's {@link SimStore}.
 */
final class SimSnapshots {
    private final SimCluster world;
    private final SimLinks links;
    private final Ledger ledger;
    private final SegmentLedger segments = new SegmentLedger();

    SimSnapshots(SimCluster world) {
        this.world = world;
        this.links = world.links();
        this.ledger = world.ledger();
    }

    SegmentLedger segments() {
        return segments;
    }

    /** As in {@code LogKeeper}, a log that nears its limit asks the rules for room. */
    void relieve(SimNode n) {
        if (!n.taker.isIdle()) return;
        if (n.lost || n.state.log().sizeBytes() <= n.logLimit.highBytes()) return;
        if (n.store.jobs.stream().anyMatch(SimStore.Write.class::isInstance)) return;
        ReplicaRules rules = world.rules().of(n);
        world.replicas()
                .perform(n, rules.relieve(n.state, n.volatileState, Index.of(n.applied), false));
    }

    /** Carries out a snapshot action, or queues it as a background job. */
    void perform(SimNode n, Action action) {
        boolean taking = action instanceof Action.TakeFingerprint;
        taking |= action instanceof Action.TakeSnapshot;
        // The job would wait for a state that cannot be restored.
        if (taking && n.lost) return;
        if (action instanceof Action.TakeFingerprint a) {
            Digest chain = SimStore.chain(n.chains.getOrDefault(a.at().index().value(), n.chain));
            Fingerprint taken = new Fingerprint(a.at(), chain, Digest.NONE);
            n.store.jobs.add(new SimStore.Notify(new Local.FingerprintTaken(taken)));
        } else if (action instanceof Action.TakeSnapshot a) {
            ledger.snapshots().onPosition(n, a.at());
            ledger.decisions().consumers().onSnapshot(n, a.at().id());
            // The state is immutable, so entries applied meanwhile do not affect it.
            boolean sized = world.settings().tuned();
            long bytes = sized ? 100L << (a.at().index().value() / 16 % 5) : SimStore.BYTES;
            boolean segmented = world.settings().purges();
            Snapshot taken = SimStore.describe(a.at(), segmented, n.digest, n.chain, bytes);
            ledger.divergence().onTaken(n, taken);
            n.taker.take(
                    n,
                    new SimStore.Write(taken, SimStore.content(segmented, n.digest, n.chain), 0));
        } else if (action instanceof Action.Restore a) {
            restore(n, a.snapshot());
        } else if (action instanceof Action.DropChunks a) {
            n.store.jobs.add(new SimStore.Drop(a.upTo(), a.except()));
        } else if (action instanceof Action.DropSnapshot a) {
            n.store.jobs.add(new SimStore.Remove(a.snapshot()));
        } else if (action instanceof Action.FindChunks a) {
            n.store.jobs.add(new SimStore.Find(a.snapshot()));
        } else if (action instanceof Action.SendChunkMessage a) {
            if (a.message() instanceof SnapshotChunkMessage.FetchChunk m) segments.onFetch(n, m);
            links.send(new Packet(n.id, a.to(), false, a.message()));
        } else if (action instanceof Action.SendChunk a) {
            n.store.jobs.add(new SimStore.Read(a.request()));
        } else if (action instanceof Action.StoreChunk a) {
            n.store.jobs.add(new SimStore.Put(a.snapshot(), a.chunk(), a.bytes()));
        } else if (action instanceof Action.CheckSnapshot a) {
            n.store.jobs.add(new SimStore.Check(a.snapshot()));
        } else {
            throw new AssertionError("no way to do " + action);
        }
    }

    private void restore(SimNode n, Snapshot snapshot) {
        Optional<String> flaw = n.store.flaw(snapshot);
        if (flaw.isPresent()) {
            ledger.snapshots().onUnrestored(n, snapshot, flaw.get());
            n.lost = true;
            Local lost = new Local.SnapshotLost(snapshot.id(), flaw.get());
            n.store.jobs.add(new SimStore.Notify(lost));
            return;
        }
        long[] state = n.store.restore(snapshot.id());
        n.store.abandon();
        n.taker.cancel();
        n.lost = false;
        n.applied = snapshot.index().value();
        n.digest = state[0];
        n.chain = state[1];
        n.chains.clear();
        ledger.snapshots().onRestored(n, snapshot);
    }

    /** Runs one step of the next background job; returns false if there is none. */
    boolean work(SimNode n) {
        SimStore.Job job = n.up ? n.store.jobs.poll() : null;
        if (job == null) return false;
        if (job instanceof SimStore.Write j) {
            write(n, j);
        } else if (job instanceof SimStore.Put j) {
            if (put(n, j)) {
                world.replicas().tell(n, new Local.ChunkStored(j.snapshot(), j.chunk()));
            }
        } else if (job instanceof SimStore.Find j) {
            Local.ChunksFound found = n.store.find(j.snapshot());
            segments.onFound(n, found);
            world.replicas().tell(n, found);
        } else if (job instanceof SimStore.Check j) {
            Optional<String> flaw = n.store.flaw(j.snapshot());
            world.replicas().tell(n, new Local.SnapshotChecked(j.snapshot().id(), flaw));
        } else if (job instanceof SimStore.Read j) {
            links.send(new Packet(n.id, j.asked().from(), false, read(n, j.asked())));
        } else if (job instanceof SimStore.Drop j) {
            SegmentLedger.checkRemoval(n, () -> n.store.drop(j.upTo(), j.except()));
        } else if (job instanceof SimStore.Remove j) {
            SegmentLedger.checkRemoval(n, () -> n.store.remove(j.snapshot()));
        } else if (job instanceof SimStore.Notify j) {
            world.replicas().tell(n, j.message());
        }
        return true;
    }

    private void write(SimNode n, SimStore.Write job) {
        n.logLimit = new LogLimit(n.logLimit.bytes(), n.snapshotsFail);
        if (n.snapshotsFail) return;
        if (job.next() == job.chunks().size()) {
            world.replicas().tell(n, new Local.SnapshotWritten(job.snapshot()));
            return;
        }
        SnapshotId id = job.snapshot().id();
        if (job.snapshot().segmented()) n.store.segments.whole.addAll(SimSegments.listedBy(id));
        if (written(n, job.chunks().get(job.next()), p -> n.store.put(id, job.next(), p))) {
            n.store.jobs.addFirst(new SimStore.Write(job.snapshot(), job.chunks(), job.next() + 1));
        }
    }

    private boolean put(SimNode n, SimStore.Put job) {
        return written(n, job.bytes(), p -> n.store.receive(job.snapshot(), job.chunk(), p));
    }

    /** Returns false if the process crashed, which may leave a torn chunk. */
    private boolean written(SimNode n, Payload bytes, Consumer<Payload> store) {
        SimNode.Crash armed = n.crash;
        if (armed == SimNode.Crash.IN) {
            store.accept(Payload.wrap(new byte[] {'x'}));
        } else if (armed != SimNode.Crash.BEFORE) {
            store.accept(bytes);
        }
        if (armed != SimNode.Crash.NONE) world.lifecycle().crash(n);
        return armed == SimNode.Crash.NONE;
    }

    private static SnapshotChunkMessage read(SimNode n, SnapshotChunkMessage.FetchChunk m) {
        Optional<Payload> bytes = n.store.get(m.snapshot(), m.chunk());
        if (bytes.isPresent()) {
            return new SnapshotChunkMessage.ChunkFetched(
                    n.id, m.term(), m.leader(), m.snapshot(), m.chunk(), bytes.get());
        }
        SegmentLedger.onUnread(n, m);
        return new SnapshotChunkMessage.ChunkRefused(
                n.id, m.term(), m.leader(), m.snapshot(), m.chunk(), "chunk is missing");
    }
}
