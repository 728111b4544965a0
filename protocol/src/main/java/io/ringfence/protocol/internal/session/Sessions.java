package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.values.Invariants;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The sessions of a group after one entry. They are part of the replicated state, and depend only
 * on the log, including its steady time. A closed or expired session never executes a command
 * again.
 */
public final class Sessions {
    public static final Sessions NONE = new Sessions(List.of());

    /** The minimum retry delay; also for a client that can free space by acknowledging. */
    private static final long RETRY_MILLIS = 1_000;

    /** In the order of their ids. */
    private final Session[] all;

    private final long bytes;

    private Sessions(List<Session> all) {
        this(all.toArray(new Session[0]), all.stream().mapToLong(Session::bytes).sum());
    }

    private Sessions(Session[] all, long bytes) {
        this.all = all;
        this.bytes = bytes;
    }

    /**
     * From a snapshot, in the order of {@link #all()}.
     *
     * @throws IllegalArgumentException if they are out of order
     */
    public static Sessions of(List<Session> sessions) {
        for (int i = 1; i < sessions.size(); i++) {
            if (!isBefore(sessions.get(i - 1).id(), sessions.get(i).id())) {
                throw new IllegalArgumentException("session " + sessions.get(i).id() + " twice");
            }
        }
        return new Sessions(sessions);
    }

    /** In the order in which they were opened. */
    public List<Session> all() {
        return Collections.unmodifiableList(Arrays.asList(all));
    }

    public boolean isEmpty() {
        return all.length == 0;
    }

    /** The sum of {@link Session#bytes}. */
    public long bytes() {
        return bytes;
    }

    public Optional<Session> get(EntryId id) {
        int at = indexOf(id);
        return at < 0 ? Optional.empty() : Optional.of(all[at]);
    }

    /** What the sessions decide about an entry; {@code after} is their next state. */
    public sealed interface Verdict {
        Sessions after();

        /** The session is open, and its id is that of the entry. */
        record Opened(Sessions after) implements Verdict {}

        /** The command is new: execute it, then {@link Sessions#remember} its result. */
        record Execute(Sessions after) implements Verdict {}

        /** The command was executed before, or never will be, and this is its result. */
        record Repeat(Sessions after, Remembered what) implements Verdict {}

        /** Nothing is executed. */
        record Refuse(Sessions after, Rejection rejection) implements Verdict {}
    }

    /**
     * Opens a session, and removes the expired ones.
     *
     * @param evictsIdle whether, at the session limit, the longest idle session is evicted if it
     *     has been idle for {@link SessionLimits#silentMillis}
     */
    public Verdict open(EntryId id, long steadyMillis, SessionLimits limits, boolean evictsIdle) {
        List<Session> alive = new ArrayList<>(all.length + 1);
        for (Session each : all) if (!each.isExpired(steadyMillis)) alive.add(each);
        long most = evictsIdle ? limits.silentMillis() : Long.MAX_VALUE;
        if (alive.size() >= limits.sessionsMax()) evictIdle(alive, steadyMillis - most);
        if (alive.size() >= limits.sessionsMax()) {
            String why =
                    alive.size()
                            + " sessions are open, and no more may be: let all threads and actors"
                            + " of a process share one, and close it at the end";
            long expires = millisUntilExpiry(alive, steadyMillis);
            long silent = evictsIdle ? millisUntilEviction(alive, steadyMillis, most) : expires;
            Rejection full = new Rejection.SessionsFull(why, Math.min(expires, silent));
            return new Verdict.Refuse(new Sessions(alive), full);
        }
        alive.add(Session.opened(id, limits, steadyMillis));
        return new Verdict.Opened(new Sessions(alive));
    }

    /** Evicts the longest idle session, unless it had a command after {@code latestMillis}. */
    private static void evictIdle(List<Session> alive, long latestMillis) {
        Session silent = Collections.min(alive, Comparator.comparingLong(Session::aliveAtMillis));
        if (silent.aliveAtMillis() <= latestMillis) alive.remove(silent);
    }

