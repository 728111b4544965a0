package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.FeedChanges;
import io.ringfence.internal.replica.entity.levels.FeedLayout;
import io.ringfence.internal.replica.entity.levels.FeedWriter;
import io.ringfence.internal.replica.entity.levels.Merges;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.store.SpliceChains.Stored;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes the snapshots of one replica's entities, and hands their layouts to its {@link
 * EntityFiles}. Blocks.
 */
public final class EntityWriter {
    private final EntityFiles files;
    private final Merges.Sizes sizes;

    EntityWriter(EntityFiles files, Merges.Sizes sizes) {
        this.files = files;
        this.sizes = sizes;
    }

    /** The state's records in its snapshot. They list segments, which are durable on return. */
    public Iterator<byte[]> records(EntityMap state, FeedChanges feed, SnapshotWork work) {
        try {
            return merged(state, feed, work);
        } catch (StateUnavailable e) {
            if (!borrowBase(state, feed.at(), work)) throw e;
            return merged(state, feed, work);
        }
    }

    /** Continues from a peer's newer segments, if the peers have merged a damaged one away. */
    private boolean borrowBase(EntityMap state, Index at, SnapshotWork work) {
        EntityTable table = files.current();
        if (table == null || files.repair().unrepaired().isEmpty()) return false;
        try (SegmentKeeper.Hold hold = files.keeper().hold()) {
            Optional<SegmentLayout> base =
                    files.peers().borrow(table.layout(), state.count(), at, hold, work);
            base.ifPresent(layout -> files.written(layout, state, work));
            return base.isPresent();
        } catch (IOException e) {
            throw files.directory().unwritable(e);
        }
    }

    private Iterator<byte[]> merged(EntityMap state, FeedChanges feed, SnapshotWork work) {
        List<ChangeLayer> layers = state.inHeap();
        long floor = layers.get(layers.size() - 1).from();
        try (SnapshotPacer pacer = new SnapshotPacer(work, files.store());
                SnapshotDraft draft = new SnapshotDraft(files, sizes, pacer)) {
            SegmentLayout base =
                    draft.hold().keep(() -> files.base(floor, state.count(), feed.at()));
            SpliceChains chains =
                    new SpliceChains(
                            layers,
                            state.count(),
                            key -> new Stored(base.count(), base.from(key, draft).valueOf(key)));
            HeapChanges changes = new HeapChanges(chains, base.count());
            FeedWriter streams = new FeedWriter(sizes, draft, base.feed(), feed);
            pacer.expect(expectedBytes(base, changes) + streams.expectedBytes(), 0, filesPart());
            SegmentLayout layout =
                    new Merges(sizes, draft)
                            .after(base, changes)
                            .with(state.timers().all())
                            .with(streams.write());
            draft.finish(layout);
            files.written(layout, state, work);
            return layout.records();
        }
    }

    /** The part of a snapshot's time that is not for the copies. */
    private double filesPart() {
        return files.copies().areWanted() ? 1 / 3.0 : 1;
    }

    /** Roughly what the merges write, and then what stays of that. */
    private long expectedBytes(SegmentLayout base, HeapChanges changes) {
        long added = 0;
        long freed = 0;
        for (int i = 0; i < changes.size(); i++) {
            added += changes.bytes(i);
            freed += changes.freedBytes(i);
        }
        long steps = (base.changedBytes() + base.freedBytes() + added + freed) / sizes.stepBytes();
        long all = base.bytes() + added;
        long step =
                Math.min(
                        all,
                        sizes.stepBytes()
                                + Math.max(0, base.levels().size() - 2L) * sizes.sweepBytes());
        long written =
                steps * step
                        + Math.min(all, sizes.stepBytes() / 2)
                        + (changes.lastFullMerge() < 0 ? 0 : all);
        return written + Math.min(written, all);
    }

    /**
     * Reads the rest of a new snapshot of that state back, so that the journal may name it.
     *
     * @param reader after the sessions
     */
    public void verify(EntityMap state, SnapshotReader reader, SnapshotWork work) {
        ChunkedSnapshot head = reader.snapshot();

        SegmentLayout layout = files.written(state);
        if (!EntityMap.areEqual(layout.records(), reader)) {
            throw new IllegalArgumentException("the head lists other segments");
        }
        if (files.copies().areWanted()) copy(head, layout.segments(), work);
        SegmentChunks listed = files.keeper().remember(head, layout);
        Optional<ReplicaId> lender = files.peers().lender();
        work.describe(described -> listed.addTo(described).withCopyOf(lender));
        files.prepared(head, layout, state);
    }

    private void copy(ChunkedSnapshot head, List<Segment> segments, SnapshotWork work) {
        try (SnapshotPacer pacer = new SnapshotPacer(work, files.store())) {
            List<Segment> lacking = files.copies().lacking(segments);
            pacer.expect(lacking.stream().mapToLong(Segment::bytes).sum(), filesPart(), 1);
            for (Segment each : lacking) {
                pacer.copying(each.bytes());
                copy(each);
            }
            files.copies().writeHead(head);
        } catch (IOException e) {
            throw files.directory().unwritable(e);
        }
    }

    private void copy(Segment segment) throws IOException {
        try {
            files.copies().write(segment);
        } catch (IOException e) {
            files.repair().mendingLater().mend(segment, e);
            throw e;
        }
    }

    /**
     * Writes the pages of a snapshot in data format 4 as segments. The consumer has to keep those.
     */
    void build(
            byte[] first,
            Iterator<byte[]> pages,
            SnapshotPacer pacer,
            Consumer<SegmentLayout> done) {
        whole(EntityPages.count(first), EntityPages.entries(pages), FeedChanges.NONE, pacer, done);
    }

    void whole(
            long count,
            Run entries,
            FeedChanges feed,
            SnapshotPacer pacer,
            Consumer<SegmentLayout> done) {
        try (SnapshotDraft draft = new SnapshotDraft(files, sizes, pacer)) {
            SegmentLayout layout =
                    new Merges(sizes, draft)
                            .whole(count, entries)
                            .with(new FeedWriter(sizes, draft, FeedLayout.NONE, feed).write());
            draft.finish(layout);
            done.accept(layout);
        }
    }
}
