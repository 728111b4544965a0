package io.ringfence.protocol.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.SessionLimits;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.session.Remembered;
import io.ringfence.protocol.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sessions of a simulated world, as its committed entries make them, and the client of one of
 * them, without a dice of its own. It sends each command to whoever leads until it knows what that
 * came to, and does not wait for an outcome before it sends again: several of one command stand in
 * the log. When its session has expired it opens another.
 */
final class SimSessions {
    /** The replicated clock of a world passes that now and then between two commands. */
    private static final SessionLimits LIMITS = new SessionLimits(5_000, 3, 4, 1_000);

    /** So many of one session; then it is closed. */
    private static final int COMMANDS = 3;

    private static final String ONCE = "a command of a session is executed once";

    /** What an entry did to the sessions, and those there are after it. */
    private record Step(Sessions after, Optional<Sessions.Verdict> verdict) {}

    private final List<Step> steps = new ArrayList<>();
    private final Map<InSession, EntryId> executed = new HashMap<>();
    private final Map<InSession, EntryId> answers = new HashMap<>();
    private Optional<EntryId> session = Optional.empty();
    private long sequence = 1;
    private long answered;
    private long repeated;
    private long expired;
    private long closed;

    // What the log makes.

    void cutAfter(int index) {
        steps.subList(index, steps.size()).clear();
        executed.values().removeIf(at -> at.index().value() > index);
        answers.values().removeIf(at -> at.index().value() > index);
    }

    void commit(Entry entry) {
        Sessions before = steps.isEmpty() ? Sessions.NONE : steps.get(steps.size() - 1).after();
        steps.add(step(before, entry));
    }

    private Step step(Sessions before, Entry entry) {
        if (entry.content() instanceof Content.OpenSession c) {
            Sessions.Verdict opened =
                    before.open(entry.id(), entry.stampMillis(), c.limits(), c.takesRoom());
            return new Step(opened.after(), Optional.of(opened));
        }
        if (entry.content() instanceof Content.CloseSession c) {
            return new Step(before.close(c.session()), Optional.empty());
        }
        Optional<InSession> command = commandOf(entry);
        if (command.isEmpty()) return new Step(before, Optional.empty());
        Sessions.Verdict verdict = before.admit(command.get(), entry.stampMillis());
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

    private static Optional<InSession> commandOf(Entry entry) {
        if (entry.content() instanceof Content.Decided c) return c.session();
        return entry.content() instanceof Content.Command c ? c.session() : Optional.empty();
    }

    /** Those there are once so many entries were applied. */
    Sessions after(long applied) {
        return applied == 0 ? Sessions.NONE : steps.get((int) applied - 1).after();
    }

    private static void onOnly(Map<InSession, EntryId> known, InSession command, EntryId at) {
        // Whatever it acknowledges, it is the same command.
        InSession name = new InSession(command.session(), command.sequence(), 1);
        EntryId first = known.putIfAbsent(name, at);
        Ledger.check(
                first == null || first.equals(at),
                ONCE,
                "command " + name + " is that of " + first + " and of " + at);
    }

    // What the client does.

    /**
     * What it sends next: for as long as it has no answer, the same command.
     *
     * @param payload another each time, so that the machines of {@link SimulatedGroup} have more
     */
    Local next(long request, Payload payload) {
        if (session.isEmpty()) return new Local.OpenSession(request, LIMITS, true);
        if (sequence > COMMANDS) return new Local.CloseSession(request, session.get());
        InSession command = new InSession(session.get(), sequence, sequence);
        return new Local.Propose(request, payload, Optional.of(command));
    }

    /** When it, or another client of the world, is told that its entry was applied. */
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
            } else {
                Ledger.check(!awaited, ONCE, "what " + command.get() + " came to is lost");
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

    /**
     * Commands answered, entries that repeated one, sessions that expired under the client, and
     * that it closed.
     */
    long[] counts() {
        return new long[] {answered, repeated, expired, closed};
    }
}
