package io.ringfence.persistence.internal.codec;

import io.ringfence.api.internal.proto.CommonProto;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Encodes the protocol's values as parts of a record. If a field is missing or invalid, its decoder
 * throws an {@link IllegalArgumentException} that names it, which {@link RecordDecoder} converts to
 * a {@link CorruptRecord}.
 */
public final class ValueCodec {
    private ValueCodec() {}

    public static CommonProto.EntryId proto(EntryId id) {
        return ProtoValues.record(id);
    }

    public static EntryId entryId(boolean present, CommonProto.EntryId id, String field) {
        require(present, field);
        return new EntryId(
                term(id.hasEpoch(), id.getEpoch(), field + "'s epoch"),
                index(id.hasIndex(), id.getIndex(), field + "'s index"));
    }

    public static Proto.LeaderId proto(LeaderId id) {
        return Proto.LeaderId.newBuilder().setHome(id.replica().name()).setName(id.name()).build();
    }

    public static LeaderId leader(boolean present, Proto.LeaderId id, String field) {
        require(present, field);
        return new LeaderId(
                replica(id.hasHome(), id.getHome(), field + "'s home"),
                text(id.hasName(), id.getName(), field + "'s name"));
    }

    public static Proto.Incarnation proto(Incarnation incarnation) {
        return Proto.Incarnation.newBuilder()
                .setNonce(incarnation.nonce())
                .setGeneration(incarnation.generation())
                .build();
    }

    public static Incarnation incarnation(boolean present, Proto.Incarnation i, String field) {
        require(present, field);
        return new Incarnation(
                text(i.hasNonce(), i.getNonce(), field + "'s nonce"),
                number(i.hasGeneration(), i.getGeneration(), field + "'s generation"));
    }

    public static Proto.GroupId proto(GroupId id) {
        return Proto.GroupId.newBuilder().setName(id.name()).setNonce(id.nonce()).build();
    }

    public static GroupId group(boolean present, Proto.GroupId id) {
        require(present, "group");
        return new GroupId(
                text(id.hasName(), id.getName(), "group's name"),
                text(id.hasNonce(), id.getNonce(), "group's nonce"));
    }

    public static Proto.Founding proto(Founding founding) {
        Proto.Founding.Builder record =
                Proto.Founding.newBuilder()
                        .setGroup(proto(founding.group()))
                        .setTerm(founding.term().value());
        founding.voters().forEach((replica, as) -> record.addVoters(voter(replica, as)));
        if (founding.isAnew()) record.setOrigin(proto(founding.origin()));
        return record.build();
    }

    static Proto.Founding.Voter voter(ReplicaId replica, Incarnation incarnation) {
        return Proto.Founding.Voter.newBuilder()
                .setReplica(replica.name())
                .setIncarnation(proto(incarnation))
                .build();
    }

    static SortedMap<ReplicaId, Incarnation> voters(List<Proto.Founding.Voter> all) {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (Proto.Founding.Voter each : all) {
            ReplicaId replica = replica(each.hasReplica(), each.getReplica(), "voter");
            Incarnation as =
                    incarnation(
                            each.hasIncarnation(), each.getIncarnation(), "voter's incarnation");
            if (voters.put(replica, as) != null) {
                throw new IllegalArgumentException(replica + " is named twice");
            }
        }
        return voters;
    }

    public static Founding founding(boolean present, Proto.Founding founding) {
        require(present, "founding");
        SortedMap<ReplicaId, Incarnation> voters = voters(founding.getVotersList());
        return new Founding(
                group(founding.hasGroup(), founding.getGroup()),
                term(founding.hasTerm(), founding.getTerm(), "founding's term"),
                voters,
                founding.hasOrigin()
                        ? entryId(true, founding.getOrigin(), "founding's origin")
                        : EntryId.ZERO);
    }

    public static Proto.Roster proto(Roster roster) {
        Proto.Roster.Builder record = Proto.Roster.newBuilder().setGroup(roster.group());
        for (ReplicaId voter : roster.voters()) record.addVoters(voter.name());
        return record.build();
    }

