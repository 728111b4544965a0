package io.ringfence.protocol.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SessionLimits;
import io.ringfence.protocol.effects.EntryEffects;
import java.util.List;
import java.util.Optional;

/** The content of a log entry. */
public sealed interface Content {
    /** Opens an epoch: committing it commits all before it (Raft §5.4.2). */
    record NoOp() implements Content {}

    /**
     * A command of the state machine's.
     *
     * @param session which of a session's it is; empty for one that is applied as often as it is
     *     sent
     */
    record Command(Payload payload, Optional<InSession> session) implements Content {
        public Command(Payload payload) {
            this(payload, Optional.empty());
        }
    }

    /**
     * Opens a session, whose id is the id of this entry.
     *
     * @param takesRoom whether a silent session may end for it when there is no room: {@link
     *     SessionLimits#silentMillis}. False in entries of versions that do not know this
     */
    record OpenSession(SessionLimits limits, boolean takesRoom) implements Content {
        public OpenSession(SessionLimits limits) {
            this(limits, false);
        }
    }

    /**
     * What a leader decided on a command. No replica decides on it again.
     *
     * @param events what it changes, in order, as the state machine encoded them; none when it
     *     changes nothing
     * @param reply as the state machine encoded it; empty when the command was refused
     * @param refusal why it was refused, for its client; empty when it was not
     * @param session as in {@link Command}. The command may have been applied before: then its
     *     first reply counts, and this one has neither events nor a reply
     * @param effects on the timers and the outboxes
     */
    record Decided(
            List<Payload> events,
            Payload reply,
            Optional<String> refusal,
            Optional<InSession> session,
            EntryEffects effects)
            implements Content {
        public Decided {
            events = List.copyOf(events);
            if (refusal.isPresent()
                    && !(events.isEmpty() && reply.size() == 0 && effects.isEmpty())) {
                throw new IllegalArgumentException("what is refused changes nothing");
            }
        }

        /** Without effects. */
        public Decided(
                List<Payload> events,
                Payload reply,
                Optional<String> refusal,
                Optional<InSession> session) {
            this(events, reply, refusal, session, EntryEffects.NONE);
        }

        /** An entry that no client sent: a timer, or an acknowledgement. */
        public static Decided of(List<Payload> events, EntryEffects effects) {
            return new Decided(events, Payload.EMPTY, Optional.empty(), Optional.empty(), effects);
        }

        /** Of a command that was refused. */
        public static Decided refused(String why, Optional<InSession> session) {
            return new Decided(List.of(), Payload.EMPTY, Optional.of(why), session);
        }
    }

    /**
     * From this entry on, commands count by that version of the state machine's rules, and data is
     * written in that format (ADR 0049). At least one of the two is higher than before. Every
     * member had reported that it knows what is raised.
     *
     * @param reorders whether each replica puts the maps and sets of its state into the order of a
     *     snapshot in data format 0. Such snapshots lose the order, so replicas that restored
     *     different ones would have different digests in a later format
     */
    record VersionRaised(int version, int format, boolean reorders) implements Content {
        public VersionRaised {
            if (version < 1) throw new IllegalArgumentException("no version: " + version);
            if (format < 0) throw new IllegalArgumentException("invalid data format: " + format);
            if (reorders && format == 0) {
                throw new IllegalArgumentException("only a new data format reorders the state");
            }
        }

        /** Leaves the state as it is. */
        public VersionRaised(int version, int format) {
            this(version, format, false);
        }

        /** In the first data format. */
        public VersionRaised(int version) {
            this(version, 0);
        }
    }

    /** Ends a session whose client sends nothing more. */
    record CloseSession(EntryId session) implements Content {}

    /** A snapshot is taken here: an operator asked for one. */
    record SnapshotMarker() implements Content {}

    /** From this entry on, that incarnation is the voter of the replica. */
    record Readmitted(ReplicaId replica, Incarnation incarnation) implements Content {}

    /**
     * From this entry on, these are the members. It names all of them, so that no earlier entry is
     * needed to know them.
     */
    record MembersChanged(Members members) implements Content {}
}
