package io.ringfence.entity.internal.store;

import io.ringfence.protocol.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The stored values of a partition's entities by id: recent changes in the heap, over the replica's
 * current {@link EntityTable} (ADR 0075). A value is immutable and thread-safe.
 *
 * <p>The changes are counted. The heap has those after some count, the floor. Every table whose
 * count lies between the floor and this value's count gives the same results. With any other table,
 * a read that the heap cannot answer throws {@link StateUnavailable}.
 */
@SuppressWarnings("ReferenceEquality") // tables have an identity
public final class EntityMap {
    /** What a change takes in the heap besides its id and its value. */
    private static final int OVERHEAD_BYTES = 48;

    /** Limits the pause in which a log's arrays grow. */
    private static final int LAYER_CHANGES_MAX = 1 << 20;

    /**
     * The changes after the count {@code from}: the first {@code length} of a log, and then the
     * last one. That stays out of the shared log, because a leader may still reject its decision.
     *
     * @param lastKey null if there are no changes
     */
    private record Changes(
            long from, ChangeLog log, int length, byte[] lastKey, byte[] lastValue, long bytes) {
        static Changes after(long count) {
            return new Changes(count, new ChangeLog(), 0, null, null, 0);
        }

        Changes with(byte[] key, byte[] value) {
            long more = bytes + OVERHEAD_BYTES + key.length + value.length;
            return lastKey == null
                    ? new Changes(from, log, 0, key, value, more)
                    : new Changes(
                            from,
                            log.with(length, lastKey, lastValue),
                            length + 1,
                            key,
                            value,
                            more);
        }

        byte[] get(byte[] key, long hash) {
            return Arrays.equals(key, lastKey) ? lastValue : log.get(length, key, hash);
        }

        /** Those after that count: see {@link ChangeLog#export}. */
        LongStream export(long count, List<byte[]> chunks) {
            long skipped = Math.max(0, count - from);
            if (lastKey == null || skipped > length) return LongStream.empty();
            return LongStream.concat(
                    log.export((int) skipped, length, chunks),
                    new ChangeLog().with(0, lastKey, lastValue).export(0, 1, chunks));
        }

        /** Those from that key on, in two runs, of which the newer comes first. */
        Stream<SortedChanges> sorted(byte[] fromKey) {
            ChangeLog.Sorted most = log.sorted(length);
            List<byte[]> chunks = new ArrayList<>();
            long[] rest = export(from + most.length(), chunks).toArray();
            return Stream.of(
                    new SortedChanges(chunks, rest, fromKey), most.changes().from(fromKey));
        }
    }

    /** Earlier changes up to the count {@code to}, which later values share. */
    private static final class Layer {
        private final long to;

        /** Null once a table has them. */
        private volatile Changes changes;

        Layer(Changes changes, long to) {
            this.changes = changes;
            this.to = to;
        }
    }

    private final EntityTable.Source source;
    private final long count;
    private final Changes newest;

    /** The newest comes first. */
    private final List<Layer> layers;

    private final String lastId;

    private EntityMap(
            EntityTable.Source source,
            long count,
            Changes newest,
            List<Layer> layers,
            String lastId) {
        this.source = source;
        this.count = count;
        this.newest = newest;
        this.layers = layers;
        this.lastId = lastId;
    }

    /** Without a table, so it keeps all entities in the heap. */
    public static EntityMap empty() {
        return over(null, 0);
    }

    /** The state of the table with that count; the empty state for 0. */
    public static EntityMap over(EntityTable.Source source, long count) {
        return new EntityMap(source, count, Changes.after(count), List.of(), null);
    }

    /** For a state that was decoded into the heap. */
    EntityMap counting(long changes) {
        return new EntityMap(source, changes, newest, layers, null);
    }

    /**
     * Null if there is no such entity. Blocks unless {@link #isInMemory}. Do not change the array.
     *
     * @throws StateUnavailable if the replica's table is damaged, or does not fit this value
     */
    public byte[] get(String id) {
        byte[] changed = changed(id);
        if (changed != null) return changed == ChangeLog.DELETED ? null : changed;
        while (true) {
            EntityTable table = table(floor());
            try {
                return table == null ? null : table.get(id);
            } catch (StateUnavailable e) {
                if (source.current() == table) throw e;
            }
        }
    }

    /** Whether {@link #get} would return or throw without reading the disk. */
    public boolean isInMemory(String id) {
        long floor = floor();
        if (floor == 0) return true;
        EntityTable table = source.current();
        return !fits(table, floor) || changed(id) != null || table.isInMemory(id);
    }

    /** False if the replica's table is too old or too new for this value. */
    public boolean isReadable() {
        long floor = floor();
        return floor == 0 || fits(source.current(), floor);
    }

    private byte[] changed(String id) {
        byte[] key = EntityPages.key(id);
        long hash = ChangeLog.hash(key);
        byte[] found = newest.get(key, hash);
        for (int i = 0; found == null && i < layers.size(); i++) {
            Changes changes = layers.get(i).changes;
            if (changes == null) break;
            found = changes.get(key, hash);
        }
        return found;
    }

