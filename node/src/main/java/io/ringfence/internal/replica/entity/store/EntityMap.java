package io.ringfence.internal.replica.entity.store;

import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.IdempotencyRecord;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.store.ChangeLog.Change;
import io.ringfence.internal.replica.entity.store.SpliceChains.Stored;
import io.ringfence.protocol.internal.effects.FeedDemand;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The stored values of a partition's entities by id, their timers and their idempotency keys:
 * recent changes in the heap, over the replica's current {@link EntityTable} (ADR 0009). A value is
 * immutable and thread-safe.
 *
 * <p>The changes are counted. The heap has those after some count, the floor. Every table whose
 * count lies between the floor and this value's count gives the same results. With any other table,
 * a read that the heap cannot answer throws {@link StateUnavailable}.
 */
@SuppressWarnings("ReferenceEquality") // tables have an identity
public final class EntityMap {
    /** Limits the pause in which a log's arrays grow. */
    private static final int LAYER_CHANGES_MAX = 1 << 20;

    /**
     * What the last decision has changed, and by about how much all have grown the entries.
     *
     * @param id null unless the decision has changed an entity
     * @param remembers whether it has stored an idempotency key
     * @param heapBytes what its changes take in the heap
     * @param grownBytes counts an overwrite as growth
     * @param storedGrownBytes that figure in the state of the current table. All states share it
     */
    private record Tally(
            String id,
            boolean remembers,
            int heapBytes,
            long grownBytes,
            AtomicLong storedGrownBytes) {
        Tally after(String changed, List<Change> changes) {
            long grown = grownBytes;
            boolean stored = false;
            for (int i = 0; i < changes.size(); i++) {
                Change each = changes.get(i);
                int freed = each.freedBytes();
                grown += freed > 0 ? -freed : each.key().length + each.value().length;
                stored |= IdempotencyRecord.isOfCommand(each.key(), each.value());
            }
            return new Tally(
                    changed, stored, ChangeLayer.bytesOf(changes), grown, storedGrownBytes);
        }
    }

    /**
     * An entity as this state has it: a whole value, a splice, or neither if it does not exist.
     *
     * @param heapFrom the heap has its whole value, or the start of its chain, among the changes
     *     after this count; negative if that is not known
     */
    public record Found(byte[] value, Splice splice, long heapFrom) {
        public int valueBytes() {
            if (splice != null) return splice.valueBytes();
            return value == null ? 0 : value.length;
        }

        public int bytesWithoutCount() {
            return valueBytes() - EventCount.bytesIn(splice == null ? value : splice.timers());
        }
    }

    private record Logging(boolean splices, FeedDemand demand) {
        static final Logging NONE = new Logging(false, FeedDemand.NONE);
    }

    private final EntityTable.Source source;
    private final long count;
    private final ChangeLayer newest;

    /** The newest comes first. */
    private final List<SharedLayer> layers;

    private final Tally tally;

    private final StoredTimers timers;

    /** All states share it. */
    private final FoldedStates folded;

    private final Logging logging;

    private EntityMap(
            EntityTable.Source source,
            long count,
            ChangeLayer newest,
            List<SharedLayer> layers,
            Tally tally,
            StoredTimers timers,
            FoldedStates folded,
            Logging logging) {
        this.folded = folded;
        this.logging = logging;
        this.source = source;
        this.count = count;
        this.newest = newest;
        this.layers = layers;
        this.tally = tally;
        this.timers = timers;
    }

    /** Without a table, so it keeps all entities in the heap. */
    public static EntityMap empty() {
        return over(null, 0, StoredTimers.NONE);
    }

    /** The state of the table with that count; the empty state for 0. */
    static EntityMap over(EntityTable.Source source, long count, StoredTimers timers) {
        Tally none = new Tally(null, false, 0, 0, new AtomicLong());
        return new EntityMap(
                source,
                count,
                ChangeLayer.after(count),
                List.of(),
                none,
                timers,
                new FoldedStates(),
                Logging.NONE);
    }

    /** For a state that was decoded into the heap. */
    EntityMap counting(long changes) {
        return new EntityMap(source, changes, newest, layers, tally, timers, folded, logging);
    }

    /**
     * An equal state on which decisions log what the feed needs, and may log splices or may not.
     */
    public EntityMap logging(boolean splices, FeedDemand demand) {
        if (splices == logging.splices() && demand == logging.demand()) return this;
        return new EntityMap(
                source, count, newest, layers, tally, timers, folded, new Logging(splices, demand));
    }

