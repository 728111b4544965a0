package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.TimerWindow;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The timers that a simulated state has on disk. The first event of an entry lists their changes.
 *
 * @param boundMillis no timer is earlier; a snapshot has this in place of the window
 */
record SimTimerStore(TreePMap<String, ScheduledTimer> disk, long boundMillis, TimerWindow window) {
    static final SimTimerStore EMPTY =
            new SimTimerStore(TreePMap.empty(), Long.MAX_VALUE, TimerWindow.NONE);

    /** Starts the event of a postponed timer, which is no decision. */
    static final String POSTPONED = "postponed";

    private static final String WINDOW = "the window is bounded, and has the earliest timers";
    private static final String MARK = " ~";
    private static final int WINDOW_MAX = 2;

    enum Kind {
        STORED,
        CANCELLED,
        /** It has fired, or is postponed, and was the earliest. */
        DUE
    }

    record Change(Kind kind, ScheduledTimer timer) {
        String text() {
            return MARK
                    + kind
                    + ","
                    + timer.key()
                    + ","
                    + timer.atMillis()
                    + ","
                    + timer.failures();
        }

        static Change parse(String text) {
            String[] parts = text.split("[, ]", -1);
            return new Change(
                    Kind.valueOf(parts[0]),
                    new ScheduledTimer(
                            parts[1], Long.parseLong(parts[2]), Integer.parseInt(parts[3])));
        }
    }

    SimTimerStore {
        List<ScheduledTimer> earliest =
                List.copyOf(TreePSet.from(disk.values()).headSet(window.horizon()));
        boolean exact = earliest.equals(List.copyOf(window.timers()));
        Ledger.check(
                exact && earliest.size() <= WINDOW_MAX, WINDOW, "window and disk:", window, disk);
    }

    /** The event with those changes after its first word. */
    static Payload event(String plain, List<Change> changes) {
        StringBuilder text = new StringBuilder();
        changes.forEach(change -> text.append(change.text()));
        int end = (plain + " ").indexOf(' ');
        return Payload.utf8(plain.substring(0, end) + text + plain.substring(end));
    }

    static List<Change> changes(List<Payload> events) {
        if (events.isEmpty()) return List.of();
        return Stream.of(events.get(0).utf8().split(MARK, -1)).skip(1).map(Change::parse).toList();
    }

    static boolean postpones(List<Payload> events) {
        return !events.isEmpty() && events.get(0).utf8().startsWith(POSTPONED + MARK);
    }

    /** The timer fires or is postponed. For the store, one that passes others is cancelled. */
    Change due(ScheduledTimer timer) {
        return new Change(timer.compareTo(window.next()) <= 0 ? Kind.DUE : Kind.CANCELLED, timer);
    }

    SimTimerStore after(List<Payload> events) {
        SimTimerStore next = this;
        for (Change change : changes(events)) next = next.after(change.kind(), change.timer());
        return next;
    }

    private SimTimerStore after(Kind kind, ScheduledTimer timer) {
        return switch (kind) {
            case STORED ->
                    new SimTimerStore(
                            disk.plus(timer.key(), timer),
                            Math.min(boundMillis, timer.atMillis()),
                            window.plus(timer, WINDOW_MAX));
            case CANCELLED ->
                    new SimTimerStore(disk.minus(timer.key()), boundMillis, window.minus(timer));
            case DUE ->
                    new SimTimerStore(
                            disk.minus(timer.key()), timer.atMillis(), window.fired(timer));
        };
    }

    /** As it is after a restore from a snapshot. */
    SimTimerStore restored() {
        return new SimTimerStore(disk, boundMillis, TimerWindow.from(boundMillis));
    }

    /** After a bounded read. Some reads find only deletions, and end halfway to the next timer. */
    SimTimerStore read(boolean findsNothing) {
        long fromMillis = window.horizon().atMillis();
        TimerWindow more = TimerWindow.NONE;
        for (ScheduledTimer timer : disk.values()) more = more.plus(timer, WINDOW_MAX);
        long stepMillis = Math.min(more.next().atMillis() - fromMillis, 1_000) / 2;
        if (findsNothing && stepMillis > 0) more = TimerWindow.from(fromMillis + stepMillis);
        return new SimTimerStore(disk, boundMillis, more);
    }

    /** The window is a cache, which differs between replicas. */
    @Override
    public boolean equals(Object other) {
        return other instanceof SimTimerStore that
                && disk.equals(that.disk)
                && boundMillis == that.boundMillis;
    }

    @Override
    public int hashCode() {
        return Objects.hash(disk, boundMillis);
    }
}