    public static Roster roster(boolean present, Proto.Roster roster) {
        require(present, "roster");
        return new Roster(
                text(roster.hasGroup(), roster.getGroup(), "roster's group"),
                roster.getVotersList().stream().map(ReplicaId::of).toList());
    }

    public static Proto.Standing proto(Standing standing) {
        return Proto.Standing.newBuilder()
                .setReplica(standing.replica().name())
                .setIncarnation(proto(standing.incarnation()))
                .setKind(Proto.Standing.Kind.valueOf(standing.kind().name()))
                .setChanges(true)
                .build();
    }

    public static Standing standing(boolean present, Proto.Standing s) {
        require(present, "standing");
        require(s.hasKind(), "standing's kind");
        return new Standing(
                replica(s.hasReplica(), s.getReplica(), "standing's replica"),
                incarnation(s.hasIncarnation(), s.getIncarnation(), "standing's incarnation"),
                named(Standing.Kind.class, s.getKind()));
    }

    /** A state machine version, at least 1. */
    static Proto.MachineVersion machineVersion(int version) {
        return Proto.MachineVersion.newBuilder().setVersion(version).build();
    }

    /** Returns 0 if the field is absent. */
    static int machineVersion(boolean present, Proto.MachineVersion record) {
        if (!present) return 0;
        int version = number(record.hasVersion(), record.getVersion(), "state machine version");
        if (version > 0) return version;
        throw new IllegalArgumentException("the state machine version is out of range: " + version);
    }

    /** A data format, at least 1. */
    static Proto.DataFormat dataFormat(int format) {
        return Proto.DataFormat.newBuilder().setFormat(format).build();
    }

    /** Returns 0 if the field is absent. */
    static int dataFormat(boolean present, Proto.DataFormat record) {
        if (!present) return 0;
        int format = number(record.hasFormat(), record.getFormat(), "data format");
        if (format > 0) return format;
        throw new IllegalArgumentException("the data format is out of range: " + format);
    }

    public static Proto.Boundary proto(Boundary boundary) {
        return Proto.Boundary.valueOf(boundary.name());
    }

    public static Boundary boundary(boolean present, Proto.Boundary boundary) {
        require(present, "boundary");
        return named(Boundary.class, boundary);
    }

    /** Rejects a missing term instead of defaulting to 0, and a term that has no successor. */
    public static Term term(boolean present, long value, String field) {
        return ordinal(present, value, field, Term::new);
    }

    public static Index index(boolean present, long value, String field) {
        return ordinal(present, value, field, Index::new);
    }

    public static StreamId stream(boolean present, long value) {
        return ordinal(present, value, "stream", StreamId::new);
    }

    public static Round round(boolean present, long value) {
        return ordinal(present, value, "round", Round::new);
    }

    public static ReplicaId replica(boolean present, String name, String field) {
        return new ReplicaId(text(present, name, field));
    }

    public static String text(boolean present, String value, String field) {
        require(present, field);
        return value;
    }

    public static long number(boolean present, long value, String field) {
        require(present, field);
        return value;
    }

    public static int number(boolean present, int value, String field) {
        require(present, field);
        return value;
    }

    public static <P, T> Optional<T> optional(boolean present, P part, Function<P, T> decode) {
        return present ? Optional.of(decode.apply(part)) : Optional.empty();
    }

    static void require(boolean present, String field) {
        if (!present) throw new IllegalArgumentException("the " + field + " is missing");
    }

    private static <T> T ordinal(boolean present, long value, String field, LongFunction<T> make) {
        require(present, field);
        if (value < 0 || value == Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the " + field + " is out of range: " + Long.toUnsignedString(value));
        }
        return make.apply(value);
    }

    private static <E extends Enum<E>> E named(Class<E> type, Enum<?> record) {
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equals(record.name())) return constant;
        }
        throw new IllegalArgumentException("no " + type.getSimpleName() + " is known as " + record);
    }
}
