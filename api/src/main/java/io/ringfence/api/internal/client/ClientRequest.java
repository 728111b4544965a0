package io.ringfence.api.internal.client;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request of a client in this JVM.
 *
 * @param payload empty for what an operator asks for
 * @param session of a command that is applied once, however often it is sent
 * @param consistency of a query
 * @param within how long its outcome may take
 * @param outcome is told once, on whatever thread; must not block
 */
public record ClientRequest(
        Kind kind,
        Payload payload,
        Optional<InSession> session,
        Consistency consistency,
        Duration within,
        Consumer<Outcome<Payload>> outcome) {
    /** The kind of a request. */
    public enum Kind {
        /** A command, which may change the state. */
        COMMAND,
        /** A session to be opened. */
        OPEN_SESSION,
        /** Closes a session, whose id is the payload. Can be repeated. */
        CLOSE_SESSION,
        /** A snapshot at an entry that is yet to be written. */
        MARK,
        /** A new epoch of the leader that serves. */
        PROMOTE,
        /** Moves the leader to another node. */
        STEP_DOWN,
        /** The members of the group. */
        MEMBERS,
        /** Changes the members of the group, as the payload says. */
        CHANGE_MEMBERS,
        /** Acknowledges events of an outbox, as the payload says. Can be repeated. */
        ACKNOWLEDGE,
        /** A query, which changes nothing: it may be asked again. */
        QUERY,
        /** Asks how far the log is committed now. */
        CONFIRM,
        /** Asks for news of the node itself. */
        WATCH
    }

    public ClientRequest(
            Kind kind, Payload payload, Duration within, Consumer<Outcome<Payload>> outcome) {
        this(kind, payload, Optional.empty(), Consistency.LINEARIZABLE, within, outcome);
    }

    public static ClientRequest query(
            Payload payload,
            Consistency consistency,
            Duration within,
            Consumer<Outcome<Payload>> outcome) {
        return new ClientRequest(
                Kind.QUERY, payload, Optional.empty(), consistency, within, outcome);
    }

    public static ClientRequest inSession(
            InSession session,
            Payload payload,
            Duration within,
            Consumer<Outcome<Payload>> outcome) {
        return new ClientRequest(
                Kind.COMMAND,
                payload,
                Optional.of(session),
                Consistency.LINEARIZABLE,
                within,
                outcome);
    }

    /** The same request with another receiver of the outcome. */
    public ClientRequest to(Consumer<Outcome<Payload>> another) {
        return new ClientRequest(kind, payload, session, consistency, within, another);
    }

    /** Whether it is about the members of the group, of which older versions know nothing. */
    public boolean isOfMembers() {
        return kind == Kind.MEMBERS || kind == Kind.CHANGE_MEMBERS;
    }

    /** Whether its outcome is unknown when the actor that has it ends. */
    public boolean changes() {
        return switch (kind) {
            case QUERY, WATCH, CONFIRM, CLOSE_SESSION, MEMBERS -> false;
            case COMMAND, OPEN_SESSION, MARK, PROMOTE, STEP_DOWN, CHANGE_MEMBERS, ACKNOWLEDGE ->
                    true;
        };
    }

    /**
     * Whether it can be sent to another node while the first one may still act on it. A session
     * that is opened twice stays unused until it expires.
     */
    public boolean repeatable() {
        return !changes() || repeatableWrite();
    }

    /** Whether a request that changes something can be repeated. */
    boolean repeatableWrite() {
        return session.isPresent() || kind == Kind.OPEN_SESSION || kind == Kind.ACKNOWLEDGE;
    }
}
