package io.ringfence.internal.replica.core;

import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Short factories for the messages of leaders. */
public final class Messages {
    private Messages() {}

    public static Message.Probe probe() {
        return new Message.Probe(new Nonce(1), ReplicaFixture.L1, ReplicaFixture.ROSTER);
    }

    static Message.RequestVote vote(long term, LeaderId leader, Roster roster) {
        return new Message.RequestVote(Term.of(term), leader, roster);
    }

    public static Message.OpenStream open(long term, LeaderId leader, Founding founding) {
        return new Message.OpenStream(
                Term.of(term),
                leader,
                new StreamId(1),
                founding,
                Optional.empty(),
                Optional.empty());
    }

    static Message.Append append(
            long term, LeaderId leader, EntryId previous, long commit, Entry... entries) {
        return new Message.Append(
                Term.of(term),
                leader,
                new StreamId(1),
                previous,
                List.of(entries),
                Index.of(commit),
                Round.ZERO,
                false,
                0);
    }

    public static SnapshotChunkMessage piece() {
        SnapshotId snapshot = new SnapshotId(EntryId.of(1, 3), new Digest("0badcafe"));
        return new SnapshotChunkMessage.FetchChunk(
                ReplicaId.of("r2"), Term.of(1), ReplicaFixture.L1, snapshot, 0);
    }

    static Entry entry(long epoch, long index, String command) {
        Content content = new Content.Command(Payload.utf8(command));
        return Entry.of(EntryId.of(epoch, index), 1, content);
    }

    /** An event as {@link io.ringfence.Disk#overwrite} takes it. */
    static String row(Event event) {
        RingfenceSerializer serializer = new RingfenceSerializer();
        byte[] bytes = serializer.toBinary(event);
        return serializer.manifest(event) + " " + HexFormat.of().formatHex(bytes);
    }

    /** The same group, bootstrapped with another incarnation of r1. */
    static Founding before(Founding founding) {
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>(founding.voters());
        voters.put(ReplicaId.of("r1"), Incarnation.first("before-the-wipe"));
        return new Founding(founding.group(), founding.term(), voters);
    }
}