    /** See {@link #logging}. */
    public FeedDemand demand() {
        return logging.demand();
    }

    long count() {
        return count;
    }

    /** The state from which on snapshots have nothing that was replaced or deleted before. */
    public EntityMap merged() {
        return with(List.of(new Change(Frames.NONE, Frames.NONE, 0)), null, timers);
    }

    /**
     * Null if there is no such entity. Blocks unless {@link #isInMemory}. Do not change the array.
     *
     * @throws StateUnavailable if the replica's table is damaged, or does not fit this value
     */
    public byte[] get(String id) {
        Found found = find(id);
        Splice splice = found.splice();
        return splice == null ? found.value() : splice.value(state(id, splice));
    }

    /** Like {@link #get}, but folds no splice. */
    public Found find(String id) {
        Found changed = changed(id);
        if (changed != null) return changed;
        return new Found(read(floor(), table -> table.get(id)).value(), null, -1);
    }

    /** The size of what {@link #get} returns; 0 if there is no such entity. */
    public int valueBytes(String id) {
        return find(id).valueBytes();
    }

    /** The state after the splice that {@link #find} has returned. Otherwise like {@link #get}. */
    public byte[] state(String id, Splice splice) {
        return stateAfter(id, splice).orElseThrow(SpliceChains::wrongBase);
    }

    /**
     * The state after any splice that has led to this value. May be empty if a snapshot contains a
     * later change of the entity. Otherwise like {@link #get}.
     */
    public Optional<byte[]> stateAfter(String id, Splice splice) {
        byte[] state = folded.get(id, splice);
        if (state != null) return Optional.of(state);
        List<ChangeLayer> all = inHeap();
        state =
                new SpliceChains(all, count, key -> read(floor(all), table -> table.get(id)))
                        .stateAfter(EntityPages.key(id), splice);
        if (state != null) folded.put(id, splice, state);
        return Optional.ofNullable(state);
    }

    /**
     * A splice from the entity's state to that one, for {@link #spliced}. Null if the whole value
     * should be logged. A chain ends when the heap has released its start, so the heap limits the
     * total size of the entities that a snapshot has to fold.
     *
     * @param found the result of {@link #find}
     * @param copies see {@link Splice#between}
     * @param timers see {@link Splice#timers}
     */
    public Splice splice(
            String id, Found found, byte[] before, byte[] after, int[] copies, byte[] timers) {
        if (!logging.splices() || found.heapFrom() < floor()) return null;
        Splice.Chain chain =
                found.splice() == null
                        ? new Splice.Chain(found.heapFrom(), 0)
                        : found.splice().chain();
        Splice splice = Splice.between(count, chain, before, after, copies, timers);
        if (splice != null) folded.put(id, splice, after);
        return splice;
    }

