package io.ringfence.internal.replica.core;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * A running digest over all applied entries: epoch, index, time, kind and payload. Replicas that
 * applied the same entries have the same digest. For one thread at a time.
 */
final class AppliedDigest {
    private final MessageDigest checksums = new Checksums();
    private MessageDigest hash = checksums;
    private byte[] value = new byte[0];

    /** Collects the small parts of an entry, because each call of a hash has its own cost. */
    private final byte[] pending = new byte[1_024];

    private int size;

    /** Hashes the later entries with that hash, or else with checksums. */
    void use(Optional<MessageDigest> other) {
        hash = other.orElse(checksums);
    }

    void resumeFrom(Digest digest) {
        value = digest.toByteArray();
    }

    void add(Entry entry) {
        addBytes(Payload.wrap(value));
        add(entry.id());
        addLong(entry.stampMillis());
        addByte(kind(entry.content()));
        if (entry.content() instanceof Content.Command command) {
            command.session().ifPresent(this::add);
            addBytes(command.payload());
            add(command.metadata(), "");
        } else if (entry.content() instanceof Content.OpenSession opening) {
            SessionLimits limits = opening.limits();
            addLong(limits.ttlMillis());
            addInt(limits.sessionsMax());
            addInt(limits.repliesMax());
            addLong(limits.replyBytesMax());
            // Entries that earlier builds can write must keep their digest.
            if (opening.evictsIdle()) addByte(1);
        } else if (entry.content() instanceof Content.CloseSession closing) {
            add(closing.session());
        } else if (entry.content() instanceof Content.Readmitted readmitted) {
            String who = readmitted.replica() + " " + readmitted.incarnation();
            addBytes(Payload.utf8(who));
        } else if (entry.content() instanceof Content.MembersChanged changed) {
            addBytes(Payload.utf8(text(changed.members())));
        } else if (entry.content() instanceof Content.Decided decided) {
            add(decided);
        } else if (entry.content() instanceof Content.SnapshotMarker marker && marker.purges()) {
            addLong(marker.purgesUpTo().value());
        } else if (entry.content() instanceof Content.ClockStep step) {
            addLong(step.millis());
        } else if (entry.content() instanceof Content.VersionRaised raised) {
            addInt(raised.version());
            // Entries that earlier builds can write must keep their digest.
            if (raised.format() > 0) {
                addInt(raised.format());
                addByte(raised.reorders() ? 1 : 0);
                if (!raised.shape().isEmpty()) add(Payload.utf8(raised.shape().text()));
            }
        }
        flush();
        value = hash.digest();
    }

    private static String text(Members members) {
        StringBuilder text = new StringBuilder();
        for (var voters : List.of(members.voters(), members.before())) {
            voters.forEach((r, incarnation) -> text.append(r + " " + incarnation + ";"));
            text.append('|');
        }
        members.learners()
                .forEach(
                        (r, aim) -> {
                            String voter = aim.inPlaceOf().map(ReplicaId::name).orElse("");
                            text.append(r).append(' ').append(aim.votes());
                            text.append(' ').append(voter).append(';');
                        });
        return text.toString();
    }

    /** Each part is prefixed with its length, so that no two decisions have the same bytes. */
    private void add(Content.Decided decided) {
        addByte(decided.session().isPresent() ? 1 : 0);
        if (decided.session().isPresent()) add(decided.session().get());
        addByte(decided.refusal().isPresent() ? 1 : 0);
        add(decided.refusal().map(Payload::utf8).orElse(decided.reply()));
        for (int i = 0; i < decided.events().size(); i++) add(decided.events().get(i));
        if (!decided.effects().isEmpty()) add(Payload.wrap(EffectsCodec.encode(decided.effects())));
        add(decided.metadata(), decided.commandType());
        // Negative, unlike the length of any part.
        if (decided.changeBytes() > 0) addInt(-decided.changeBytes());
        if (!decided.feed().isEmpty()) add(decided.feed());
    }

    private void add(FeedChange change) {
        addLong(change.origin());
        addInt(change.appended().size());
        for (int i = 0; i < change.appended().size(); i++) {
            FeedChange.Append each = change.appended().get(i);
            addInt(each.stream());
            addLong(each.ordinal());
            addLong(each.offset());
            addInt(each.records());
            addInt(each.bytes());
        }
        for (Subscription each : change.subscribed()) {
            add(Payload.utf8(each.consumer() + " " + String.join(" ", each.streams())));
            addByte(each.fromOldest() ? 1 : 0);
            addLong(each.retentionMillis());
        }
        if (change.absent().isPresent()) add(Payload.utf8(String.join(" ", change.absent().get())));
    }

    /** Entries that earlier builds can write must keep their digest. */
    private void add(Metadata metadata, String commandType) {
        if (metadata.isEmpty() && commandType.isEmpty()) return;
        add(Payload.utf8(commandType));
        metadata.pairs().forEach(text -> add(Payload.utf8(text)));
    }

    private void add(Payload part) {
        addInt(part.size());
        addBytes(part);
    }

    private void add(InSession command) {
        add(command.session());
        addLong(command.sequence());
        addLong(command.acknowledgedBelow());
    }

    private void add(EntryId id) {
        addLong(id.epoch().value());
        addLong(id.index().value());
    }

    private void addLong(long number) {
        addInt((int) (number >>> Integer.SIZE));
        addInt((int) number);
    }

    private void addInt(int number) {
        if (size + Integer.BYTES > pending.length) flush();
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            pending[size++] = (byte) (number >>> shift);
        }
    }

    private void addByte(int number) {
        if (size == pending.length) flush();
        pending[size++] = (byte) number;
    }

    private void addBytes(Payload bytes) {
        if (size + bytes.size() > pending.length) {
            flush();
            hash.update(bytes.buffer());
        } else {
            bytes.copyTo(pending, size);
            size += bytes.size();
        }
    }

    private void flush() {
        hash.update(pending, 0, size);
        size = 0;
    }

    private static byte kind(Content content) {
        if (content instanceof Content.NoOp) return 0;
        if (content instanceof Content.Command c) return (byte) (c.session().isPresent() ? 4 : 1);
        if (content instanceof Content.OpenSession) return 5;
        if (content instanceof Content.CloseSession) return 6;
        if (content instanceof Content.Readmitted) return 2;
        if (content instanceof Content.SnapshotMarker) return 3;
        if (content instanceof Content.MembersChanged) return 7;
        if (content instanceof Content.Decided c) return (byte) (c.effects().isEmpty() ? 8 : 10);
        if (content instanceof Content.VersionRaised) return 9;
        if (content instanceof Content.ClockStep) return 11;
        throw new AssertionError("no kind of " + content);
    }

    /** {@link Digest#NONE} before the first entry. */
    Digest digest() {
        return Digest.of(value);
    }
}
