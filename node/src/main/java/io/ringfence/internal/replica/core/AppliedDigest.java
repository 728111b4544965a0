package io.ringfence.internal.replica.core;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.nio.ByteBuffer;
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

    /** Reused for the head of each entry, and for small payloads. */
    private final ByteBuffer scratch = ByteBuffer.allocate(512);

    /** Hashes the later entries with that hash, or else with checksums. */
    void use(Optional<MessageDigest> other) {
        hash = other.orElse(checksums);
    }

    void resumeFrom(Digest digest) {
        value = digest.toByteArray();
    }

    void add(Entry entry) {
        hash.update(value);
        scratch.clear().putLong(entry.epoch().value()).putLong(entry.index().value());
        scratch.putLong(entry.stampMillis()).put(kind(entry.content()));
        addScratch();
        if (entry.content() instanceof Content.Command command) {
            command.session().ifPresent(this::add);
            addBytes(command.payload());
            add(command.metadata(), "");
        } else if (entry.content() instanceof Content.OpenSession opening) {
            SessionLimits limits = opening.limits();
            ByteBuffer terms = ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES);
            terms.putLong(limits.ttlMillis()).putInt(limits.sessionsMax());
            hash.update(terms.putInt(limits.repliesMax()).putLong(limits.replyBytesMax()).flip());
            // Entries that earlier builds can write must keep their digest.
            if (opening.evictsIdle()) hash.update((byte) 1);
        } else if (entry.content() instanceof Content.CloseSession closing) {
            ByteBuffer session = ByteBuffer.allocate(2 * Long.BYTES);
            session.putLong(closing.session().epoch().value());
            hash.update(session.putLong(closing.session().index().value()).flip());
        } else if (entry.content() instanceof Content.Readmitted readmitted) {
            String who = readmitted.replica() + " " + readmitted.incarnation();
            hash.update(Payload.utf8(who).buffer());
        } else if (entry.content() instanceof Content.MembersChanged changed) {
            hash.update(Payload.utf8(text(changed.members())).buffer());
        } else if (entry.content() instanceof Content.Decided decided) {
            add(decided);
        } else if (entry.content() instanceof Content.SnapshotMarker marker && marker.purges()) {
            hash.update(
                    ByteBuffer.allocate(Long.BYTES).putLong(marker.purgesUpTo().value()).flip());
        } else if (entry.content() instanceof Content.ClockStep step) {
            hash.update(ByteBuffer.allocate(Long.BYTES).putLong(step.millis()).flip());
        } else if (entry.content() instanceof Content.VersionRaised raised) {
            hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(raised.version()).flip());
            // Entries that earlier builds can write must keep their digest.
            if (raised.format() > 0) {
                hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(raised.format()).flip());
                hash.update((byte) (raised.reorders() ? 1 : 0));
                if (!raised.shape().isEmpty()) add(Payload.utf8(raised.shape().text()));
            }
        }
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
        hash.update((byte) (decided.session().isPresent() ? 1 : 0));
        decided.session().ifPresent(this::add);
        hash.update((byte) (decided.refusal().isPresent() ? 1 : 0));
        add(decided.refusal().map(Payload::utf8).orElse(decided.reply()));
        decided.events().forEach(this::add);
        if (!decided.effects().isEmpty()) add(Payload.wrap(EffectsCodec.encode(decided.effects())));
        add(decided.metadata(), decided.commandType());
        if (decided.changeBytes() > 0) {
            // Negative, unlike the length of any part.
            scratch.clear().putInt(-decided.changeBytes());
            addScratch();
        }
    }

    /** Entries that earlier builds can write must keep their digest. */
    private void add(Metadata metadata, String commandType) {
        if (metadata.isEmpty() && commandType.isEmpty()) return;
        add(Payload.utf8(commandType));
        metadata.pairs().forEach(text -> add(Payload.utf8(text)));
    }

    private void add(Payload part) {
        scratch.clear().putInt(part.size());
        addScratch();
        addBytes(part);
    }

    private void addBytes(Payload bytes) {
        if (bytes.size() > scratch.capacity()) {
            hash.update(bytes.buffer());
            return;
        }
        bytes.copyTo(scratch.array(), 0);
        hash.update(scratch.array(), 0, bytes.size());
    }

    private void addScratch() {
        hash.update(scratch.array(), 0, scratch.position());
    }

    private void add(InSession command) {
        EntryId session = command.session();
        scratch.clear().putLong(session.epoch().value()).putLong(session.index().value());
        scratch.putLong(command.sequence()).putLong(command.acknowledgedBelow());
        addScratch();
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