    /** It only rises, so it is safe to ask for it after looking at the changes. */
    private long floor() {
        long floor = newest.from();
        for (int i = 0; i < layers.size(); i++) {
            Changes changes = layers.get(i).changes;
            if (changes == null) break;
            floor = changes.from();
        }
        return floor;
    }

    private boolean fits(EntityTable table, long floor) {
        return table != null && floor <= table.count() && table.count() <= count;
    }

    /** Null if the heap has all changes. */
    private EntityTable table(long floor) {
        if (floor == 0) return null;
        EntityTable table = source.current();
        if (fits(table, floor)) return table;
        throw new StateUnavailable("the replica has replaced the entity file of this state");
    }

    /** Stores a value, or deletes the entity if that is null. Never reads the table. */
    public EntityMap with(String id, byte[] value) {
        Changes changes =
                newest.with(EntityPages.key(id), value == null ? ChangeLog.DELETED : value);
        List<Layer> needed = uncovered();
        if (!isFull(changes, needed)) return new EntityMap(source, count + 1, changes, needed, id);
        List<Layer> more = new ArrayList<>(needed);
        more.add(0, new Layer(changes, count + 1));
        return new EntityMap(source, count + 1, Changes.after(count + 1), List.copyOf(more), id);
    }

    private List<Layer> uncovered() {
        EntityTable table = layers.isEmpty() ? null : source.current();
        if (table == null || layers.get(layers.size() - 1).to > table.count()) return layers;
        return layers.stream().filter(layer -> layer.to > table.count()).toList();
    }

    /** Layers grow with their sum, so that they are few, and a snapshot frees most of them. */
    private boolean isFull(Changes changes, List<Layer> earlier) {
        if (source == null) return false;
        long keptBytes = source.keptBytes();
        return keptBytes == 0
                || changes.length() == LAYER_CHANGES_MAX
                || (changes.bytes() > keptBytes && changes.bytes() > bytesOf(earlier) / 4);
    }

    private static long bytesOf(List<Layer> layers) {
        long bytes = 0;
        for (int i = 0; i < layers.size(); i++) {
            Changes changes = layers.get(i).changes;
            if (changes != null) bytes += changes.bytes();
        }
        return bytes;
    }

    /** An estimate of what the changes take in the heap. */
    public long heapBytes() {
        return newest.bytes() + bytesOf(layers);
    }

    /**
     * Called when the table of this value has become the current one. Frees its layers in all
     * values that share them, so that a group without writes frees them too.
     */
    public void release() {
        for (Layer layer : layers) layer.changes = null;
    }

    /**
     * How much larger the encoded state is than before one decision, which changes one entity. It
     * reads what that decision has just read.
     */
    public long growthBytes(EntityMap before) {
        if (count == before.count) return 0;
        return encodedBytes(lastId, get(lastId)) - encodedBytes(lastId, before.get(lastId));
    }

    /**
     * Whether the decision after that value was a deletion, even of an entity that did not exist.
     */
    public boolean hasDeleted(EntityMap before) {
        return count != before.count && get(lastId) == null;
    }

    private static long encodedBytes(String id, byte[] value) {
        return value == null ? 0 : (long) id.length() + value.length;
    }

    /**
     * The entities from that id on, in the order of {@link String#compareTo}. Blocks. Later calls,
     * also on later values, reuse most of the sorting.
     */
    public Iterator<Map.Entry<String, byte[]>> from(String id) {
        List<Changes> all = inHeap();
        long floor = all.get(all.size() - 1).from();
        byte[] key = EntityPages.key(id);
        List<SortedChanges> runs = all.stream().flatMap(changes -> changes.sorted(key)).toList();
        return new EntityScan(key, new MergedChanges(runs), () -> table(floor));
    }

    /** See {@link EntityPages}. Blocks. */
    Iterator<byte[]> records() {
        return EntityPages.records(count, scan());
    }

    /** The newest come first. */
    private List<Changes> inHeap() {
        List<Changes> all = new ArrayList<>(List.of(newest));
        for (Layer layer : layers) {
            Changes changes = layer.changes;
            if (changes == null) break;
            all.add(changes);
        }
        return all;
    }

    /** Sorts only the changes that the current table lacks, and keeps nothing. */
    private EntityScan scan() {
        List<Changes> all = inHeap();
        long floor = all.get(all.size() - 1).from();
        EntityTable table = source == null ? null : source.current();
        long covered = fits(table, floor) ? table.count() : floor;
        List<byte[]> chunks = new ArrayList<>();
        Collections.reverse(all);
        long[] addresses =
                all.stream().flatMapToLong(changes -> changes.export(covered, chunks)).toArray();
        byte[] first = EntityPages.key("");
        SortedChanges sorted = new SortedChanges(chunks, addresses, first);
        return new EntityScan(first, new MergedChanges(List.of(sorted)), () -> table(covered));
    }

    /** Reads all entities, unless the counts differ. */
    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof EntityMap that && count == that.count && has(that.records()));
    }

    boolean has(Iterator<byte[]> records) {
        Iterator<byte[]> own = records();
        while (own.hasNext()) {
            if (!records.hasNext() || !Arrays.equals(own.next(), records.next())) return false;
        }
        return !records.hasNext();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(count);
    }

    @Override
    public String toString() {
        return "the entities after " + count + " changes";
    }
}
