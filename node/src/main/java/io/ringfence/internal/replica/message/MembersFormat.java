package io.ringfence.internal.replica.message;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.internal.proto.WireProto;
import io.ringfence.persistence.internal.codec.MembersCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.MembershipMessage.ChangeMembers;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Encodes and decodes the members of a group, and membership changes. */
public final class MembersFormat {
    private MembersFormat() {}

    /** The outcome of a membership request; {@code at} is the entry of the last change. */
    public static Outcome<Payload> done(Members members, EntryId at) {
        return new Outcome.Done<>(Payload.wrap(MembersCodec.encode(members)), at);
    }

    public static Members members(Outcome.Done<Payload> done) {
        return MembersCodec.decode(done.result().toByteArray());
    }

    /** If {@code ifAt} is present, the change applies only if that entry was the last change. */
    public static Payload encode(MemberChange change, Optional<EntryId> ifAt) {
        WireProto.MemberChange.Builder record = WireProto.MemberChange.newBuilder();
        ifAt.ifPresent(at -> record.setIfAt(ProtoValues.record(at)));
        if (change instanceof MemberChange.Add c) {
            record.setAdd(record(c.replicas()));
        } else if (change instanceof MemberChange.Promote c) {
            record.setPromote(record(c.replicas()));
        } else if (change instanceof MemberChange.Remove c) {
            record.setRemove(record(c.replicas()));
        } else if (change instanceof MemberChange.Replace c) {
            record.getReplaceBuilder().setVoter(c.voter().name()).setWith(c.with().name());
        } else if (change instanceof MemberChange.Demote c) {
            // A voter takes its own place, as a learner. Earlier releases reject that as invalid.
            record.getReplaceBuilder().setVoter(c.voter().name()).setWith(c.voter().name());
        } else {
            throw new AssertionError("no record for " + change);
        }
        return Payload.wrap(record.build().toByteArray());
    }

    private static WireProto.Replicas record(SortedSet<ReplicaId> replicas) {
        List<String> names = replicas.stream().map(ReplicaId::name).toList();
        return WireProto.Replicas.newBuilder().addAllReplicas(names).build();
    }

    /** Throws {@link IllegalArgumentException} if the payload is not a valid change. */
    public static ChangeMembers change(long request, Payload payload) {
        WireProto.MemberChange record =
                ProtoValues.parse(
                        WireProto.MemberChange.parser(),
                        payload.toByteArray(),
                        "invalid membership change");
        Optional<EntryId> ifAt =
                record.hasIfAt()
                        ? Optional.of(ProtoValues.entryId(record.getIfAt()))
                        : Optional.empty();
        return new ChangeMembers(request, change(record), ifAt);
    }

    private static MemberChange change(WireProto.MemberChange record) {
        return switch (record.getChangeCase()) {
            case ADD -> new MemberChange.Add(replicas(record.getAdd()));
            case PROMOTE -> new MemberChange.Promote(replicas(record.getPromote()));
            case REMOVE -> new MemberChange.Remove(replicas(record.getRemove()));
            case REPLACE -> {
                WireProto.MemberChange.Replace replace = record.getReplace();
                ProtoValues.present(replace.hasVoter() && replace.hasWith());
                yield replace.getVoter().equals(replace.getWith())
                        ? new MemberChange.Demote(ReplicaId.of(replace.getVoter()))
                        : MemberChange.replace(replace.getVoter(), replace.getWith());
            }
            default -> throw new IllegalArgumentException("unknown kind of membership change");
        };
    }

    private static SortedSet<ReplicaId> replicas(WireProto.Replicas record) {
        return new TreeSet<>(record.getReplicasList().stream().map(ReplicaId::of).toList());
    }
}
