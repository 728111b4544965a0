package io.ringfence.internal.replica.entity.store;

import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.entity.store.ChangeLog.Change;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import java.nio.ByteBuffer;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * What the heap knows of the timers among the entries of an {@link EntityMap} (ADR 0085). The key
 * of such an entry is a zero byte, the time in eight bytes, and the timer's key, so timers precede
 * all entities, in the order in which they fire. The value is the number of failures in four bytes.
 */
public record StoredTimers(SegmentLayout.Timers all, TimerWindow window) {
    static final StoredTimers NONE = new StoredTimers(SegmentLayout.Timers.NONE, TimerWindow.NONE);

    /** Follows the keys of all timers, and precedes those of all entities. */
    static final byte[] END = {1};

    private static final int PREFIX_BYTES = 1 + Long.BYTES;
    private static final int WINDOW_MAX = 2_048;

    /** Timers wait for a read, so it ends after this many entries, even if all are deletions. */
    private static final int VISITED_MAX = 32_768;

    /** Of a restored state. */
    static StoredTimers unread(SegmentLayout.Timers all) {
        return new StoredTimers(
                all, all.count() == 0 ? TimerWindow.NONE : TimerWindow.from(all.fromMillis()));
    }

    static byte[] key(ScheduledTimer timer) {
        byte[] name = EntityPages.key(timer.key());
        return ByteBuffer.allocate(PREFIX_BYTES + name.length)
                .put((byte) 0)
                .putLong(timer.atMillis())
                .put(name)
                .array();
    }

    static boolean isTimer(Cursor entry) {
        return entry != null && entry.keyLength() > 0 && entry.keyByte(0) == 0;
    }

    /** A deleted timer has no failures. */
    static ScheduledTimer timer(Cursor entry) {
        int failures = entry.isDeletion() ? 0 : ByteBuffer.wrap(entry.value()).getInt();
        return new ScheduledTimer(
                entry.text(PREFIX_BYTES), ByteBuffer.wrap(entry.key()).getLong(1), failures);
    }

    /** An entity does not record how often its timer has failed, but the window may know it. */
    public ScheduledTimer withFailures(ScheduledTimer timer) {
        ScheduledTimer known = window.timers().ceiling(timer);
        return known != null && known.compareTo(timer) == 0 ? known : timer;
    }

    /** Adds the entries of those timers to the list. */
    StoredTimers after(SideChanges side, List<Change> changes) {
        long fromMillis = all.fromMillis();
        TimerWindow now = window;
        if (side.fires()) {
            fromMillis = side.removed().get(0).atMillis();
            now = now.fired(side.removed().get(0));
        }
        for (ScheduledTimer timer : side.removed()) {
            byte[] key = key(timer);
            changes.add(new Change(key, Frames.NONE, key.length + Integer.BYTES));
            now = now.minus(timer);
        }
        for (ScheduledTimer timer : side.added()) {
            changes.add(
                    new Change(
                            key(timer),
                            ByteBuffer.allocate(Integer.BYTES).putInt(timer.failures()).array(),
                            0));
            fromMillis = Math.min(fromMillis, timer.atMillis());
            now = now.plus(timer, WINDOW_MAX);
        }
        long count = all.count() - side.removed().size() + side.added().size();
        return count == 0
                ? NONE
                : new StoredTimers(new SegmentLayout.Timers(count, fromMillis), now);
    }

    /**
     * Moves the horizon. Blocks.
     *
     * @param entries those from the horizon on
     */
    StoredTimers reading(Run entries) {
        TreePSet<ScheduledTimer> timers = window.timers();
        for (int visited = 0; isTimer(entries.peek()); visited++, entries.skip()) {
            if (visited == VISITED_MAX || timers.size() >= WINDOW_MAX / 2) {
                return new StoredTimers(all, new TimerWindow(timers, timer(entries.peek())));
            }
            if (!entries.peek().isDeletion()) timers = timers.plus(timer(entries.peek()));
        }
        return new StoredTimers(all, new TimerWindow(timers, TimerWindow.END));
    }

    /**
     * These timers with the window of an earlier state.
     *
     * @param changes the last change of each key since that state, in the order of keys
     */
    StoredTimers with(TimerWindow earlier, Run changes) {
        TimerWindow now = earlier;
        for (; isTimer(changes.peek()); changes.skip()) {
            ScheduledTimer timer = timer(changes.peek());
            now = changes.peek().isDeletion() ? now.minus(timer) : now.plus(timer, WINDOW_MAX);
        }
        return new StoredTimers(all, now);
    }
}