    private Stored read(long floor, Function<EntityTable, byte[]> value) {
        while (true) {
            EntityTable table = table(floor);
            if (table == null) return new Stored(0, null);
            try {
                return new Stored(table.count(), value.apply(table));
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
        if (!fits(table, floor) || table.isInMemory(id)) return true;
        Found changed = changed(id);
        return changed != null && changed.heapFrom() >= floor;
    }

    /** False if the replica's table is too old or too new for this value. */
    public boolean isReadable() {
        long floor = floor();
        return floor == 0 || fits(source.current(), floor);
    }

    /** Null if the heap has no change of the entity. */
    private Found changed(String id) {
        byte[] key = EntityPages.key(id);
        long hash = ChangeLog.hash(key);
        ChangeLayer layer = newest;
        Change found = layer.get(key, hash);
        for (int i = 0; found == null && i < layers.size(); i++) {
            layer = layers.get(i).changes();
            if (layer == null) break;
            found = layer.get(key, hash);
        }
        if (found == null) return null;
        if (!found.isSplice()) {
            return new Found(found.value().length == 0 ? null : found.value(), null, layer.from());
        }
        Splice splice = new Splice(found.value());
        return new Found(null, splice, splice.chain().from());
    }

    private static long floor(List<ChangeLayer> inHeap) {
        return inHeap.get(inHeap.size() - 1).from();
    }

    /** It only rises, so it is safe to ask for it after looking at the changes. */
    private long floor() {
        long floor = newest.from();
        for (int i = 0; i < layers.size(); i++) {
            ChangeLayer changes = layers.get(i).changes();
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
        throw replaced();
    }

    static StateUnavailable replaced() {
        return new StateUnavailable("the replica has replaced the segments of this state");
    }

    /** Stores a value, or deletes the entity if that is null or empty. Never reads the table. */
    public EntityMap with(String id, byte[] value) {
        return with(id, value, SideChanges.NONE);
    }

    public EntityMap with(String id, byte[] value, SideChanges side) {
        byte[] stored = value == null ? Frames.NONE : value;
        return with(id, new Change(EntityPages.key(id), stored, side.freedBytes()), side);
    }

    /** Stores only a record of that entity. A mark counts as the entity's deletion. */
    public EntityMap withOnly(String id, IdempotencyRecord added) {
        return with(List.of(change(id, added)), added.isMark() ? id : null, timers);
    }

    private static Change change(String id, IdempotencyRecord added) {
        return new Change(
                EntityPages.key(IdempotencyRecord.keyOf(id, added.hash())), added.value(), 0);
    }

    /** Only stores the splice. Throws {@link StateUnavailable} if it was made for another state. */
    public EntityMap spliced(String id, Splice splice, SideChanges side) {
        if (splice.count() != count) throw SpliceChains.wrongBase();
        return with(
                id, new Change(EntityPages.key(id), splice.bytes(), side.freedBytes(), true), side);
    }

    private EntityMap with(String id, Change change, SideChanges side) {
        if (!side.hasTimers() && side.remembered().isEmpty()) {
            return with(List.of(change), id, timers);
        }
        List<Change> all = new ArrayList<>(2);
        StoredTimers after = side.hasTimers() ? timers.after(side, all) : timers;
        side.remembered().ifPresent(added -> all.add(change(id, added)));
        all.add(change);
        return with(all, id, after);
    }

    private EntityMap with(List<Change> added, String id, StoredTimers after) {
        ChangeLayer changes = newest.with(added);
        long to = count + added.size();
        List<SharedLayer> needed = uncovered();
        Tally now = tally.after(id, added);
        // A replica ends a layer where its leader did, so that the heap has each change once.
        SharedLayer ended = changes.log().ended();
        ChangeLayer next = ended == null ? null : ended.after(changes);
        if (next == null) {
            if (!isFull(changes, needed)) {
                changes.log().continueAt(changes.length());
                return new EntityMap(source, to, changes, needed, now, after, folded, logging);
            }
            ended = new SharedLayer(changes, to);
            next = ended.after(changes);
            changes.log().end(ended);
        }
        List<SharedLayer> more = new ArrayList<>(needed);
        more.add(0, ended);
        return new EntityMap(source, to, next, List.copyOf(more), now, after, folded, logging);
    }

    private List<SharedLayer> uncovered() {
        EntityTable table = layers.isEmpty() ? null : source.current();
        if (table == null || layers.get(layers.size() - 1).to() > table.count()) return layers;
        return layers.stream().filter(layer -> layer.to() > table.count()).toList();
    }

    /** Layers grow with their sum, so that they are few, and a snapshot frees most of them. */
    private boolean isFull(ChangeLayer changes, List<SharedLayer> earlier) {
        if (source == null) return false;
        long keptBytes = source.keptBytes();
        if (keptBytes == 0 || changes.length() >= LAYER_CHANGES_MAX) return true;
        return changes.bytes() > keptBytes
                && changes.bytes() > bytesOf(earlier) / 4
                && !changes.log().wasContinued(changes.length());
    }

    private static long bytesOf(List<SharedLayer> layers) {
        long bytes = 0;
        for (int i = 0; i < layers.size(); i++) {
            ChangeLayer changes = layers.get(i).changes();
            if (changes != null) bytes += changes.bytes();
        }
        return bytes;
    }

    /** An estimate of what the changes take in the heap. */
    public long heapBytes() {
        return newest.bytes() + bytesOf(layers);
    }

    /** An estimate of what the decision after that value adds to the heap, until a snapshot. */
    public int changeBytes(EntityMap before) {
        return count == before.count ? 0 : tally.heapBytes();
    }

    /** About how much smaller the entries are than in the current table; negative if larger. */
    public long shrunkBytes() {
        return tally.storedGrownBytes().get() - tally.grownBytes();
    }

    /**
     * Called when the table of this value has become the current one. Frees its layers in all
     * values that share them, so that a group without writes frees them too.
     */
    public void release() {
        for (SharedLayer layer : layers) layer.release();
        tally.storedGrownBytes().set(tally.grownBytes());
    }

    /**
     * How much larger the encoded state is than before one decision, which changes one entity. It
     * reads what that decision has just read. The count of events is left out, so that it makes a
     * full disk reject no decision.
     */
    public long growthBytes(EntityMap before) {
        String id = tally.id();
        if (count == before.count || id == null) return 0;
        return (long) encodedBytes(id, find(id).bytesWithoutCount())
                - encodedBytes(id, before.find(id).bytesWithoutCount());
    }

    /** Whether the decision after that value has stored an idempotency key. */
    public boolean hasRemembered(EntityMap before) {
        return count != before.count && tally.remembers();
    }

    /**
     * Whether the decision after that value was a deletion, even of an entity that did not exist.
     */
    public boolean hasDeleted(EntityMap before) {
        // What a deletion leaves has the length of an empty state, besides the count.
        return count != before.count
                && tally.id() != null
                && find(tally.id()).bytesWithoutCount() <= 1;
    }

    public static int encodedBytes(String id, int valueBytes) {
        return valueBytes == 0 ? 0 : id.length() + valueBytes;
    }

    public StoredTimers timers() {
        return timers;
    }

    /** An equal state whose window of timers has a later horizon. Blocks. */
    public EntityMap withMoreTimers() {
        StoredTimers more = timers.reading(scan(StoredTimers.key(timers.window().horizon())));
        return new EntityMap(source, count, newest, layers, tally, more, folded, logging);
    }

    /**
     * An equal state with the timers that {@link #withMoreTimers} has read for an earlier one.
     * Empty if the heap no longer has the changes since then. Never reads the table.
     */
    public Optional<EntityMap> withTimersOf(EntityMap earlier) {
        List<ChangeLayer> all = inHeap();
        if (floor(all) > earlier.count) return Optional.empty();
        Run since = new HeapChanges(chains(all), earlier.count).sorted().from(new byte[] {0});
        StoredTimers more = timers.with(earlier.timers.window(), since);
        return Optional.of(
                new EntityMap(source, count, newest, layers, tally, more, folded, logging));
    }

    /** The stored timers from that position on, in the order in which they fire. Blocks. */
    public Stream<ScheduledTimer> timersFrom(ScheduledTimer position) {
        if (timers.all().count() == 0) return Stream.empty();
        return scan(StoredTimers.key(position)).withoutDeletions().stream(
                StoredTimers::isTimer, StoredTimers::timer);
    }

    /** The entities from that id on, in the order of {@link String#compareTo}. Blocks. */
    public Iterator<Map.Entry<String, byte[]>> from(String id) {
        byte[] key = EntityPages.key(id);
        return scan(key.length == 0 || key[0] == 0 ? StoredTimers.END : key)
                .withoutDeletions()
                .stream(
                        each -> !IdempotencyRecord.is(each),
                        each -> Map.entry(each.id(), each.value()))
                .iterator();
    }

    /** Later calls, also on later values, reuse most of the sorting. */
    private Run scan(byte[] fromKey) {
        List<ChangeLayer> all = inHeap();
        List<SortedChanges> runs = all.stream().flatMap(layer -> layer.sorted().stream()).toList();
        return chains(all).folded(new EntityScan(fromKey, runs, () -> table(floor(all))));
    }

    /** For scans, which bypass the caches. */
    private SpliceChains chains(List<ChangeLayer> all) {
        return new SpliceChains(
                all, count, key -> read(floor(all), table -> table.from(key).valueOf(key)));
    }

    /** The newest come first. */
    List<ChangeLayer> inHeap() {
        List<ChangeLayer> all = new ArrayList<>(List.of(newest));
        for (SharedLayer layer : layers) {
            ChangeLayer changes = layer.changes();
            if (changes == null) break;
            all.add(changes);
        }
        return all;
    }

    /**
     * All entries as {@link EntityPages}. Sorts only the changes that the current table lacks, and
     * keeps nothing. Blocks.
     */
    Iterator<byte[]> records() {
        List<ChangeLayer> all = inHeap();
        long floor = floor(all);
        EntityTable table = source == null ? null : source.current();
        long covered = fits(table, floor) ? table.count() : floor;
        SpliceChains chains = chains(all);
        List<SortedChanges> changes = List.of(new HeapChanges(chains, covered).sorted());
        Run entries = new EntityScan(Frames.NONE, changes, () -> table(covered));
        return EntityPages.records(count, chains.folded(entries).withoutDeletions());
    }

    /** Reads all entities, unless the counts differ. */
    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof EntityMap that && count == that.count && has(that.records()));
    }

    boolean has(Iterator<byte[]> records) {
        return areEqual(records(), records);
    }

    static boolean areEqual(Iterator<byte[]> own, Iterator<byte[]> records) {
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
