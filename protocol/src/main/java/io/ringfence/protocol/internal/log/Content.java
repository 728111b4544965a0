package io.ringfence.protocol.internal.log;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.format.Feature;
import java.util.List;
import java.util.Optional;

/** The content of a log entry. */
public sealed interface Content {
    /** Opens an epoch: committing it commits all before it (Raft §5.4.2). */
    record NoOp() implements Content {}

    /**
     * A state machine command.
     *
     * @param session its session and sequence number; empty if it is applied each time it is sent
     */
    record Command(Payload payload, Optional<InSession> session, Metadata metadata)
            implements Content {
        public Command(Payload payload, Optional<InSession> session) {
            this(payload, session, Metadata.NONE);
        }

        public Command(Payload payload) {
            this(payload, Optional.empty());
        }
    }

    /**
     * Opens a session, whose id is the id of this entry.
     *
     * @param evictsIdle whether an idle session may be evicted at the session limit, see {@link
     *     SessionLimits#silentMillis}. False in entries from releases without eviction
     */
    record OpenSession(SessionLimits limits, boolean evictsIdle) implements Content {}

    /**
     * The leader's decision on a command. Replicas apply it, and do not run the command again.
     *
     * @param events in order, as the state machine encoded them; empty if nothing changes
     * @param reply as the state machine encoded it; empty if the command was rejected
     * @param refusal the reason for the client, if the command was rejected
     * @param session as in {@link Command}. For a duplicate command the first reply applies, and
     *     this entry has neither events nor a reply
     * @param effects on the timers and the outboxes
     * @param metadata of the command
     * @param commandType for the inspector; empty unless the leader's node has it turned on. For an
     *     entity's decision without events it is {@code TYPE/KIND/KEY}
     * @param changeBytes what the events take in a replica's heap until the next snapshot, if that
     *     exceeds the size of the entry; otherwise 0. The entry then counts as this large
     * @param feed what the entry adds to the feed. A rejection may add a record to a history
     */
    record Decided(
            List<Payload> events,
            Payload reply,
            Optional<String> refusal,
            Optional<InSession> session,
            EntryEffects effects,
            Metadata metadata,
            String commandType,
            int changeBytes,
            FeedChange feed)
            implements Content {
        public Decided {
            events = List.copyOf(events);
            if (refusal.isPresent()
                    && !(events.isEmpty() && reply.size() == 0 && effects.isEmpty())) {
                throw new IllegalArgumentException("what is refused changes nothing");
            }
            if (changeBytes < 0) {
                throw new IllegalArgumentException("invalid size: " + changeBytes + " bytes");
            }
        }

        /** Counts with its own size. */
        public Decided(
                List<Payload> events,
                Payload reply,
                Optional<String> refusal,
                Optional<InSession> session,
                EntryEffects effects,
                Metadata metadata,
                String commandType) {
            this(
                    events,
                    reply,
                    refusal,
                    session,
                    effects,
                    metadata,
                    commandType,
                    0,
                    FeedChange.NONE);
        }

        /** Without metadata. */
        public Decided(
                List<Payload> events,
                Payload reply,
                Optional<String> refusal,
                Optional<InSession> session,
                EntryEffects effects) {
            this(events, reply, refusal, session, effects, Metadata.NONE, "");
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

        /** The entry for a rejected command. */
        public static Decided refused(String why, Optional<InSession> session) {
            return new Decided(List.of(), Payload.EMPTY, Optional.of(why), session);
        }

        public Decided withChangeBytes(int bytes) {
            return new Decided(
                    events, reply, refusal, session, effects, metadata, commandType, bytes, feed);
        }

        /** With that change of the feed, and with the effects that it leaves. */
        public Decided feeding(EntryEffects left, FeedChange change) {
            return new Decided(
                    events,
                    reply,
                    refusal,
                    session,
                    left,
                    metadata,
                    commandType,
                    changeBytes,
                    change);
        }
    }

    /**
     * Activates a state machine version, a data format and a shape from this entry on (ADR 0049,
     * ADR 0072). At least one of them differs from before, and every member has reported that it
     * supports them.
     *
     * @param reorders whether each replica puts the maps and sets of its state into the order of a
     *     snapshot in data format 0. Such snapshots lose the order, so replicas that restored
     *     different ones would have different digests in a later format
     */
    record VersionRaised(int version, int format, boolean reorders, TypeShape shape)
            implements Content {
        public VersionRaised {
            if (version < 1) throw new IllegalArgumentException("no version: " + version);
            if (format < 0) throw new IllegalArgumentException("invalid data format: " + format);
            if (reorders && format == 0) {
                throw new IllegalArgumentException("only a new data format reorders the state");
            }
        }

        /** Takes a log of an older data format to the oldest one that runs. Version 0 acts as 1. */
        public static VersionRaised converting(Log log, boolean reorders) {
            return new VersionRaised(
                    Math.max(1, log.version()), Feature.OLDEST_FORMAT, reorders, log.shape());
        }

        /** Without a shape. */
        public VersionRaised(int version, int format, boolean reorders) {
            this(version, format, reorders, TypeShape.NONE);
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

    /**
     * A step of the replicated clock: that much of the time since the previous entry did not
     * elapse. The entry's stamp includes the step, so steady time does not jump.
     */
    record ClockStep(long millis) implements Content {
        public ClockStep {
            if (millis < 1) throw new IllegalArgumentException("invalid step: " + millis + " ms");
        }
    }

    /** Closes a session. */
    record CloseSession(EntryId session) implements Content {}

    /**
     * Triggers a snapshot at this entry, at an operator's request.
     *
     * @param purgesUpTo zero for a plain marker. Sessions forget the replies up to that entry. A
     *     replica with a snapshot at or after the marker keeps no entry up to there, and no
     *     snapshot from before the marker. Such a snapshot has no value that was replaced or
     *     deleted before the marker, however it is stored (ADR 0083)
     */
    record SnapshotMarker(Index purgesUpTo) implements Content {
        public SnapshotMarker() {
            this(Index.ZERO);
        }

        public boolean purges() {
            return purgesUpTo.isAfter(Index.ZERO);
        }
    }

    /** From this entry on, the replica votes as that incarnation. */
    record Readmitted(ReplicaId replica, Incarnation incarnation) implements Content {}

    /** The complete membership from this entry on, independent of earlier entries. */
    record MembersChanged(Members members) implements Content {}
}
