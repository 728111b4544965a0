package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The model of the sessions, derived from the committed entries, and a deterministic session
 * client. The client resends each command to the current leader until it knows the result, without
 * waiting for an outcome, so the log contains duplicates. When its session expires, it opens
 * another.
 */
final class SimSessions {
    /** The timeout is short enough that sessions sometimes expire between two commands. */
    private static final SessionLimits LIMITS = new SessionLimits(5_000, 3, 4, 1_000);

    /** The client closes a session after this many commands. */
    private static final int COMMANDS = 3;

    private static final String ONCE = "a command of a session is executed once";

    /** The sessions after an entry, and their verdict on it. */
    private record Step(Sessions after, Optional<Sessions.Verdict> verdict) {}

    private final List<Step> steps = new ArrayList<>();

    /** The sum of the clock steps up to each entry. */
    private final List<Long> clockSteps = new ArrayList<>();

    private final Map<InSession, EntryId> executed = new HashMap<>();
    private final Map<InSession, EntryId> answers = new HashMap<>();
    private Optional<EntryId> session = Optional.empty();
    private long sequence = 1;
    private long answered;
    private long repeated;
    private long expired;
    private long closed;
    private boolean purged;

    // The model of the committed log.

    void cutAfter(int index) {
        steps.subList(index, steps.size()).clear();
        clockSteps.subList(index, clockSteps.size()).clear();
        executed.values().removeIf(at -> at.index().value() > index);
        answers.values().removeIf(at -> at.index().value() > index);
    }

    void commit(Entry entry) {
        Sessions before = steps.isEmpty() ? Sessions.NONE : steps.get(steps.size() - 1).after();
        long stepsMillis = stepsMillis(steps.size()) + entry.stepMillis();
        clockSteps.add(stepsMillis);
        steps.add(step(before, entry, entry.stampMillis() - stepsMillis));
    }

    /** The sum of the clock steps in the first {@code applied} entries. */
    long stepsMillis(long applied) {
        return applied == 0 ? 0 : clockSteps.get((int) applied - 1);
    }

    private Step step(Sessions before, Entry entry, long steadyMillis) {
        if (entry.content() instanceof Content.OpenSession c) {
            Sessions.Verdict opened =
                    before.open(entry.id(), steadyMillis, c.limits(), c.evictsIdle());
            return new Step(opened.after(), Optional.of(opened));
        }
        if (entry.content() instanceof Content.CloseSession c) {
            return new Step(before.close(c.session()), Optional.empty());
        }
        if (entry.content() instanceof Content.SnapshotMarker c && c.purges()) {
            purged = true;
            return new Step(before.purged(c.purgesUpTo()), Optional.empty());
        }
        Optional<InSession> command = commandOf(entry);
        if (command.isEmpty()) return new Step(before, Optional.empty());
        Sessions.Verdict verdict = before.admit(command.get(), steadyMillis);
        Sessions after = verdict.after();
        if (verdict instanceof Sessions.Verdict.Execute) {
            onOnly(executed, command.get(), entry.id());
            after = after.remember(command.get(), what(entry));
        }
        return new Step(after, Optional.of(verdict));
    }

    private static Remembered what(Entry entry) {
        if (entry.content() instanceof Content.Decided c) return Remembered.of(entry.id(), c);
        return new Remembered.Kept(entry.id(), Payload.utf8(entry.id().toString()));
    }

    static Optional<InSession> commandOf(Entry entry) {
        if (entry.content() instanceof Content.Decided c) return c.session();
        return entry.content() instanceof Content.Command c ? c.session() : Optional.empty();
    }

    /** The sessions after {@code applied} entries. */
    Sessions after(long applied) {
        return applied == 0 ? Sessions.NONE : steps.get((int) applied - 1).after();
    }

    /** False for entries that a recovery from one replica has discarded. */
    boolean isSettled(long applied, InSession command) {
        return applied <= steps.size() && after(applied).isSettled(command, Index.of(applied));
    }

    private static void onOnly(Map<InSession, EntryId> known, InSession command, EntryId at) {
        // Commands that differ only in what they acknowledge are the same command.
        InSession name = new InSession(command.session(), command.sequence(), 1);
        EntryId first = known.putIfAbsent(name, at);
        Ledger.check(
                first == null || first.equals(at),
                ONCE,
                () -> "command " + name + " is that of " + first + " and of " + at);
    }

    // The client.

    /**
     * The client's next request. A command is repeated until it has a response.
     *
     * @param payload differs each time, to give the machines of {@link SimulatedGroup} more input
     */
    Local next(long request, Payload payload) {
        if (session.isEmpty()) return new Local.OpenSession(request, LIMITS);
        if (sequence > COMMANDS) return new Local.CloseSession(request, session.get());
        InSession command = new InSession(session.get(), sequence, sequence);
        return new Local.Propose(request, payload, Optional.of(command));
    }

    /** Called when any client learns that its entry was applied. */
    void onWritten(Entry entry) {
        Sessions.Verdict verdict =
                steps.get((int) entry.index().value() - 1).verdict().orElse(null);
        if (verdict instanceof Sessions.Verdict.Opened && session.isEmpty()) {
            session = Optional.of(entry.id());
            sequence = 1;
        }
        if (entry.content() instanceof Content.CloseSession c
                && session.equals(Optional.of(c.session()))) {
            closed++;
            session = Optional.empty();
        }
        Optional<InSession> command = commandOf(entry);
        if (command.isEmpty()) return;
        boolean awaited = isAwaited(command.get());
        if (verdict instanceof Sessions.Verdict.Execute) {
            onAnswer(command.get(), entry.id(), awaited);
        } else if (verdict instanceof Sessions.Verdict.Repeat v) {
            if (v.what() instanceof Remembered.Kept kept) {
                repeated++;
                onAnswer(command.get(), kept.at(), awaited);
            } else if (awaited) {
                // The client learns only that its command is never executed again.
                Ledger.check(purged, ONCE, () -> "what " + command.get() + " came to is lost");
                sequence++;
            }
        } else if (awaited) {
            expired++;
            session = Optional.empty();
        }
    }

    private boolean isAwaited(InSession command) {
        return session.equals(Optional.of(command.session())) && command.sequence() == sequence;
    }

    private void onAnswer(InSession command, EntryId at, boolean awaited) {
        onOnly(answers, command, at);
        if (!awaited) return;
        answered++;
        sequence++;
    }

    /** The numbers of completed and duplicate commands, and of expired and closed sessions. */
    long[] counts() {
        return new long[] {answered, repeated, expired, closed};
    }
}