    private static long millisUntilEviction(
            List<Session> alive, long steadyMillis, long silentMillis) {
        long soonest = Long.MAX_VALUE;
        for (Session each : alive) {
            soonest = Math.min(soonest, each.aliveAtMillis() + silentMillis - steadyMillis);
        }
        return Math.max(RETRY_MILLIS, soonest);
    }

    /** Closes a session; does nothing if it is already gone. */
    public Sessions close(EntryId session) {
        int at = indexOf(session);
        return at < 0 ? this : without(at);
    }

    /** Forgets the replies up to that entry. Their commands are still never executed again. */
    public Sessions purged(Index upTo) {
        return new Sessions(all().stream().map(each -> each.purged(upTo)).toList());
    }

    /** How long until the first session expires, if it stays idle. */
    private static long millisUntilExpiry(List<Session> alive, long steadyMillis) {
        long soonest = Long.MAX_VALUE;
        for (Session each : alive) soonest = Math.min(soonest, each.leftMillis(steadyMillis));
        return Math.max(RETRY_MILLIS, soonest);
    }

    /** Checks a command against its session. Every command renews the session, even a duplicate. */
    public Verdict admit(InSession command, long steadyMillis) {
        int at = indexOf(command.session());
        boolean alive = at >= 0 && !all[at].isExpired(steadyMillis);
        if (!alive) {
            Rejection expired = new Rejection.SessionExpired(command.session());
            return new Verdict.Refuse(at < 0 ? this : without(at), expired);
        }
        Session session = all[at].renewed(command, steadyMillis);
        Sessions after = with(at, session);
        Optional<Remembered> known = session.resultOf(command.sequence());
        if (known.isPresent()) return new Verdict.Repeat(after, known.get());
        Optional<String> full = session.whyFull();
        if (full.isPresent()) {
            Rejection refusal = new Rejection.SessionsFull(full.get(), RETRY_MILLIS);
            return new Verdict.Refuse(after, refusal);
        }
        return new Verdict.Execute(after);
    }

    /**
     * Whether no later entry executes the command: it has had its result, or its session has ended.
     *
     * @param applied the last entry that these sessions include
     */
    public boolean isSettled(InSession command, Index applied) {
        int at = indexOf(command.session());
        if (at < 0) return !command.session().index().isAfter(applied);
        return all[at].resultOf(command.sequence()).isPresent();
    }

    /** Stores the result of a command that {@link #admit} accepted for the same entry. */
    public Sessions remember(InSession command, Remembered what) {
        int at = indexOf(command.session());
        Invariants.check(at >= 0, "a command is executed in a session that lives", command);
        Session session = all[at];
        Invariants.check(
                session.resultOf(command.sequence()).isEmpty(),
                "a command of a session is executed once",
                command);
        return with(at, session.with(command.sequence(), what));
    }

    private Sessions with(int at, Session session) {
        // Only the optimizing compiler makes a clone as quick.
        Session[] changed = Arrays.asList(all).toArray(new Session[all.length]);
        changed[at] = session;
        return new Sessions(changed, bytes - all[at].bytes() + session.bytes());
    }

    private Sessions without(int at) {
        List<Session> fewer = new ArrayList<>(all());
        fewer.remove(at);
        return new Sessions(fewer);
    }

    /** Negative when there is none. */
    private int indexOf(EntryId id) {
        int from = 0;
        int to = all.length;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (isBefore(all[middle].id(), id)) from = middle + 1;
            else to = middle;
        }
        return from < all.length && all[from].id().equals(id) ? from : -1;
    }

    private static boolean isBefore(EntryId one, EntryId other) {
        return one.index().isBefore(other.index());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Sessions that && Arrays.equals(all, that.all);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(all);
    }

    @Override
    public String toString() {
        return Arrays.toString(all);
    }
}
