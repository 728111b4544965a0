package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;
import static io.ringfence.persistence.internal.codec.ValueCodec.voter;
import static io.ringfence.persistence.internal.codec.ValueCodec.voters;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Members.Aim;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.ReplicaId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes a group's members. They raise a record's {@link FormatVersion} to 2. */
public final class MembersCodec {
    private MembersCodec() {}

    public static byte[] encode(Members members) {
        return record(members).toByteArray();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
    public static Members decode(byte[] bytes) {
        try {
            return members(true, Proto.Members.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("invalid members: " + e.getMessage(), e);
        }
    }

    static Proto.Members record(Members members) {
        Proto.Members.Builder record = Proto.Members.newBuilder();
        members.voters().forEach((replica, as) -> record.addVoters(voter(replica, as)));
        members.before().forEach((replica, as) -> record.addBefore(voter(replica, as)));
        members.learners().forEach((replica, aim) -> record.addLearners(learner(replica, aim)));
        return record.build();
    }

    private static Proto.Members.Learner learner(ReplicaId replica, Aim aim) {
        Proto.Members.Learner.Builder record =
                Proto.Members.Learner.newBuilder().setReplica(replica.name()).setVotes(aim.votes());
        aim.inPlaceOf().ifPresent(voter -> record.setInPlaceOf(voter.name()));
        return record.build();
    }

    static Members members(boolean present, Proto.Members p) {
        require(present, "members");
        SortedMap<ReplicaId, Aim> learners = new TreeMap<>();
        for (Proto.Members.Learner each : p.getLearnersList()) {
            Optional<ReplicaId> inPlaceOf =
                    each.hasInPlaceOf()
                            ? Optional.of(ReplicaId.of(each.getInPlaceOf()))
                            : Optional.empty();
            learners.put(
                    replica(each.hasReplica(), each.getReplica(), "learner"),
                    new Aim(each.getVotes(), inPlaceOf));
        }
        return new Members(voters(p.getVotersList()), voters(p.getBeforeList()), learners);
    }

    static Proto.NamedMembers record(NamedMembers named) {
        return Proto.NamedMembers.newBuilder()
                .setMembers(record(named.members()))
                .setAt(proto(named.at()))
                .build();
    }

    static NamedMembers named(Proto.NamedMembers p) {
        return new NamedMembers(
                members(p.hasMembers(), p.getMembers()),
                entryId(p.hasAt(), p.getAt(), "members' entry"));
    }
}
