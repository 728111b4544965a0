package io.ringfence.protocol.session;

import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.StateAhead;
import java.util.List;
import java.util.Optional;

/**
 * The state ahead of a machine whose log has events, and the sessions of clients, which run ahead
 * as well: a command that is sent again before its first entry is committed is decided once.
 *
 * @param machine decides on the commands
 * @param sessions after the entries up to here
 * @param format the data format that is active here
 */
public record DecidingState<S>(Decider<S> machine, S state, Sessions sessions, int format)
        implements StateAhead {
    /** In the first data format. */
    public DecidingState(Decider<S> machine, S state, Sessions sessions) {
        this(machine, state, sessions, 0);
    }

    /**
     * Decides on a command in a state. May look at anything, because nobody decides on it again.
     */
    public interface Decider<S> {
        /**
         * @param command an entry that was never appended; its content is a {@link Content.Command}
         * @param format the data format in which the events and the reply are encoded
         */
        Decision<S> decide(S state, Entry command, int version, int format);

        /** The state with which the group leaves the first data format, as on every replica. */
        default DecidingState<S> upgraded(DecidingState<S> ahead) {
            return ahead;
        }
    }

    /**
     * What a command came to.
     *
     * @param after the state after all its events
     * @param decoded the events, for {@link Entry#readAs}
     */
    public record Decision<S>(
            List<Payload> events,
            Payload reply,
            Optional<String> refusal,
            S after,
            List<?> decoded) {
        /** The state stays as it was. */
        public static <S> Decision<S> refused(String why, S state) {
            return new Decision<>(List.of(), Payload.EMPTY, Optional.of(why), state, List.of());
        }
    }

    @Override
    public Decided decide(Entry command, int version, int format) {
        InSession session = ((Content.Command) command.content()).session().orElse(null);
        if (session == null) return decided(command, version, format, sessions, Optional.empty());
        Sessions.Verdict verdict = sessions.admit(session, command.stampMillis());
        if (verdict instanceof Sessions.Verdict.Execute) {
            return decided(command, version, format, verdict.after(), Optional.of(session));
        }
        // Every replica finds the first outcome in the session, or why there is none.
        Content none =
                new Content.Decided(
                        List.of(), Payload.EMPTY, Optional.empty(), Optional.of(session));
        return new Decided(with(command, none), with(state, verdict.after()));
    }

    private Decided decided(
            Entry command,
            int version,
            int format,
            Sessions admitted,
            Optional<InSession> session) {
        Decision<S> decision = machine.decide(state, command, version, format);
        Content.Decided content =
                new Content.Decided(
                        decision.events(), decision.reply(), decision.refusal(), session);
        Remembered what = Remembered.of(command.id(), content);
        Sessions after = session.map(s -> admitted.remember(s, what)).orElse(admitted);
        Entry entry = with(command, content).readAs(decision.decoded());
        return new Decided(entry, with(decision.after(), after));
    }

    private static Entry with(Entry command, Content content) {
        return Entry.of(command.id(), command.stampMillis(), content);
    }

    private DecidingState<S> with(S state, Sessions sessions) {
        return new DecidingState<>(machine, state, sessions, format);
    }

    @Override
    public StateAhead after(Entry entry) {
        if (entry.content() instanceof Content.OpenSession c) {
            return with(
                    state,
                    sessions.open(entry.id(), entry.stampMillis(), c.limits(), c.takesRoom())
                            .after());
        }
        if (entry.content() instanceof Content.CloseSession c) {
            return with(state, sessions.close(c.session()));
        }
        if (entry.content() instanceof Content.VersionRaised c && c.format() > format) {
            DecidingState<S> raised = new DecidingState<>(machine, state, sessions, c.format());
            return c.reorders() ? machine.upgraded(raised) : raised;
        }
        boolean decided = entry.content() instanceof Content.Decided;
        if (decided || entry.content() instanceof Content.Command) {
            throw new IllegalArgumentException("it was decided elsewhere: " + entry);
        }
        return this;
    }
}
