package io.ringfence.internal.replica.entity;

import io.ringfence.api.Effects;
import io.ringfence.api.internal.DecisionEffects;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.EntityEvent.Write;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.SideChanges;
import io.ringfence.internal.replica.entity.store.Splice;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Collects what one decision does to a stored entity and its timers. New timers are stored with the
 * entities (ADR 0085). Those from before data format 5 stay in the heap. Not thread-safe.
 */
final class EntityWrite {
    /** A value that shrinks by less is not worth a longer entry. */
    private static final int FREED_BYTES_MIN = 64;

    /** A smaller state is always logged whole. */
    private static final int SPLICED_BYTES_MIN = 1 << 10;

    private static final int[] NO_COPIES = {};

    private final EntityMap entities;
    private final String id;
    private final StoredEntity stored;
    private final EntityMap.Found found;
    private final List<ScheduledTimer> removed = new ArrayList<>();
    private final List<ScheduledTimer> added = new ArrayList<>();

    /** Null while they are unchanged. */
    private SortedMap<String, Long> timers;

    private Effects inHeap = Effects.NONE;
    private boolean firesEarliest;
    private long sequence;

    EntityWrite(EntityMap entities, String id) {
        this.entities = entities;
        this.id = id;
        this.found = entities.find(id);
        this.stored = StoredEntity.of(entities, id, found);
        this.sequence = stored.sequence();
    }

    /** The event that moves a stored timer to that later one. It needs none of the user's code. */
    static EntityEvent postponing(EntityMap entities, ScheduledTimer later) {
        EntityWrite write = new EntityWrite(entities, EntityIds.ownerOf(later.key()));
        String name = EntityIds.nameOf(later.key());
        write.fired(name);
        write.timers().put(name, later.atMillis());
        write.added.add(later);
        return write.event(Frames.NONE, Write.TIMERS, write.stored.state());
    }

    String id() {
        return id;
    }

    StoredEntity stored() {
        return stored;
    }

    /** What the entry does to the timers in the heap. */
    Effects effects() {
        return inHeap;
    }

    private SortedMap<String, Long> timers() {
        if (timers == null) timers = new TreeMap<>(stored.timers());
        return timers;
    }

    /** The decision is that of this timer. Call it first. */
    void fired(String name) {
        Long atMillis = timers().remove(name);
        if (atMillis == null || atMillis == StoredEntity.IN_HEAP) return;
        ScheduledTimer timer = new ScheduledTimer(EntityIds.timer(id, name), atMillis);
        removed.add(timer);
        firesEarliest = timer.compareTo(entities.timers().window().next()) <= 0;
    }

    void cancel(String name) {
        String key = EntityIds.timer(id, name);
        Long atMillis = timers().remove(name);
        if (atMillis == null) return;
        if (atMillis == StoredEntity.IN_HEAP) inHeap = inHeap.cancel(key);
        else removed.add(new ScheduledTimer(key, atMillis));
    }

    void cancelAll() {
        List.copyOf(timers().keySet()).forEach(this::cancel);
    }

    /** Replaces the timer with that name. It is not due before {@code earliestMillis}. */
    void schedule(String name, Instant at, long earliestMillis) {
        String key = EntityIds.timer(id, name);

        cancel(name);
        long atMillis = Math.max(earliestMillis, DecisionEffects.millis(at));
        timers().put(name, atMillis);
        added.add(new ScheduledTimer(key, atMillis));
    }

    /** Whether the data format lets an entity count its events. */
    boolean counts() {
        return entities.demand().isActive();
    }

    /** Call it for each event of the user. */
    void countEvent() {
        if (counts()) sequence++;
    }

    /** For an import or an erasure. */
    void setCount(long count) {
        sequence = count;
    }

    boolean changesCount() {
        return sequence != stored.sequence();
    }

    /** The event that was counted last, if it is not the last of the decision. */
    EntityEvent earlier(byte[] event) {
        return new EntityEvent(
                id, event, Write.NONE, Frames.NONE, SideChanges.NONE, sequence, false);
    }

    boolean changesTimers() {
        return !added.isEmpty() || (timers != null && !timers.equals(stored.timers()));
    }

    /**
     * The last event of a decision that does not know what its state shares with the stored one.
     */
    EntityEvent event(byte[] event, Write write, byte[] state) {
        return event(event, write, state, NO_COPIES);
    }

    /**
     * The last event of the decision.
     *
     * @param state that of a deletion is only for watches. Do not change the array afterwards
     * @param copies the ranges that equal those of the stored state, as triples: the offset in the
     *     new state, the offset in the stored one, and the length. They ascend by the first
     */
    EntityEvent event(byte[] event, Write write, byte[] state, int[] copies) {
        SortedMap<String, Long> all = timers == null ? stored.timers() : timers;
        long number = event.length > 0 ? sequence : 0;
        if (write == Write.DELETE) return deletion(event, number, state);
        Splice splice = splice(write, state, copies, all);
        if (splice != null) {
            Write spliced = write == Write.PUT ? Write.SPLICE : Write.SPLICE_TIMERS;
            SideChanges side = side(splice.valueBytes(), false);
            return new EntityEvent(id, event, spliced, splice.bytes(), side, number, false);
        }
        StoredEntity after = new StoredEntity(state, all, sequence);
        byte[] value = after.value();
        return new EntityEvent(
                id, event, write, value, side(value.length, !after.exists()), number, false);
    }

    /** Consumers drop repeats by the count, so it stays if the kind's events have a stream. */
    private EntityEvent deletion(byte[] event, long number, byte[] state) {
        byte[] value = state.length == 0 ? Frames.NONE : Frames.join(state);
        boolean leaves = sequence > 0 && entities.demand().events().contains(EntityIds.kind(id));
        SideChanges side = side(leaves ? StoredEntity.left(sequence).length : 0, true);
        return new EntityEvent(
                id, event, Write.DELETE, value, side, leaves ? sequence : number, leaves);
    }

    /** Null if the whole value is logged. */
    private Splice splice(Write write, byte[] state, int[] copies, SortedMap<String, Long> all) {
        if (state.length < SPLICED_BYTES_MIN) return null;
        // A history stores each state, and reads it after the segments have changed.
        if (entities.demand().histories().contains(EntityIds.kind(id))) return null;
        int[] kept = write == Write.TIMERS ? new int[] {0, 0, state.length} : copies;
        if (kept.length == 0) return null;
        byte[] rest = new StoredEntity(Frames.NONE, all, sequence).value();
        return entities.splice(id, found, stored.state(), state, kept, rest);
    }

    private SideChanges side(int valueBytes, boolean removes) {
        int storedBytes = EntityMap.encodedBytes(id, found.valueBytes());
        int leftBytes = EntityMap.encodedBytes(id, valueBytes);
        int freedBytes =
                removes || storedBytes - leftBytes >= FREED_BYTES_MIN
                        ? Math.max(0, storedBytes - leftBytes)
                        : 0;
        SideChanges side = new SideChanges(freedBytes, firesEarliest, removed, added);
        return side.isEmpty() ? SideChanges.NONE : side;
    }
}
