package io.ringfence.api.internal.client;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.Metadata;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request of a client in this JVM.
 *
 * @param payload empty for a kind without arguments
 * @param session present for a command that is applied once, however often it is sent
 * @param consistency applies to queries only
 * @param within the timeout
 * @param outcome called once, on any thread; must not block
 * @param metadata applies to commands only
 */
public record ClientRequest(
        Kind kind,
        Payload payload,
        Optional<InSession> session,
        Consistency consistency,
        Duration within,
        Consumer<Outcome<Payload>> outcome,
        Metadata metadata) {

    public enum Kind {
        /** A command, which may change the state. */
        COMMAND,
        OPEN_SESSION,
        /** Closes a session, whose id is the payload. Can be repeated. */
        CLOSE_SESSION,
        /** Takes a snapshot at a new entry. */
        MARK,
        /** Starts a new epoch under the serving leader. */
        PROMOTE,
        /** Transfers leadership to another node. */
        STEP_DOWN,
        /** Activates the release that all members run. Can be repeated. */
        ACTIVATE,
        /** Reads the membership. */
        MEMBERS,
        /** A membership change, which the payload describes. */
        CHANGE_MEMBERS,
        /** Acknowledges events of an outbox, as the payload says. Can be repeated. */
        ACKNOWLEDGE,
        /** A query, which changes nothing. Can be repeated. */
        QUERY,
        /** Requests the current commit index (Raft's ReadIndex). */
        CONFIRM,
        /** A long poll on the contacted node itself. */
        WATCH
    }

    public ClientRequest(
            Kind kind, Payload payload, Duration within, Consumer<Outcome<Payload>> outcome) {
        this(
                kind,
                payload,
                Optional.empty(),
                Consistency.LINEARIZABLE,
                within,
                outcome,
                Metadata.NONE);
    }

    public static ClientRequest query(
            Payload payload,
            Consistency consistency,
            Duration within,
            Consumer<Outcome<Payload>> outcome) {
        return new ClientRequest(
                Kind.QUERY, payload, Optional.empty(), consistency, within, outcome, Metadata.NONE);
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
                outcome,
                Metadata.NONE);
    }

    /** The same request with another receiver of the outcome. */
    public ClientRequest withOutcomeConsumer(Consumer<Outcome<Payload>> another) {
        return new ClientRequest(kind, payload, session, consistency, within, another, metadata);
    }

    public ClientRequest with(Metadata other) {
        return other.isEmpty()
                ? this
                : new ClientRequest(kind, payload, session, consistency, within, outcome, other);
    }

    /** The size of the payload and the metadata. */
    public int sizeBytes() {
        return payload.size() + metadata.sizeBytes();
    }

    /** Whether it is a membership request, which older versions do not support. */
    public boolean isMembershipRequest() {
        return kind == Kind.MEMBERS || kind == Kind.CHANGE_MEMBERS;
    }

    /** Whether it is a write, whose outcome is unknown if its receiver terminates. */
    public boolean isWrite() {
        return switch (kind) {
            case QUERY, WATCH, CONFIRM, CLOSE_SESSION, MEMBERS -> false;
            case COMMAND,
                    OPEN_SESSION,
                    MARK,
                    PROMOTE,
                    STEP_DOWN,
                    CHANGE_MEMBERS,
                    ACKNOWLEDGE,
                    ACTIVATE ->
                    true;
        };
    }

    /**
     * Whether it can be sent to another node while the first one may still act on it. A session
     * that is opened twice stays unused until it expires.
     */
    public boolean repeatable() {
        return !isWrite() || repeatableWrite();
    }

    /** Whether a request that changes something can be repeated. */
    boolean repeatableWrite() {
        return session.isPresent()
                || kind == Kind.OPEN_SESSION
                || kind == Kind.ACKNOWLEDGE
                || kind == Kind.ACTIVATE;
    }
}
