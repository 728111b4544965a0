package io.ringfence.api.internal.wire;

import io.ringfence.api.Consistency;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.types.KindMarks;
import java.util.Optional;

/**
 * What a request asks for. It passes unchanged from the client to the actor that serves it. Only
 * the serializers know how it is written between nodes.
 *
 * <p>An operation is a write that must not be repeated, unless it is a {@link Read}, is {@link
 * Idempotent}, or has a session. Its name in snake case is the label {@code kind} of the metrics.
 */
public sealed interface Operation {
    /** The encoded argument; empty for an operation without one. */
    default Payload payload() {
        return Payload.EMPTY;
    }

    /** Present for a command that is applied once, however often it is sent. */
    default Optional<InSession> session() {
        return Optional.empty();
    }

    /** Only a query can choose another level. */
    default Consistency consistency() {
        return Consistency.LINEARIZABLE;
    }

    /**
     * Whether the client has chosen the partition by the key of this query or watch. The gateway
     * checks that key, and earlier builds ignore the flag.
     */
    default boolean keyed() {
        return false;
    }

    default int sizeBytes() {
        return payload().size();
    }

    /** Whether the outcome is unknown if the receiver terminates. */
    default boolean isWrite() {
        return !(this instanceof Read);
    }

    /** Whether it is a write that can go to another node while the first may still act on it. */
    default boolean isRepeatableWrite() {
        return session().isPresent() || this instanceof Idempotent;
    }

    default boolean isAboutMembers() {
        return this instanceof Members || this instanceof ChangeMembers;
    }

    /** Can be repeated, and is reported as rejected if it gets no response. */
    sealed interface Read extends Operation {}

    /** A write that does no harm if it is repeated. */
    sealed interface Idempotent extends Operation {}

    /** A command of the state machine. */
    record Command(Payload payload, Optional<InSession> session, Metadata metadata)
            implements Operation {
        public Command(Payload payload) {
            this(payload, Optional.empty(), Metadata.NONE);
        }

        @Override
        public int sizeBytes() {
            return payload.size() + metadata.sizeBytes();
        }
    }

    /** A query of the state machine. */
    record Query(Payload payload, Consistency consistency, boolean keyed) implements Read {
        public Query(Payload payload, Consistency consistency) {
            this(payload, consistency, false);
        }
    }

    /** A long poll on the contacted node itself. {@link WatchFormat} encodes the payload. */
    record Watch(Payload payload, boolean keyed) implements Read {
        public Watch(Payload payload) {
            this(payload, false);
        }
    }

    /** Confirms the leadership, and returns the commit index (Raft's ReadIndex) and the time. */
    record Confirm() implements Read {}

    /** A session that is opened twice stays unused until it expires. */
    record OpenSession() implements Idempotent {}

    /** Counts as a read, because a session also expires. */
    record CloseSession(EntryId id) implements Read {
        @Override
        public Payload payload() {
            return SessionFormat.encode(id);
        }
    }

    /** Acknowledges events of an outbox. {@code EffectsCodec} encodes the payload. */
    record Acknowledge(Payload payload) implements Idempotent {}

    /**
     * Has every replica take a snapshot at a new entry, and returns that entry.
     *
     * @param purgesUpTo zero unless it is a purge, which an earlier release would not notice
     */
    record Mark(Index purgesUpTo) implements Operation {
        public Mark() {
            this(Index.ZERO);
        }
    }

    /** Starts a new epoch under the serving leader, and returns its no-op entry. */
    record Promote() implements Operation {}

    /** Transfers leadership to another node. The response is sent when the transfer starts. */
    record StepDown() implements Operation {}

    /** Activates the release that all members run, and returns an entry at which it is active. */
    record Activate() implements Idempotent {}

    /** Changes the marks of a kind, and returns an entry at which the change is made. */
    record MarkKind(KindMarks.Change change) implements Idempotent {
        @Override
        public Payload payload() {
            return Payload.utf8(change.text());
        }
    }

    /** Reads the members. */
    record Members() implements Read {}

    /** Changes the members, and returns them. {@code MembersFormat} encodes the payload. */
    record ChangeMembers(Payload payload) implements Operation {}
}
