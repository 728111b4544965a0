package io.ringfence.internal.replica.message;

import static java.util.Map.entry;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.Consistency;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.api.internal.wire.Manifests;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.OutcomeFormat;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.api.internal.wire.RefText;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.proto.WireProto;
import io.ringfence.internal.replica.message.LeaderMessage.Answered;
import io.ringfence.internal.replica.message.LeaderMessage.Request;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.FormatVersion;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.types.KindMarks;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Serializes the messages between a group's actors on different nodes. A manifest is the version
 * and the kind, such as {@code W1:Submit}.
 */
public final class WireSerializer extends SerializerWithStringManifest {
    /** "RF_" and 2. */
    static final int IDENTIFIER = 0x52465F02;

    /** Other releases know these manifests, so they must not change when a type is renamed. */
    private static final Map<Class<? extends Wire>, String> MANIFESTS =
            Map.ofEntries(
                    entry(Answered.class, "W1:Answered"),
                    entry(LeaderMessage.Batch.class, "W1:Bundle"),
                    entry(LeaderMessage.NothingFollows.class, "W1:NothingFollows"),
                    entry(ReplicaMessage.Deliver.class, "W1:Deliver"),
                    entry(ReplicaMessage.DeliverChunk.class, "W1:Hand"),
                    entry(RouterMessage.ServingChanged.class, "W1:ServingChanged"),
                    entry(RouterMessage.Settled.class, "W1:Settled"),
                    entry(RouterMessage.SettledAll.class, "W1:SettledAll"),
                    entry(UnreachableReport.class, "W1:Unreached"),
                    entry(StatusMessage.Report.class, "W1:Report"),
                    entry(StatusMessage.Reported.class, "W1:Reported"),
                    entry(LeaderManagerMessage.YieldLeadership.class, "W1:MakeRoom"),
                    entry(LeaderManagerMessage.TakeOver.class, "W1:TakeOver"),
                    entry(LeaderManagerMessage.Transfer.class, "W1:Transfer"),
                    entry(LeaderManagerMessage.Transferred.class, "W1:Transferred"));

    /** The operations that a leader serves. Two pairs share a manifest. */
    private static final Map<Class<? extends Operation>, String> OPERATIONS =
            Map.ofEntries(
                    entry(Operation.Acknowledge.class, "W1:Acknowledge"),
                    entry(Operation.Activate.class, "W1:Activate"),
                    entry(Operation.ChangeMembers.class, "W1:ChangeMembers"),
                    entry(Operation.CloseSession.class, "W1:Query"),
                    entry(Operation.Command.class, "W1:Submit"),
                    entry(Operation.Confirm.class, "W1:Confirm"),
                    entry(Operation.Mark.class, "W1:Mark"),
                    entry(Operation.MarkKind.class, "W1:MarkKind"),
                    entry(Operation.Members.class, "W1:ChangeMembers"),
                    entry(Operation.OpenSession.class, "W1:OpenSession"),
                    entry(Operation.Promote.class, "W1:Promote"),
                    entry(Operation.Query.class, "W1:Query"),
                    entry(Operation.StepDown.class, "W1:StepDown"));

    /** A separate manifest, because a release without sessions would apply every retry. */
    private static final String IN_SESSION = "W1:SubmitInSession";

    private final RefText refs;

    /** Called by Akka. */
    public WireSerializer(ExtendedActorSystem system) {
        this.refs = new RefText(ActorRefResolver.get(Adapter.toTyped(system)));
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        if (message instanceof Request m) {
            boolean inSession = m.operation().session().isPresent();
            return inSession ? IN_SESSION : Manifests.of(OPERATIONS, m.operation());
        }
        return FormatVersion.manifest(Manifests.of(MANIFESTS, message), version(message));
    }

    /** The format version of the enclosed protocol message. */
    private static int version(Object message) {
        if (message instanceof Answered m) return FormatVersion.of(m.answer());
        return message instanceof ReplicaMessage.Deliver m ? FormatVersion.of(m.message()) : 1;
    }

    @Override
    public byte[] toBinary(Object message) {
        if (message instanceof Answered m) return MessageCodec.encode(m.answer());
        if (message instanceof ReplicaMessage.Deliver m) return record(m).toByteArray();
        if (message instanceof ReplicaMessage.DeliverChunk m) {
            return MessageCodec.encode(m.snapshotChunkMessage());
        }
        if (message instanceof Request m) return builder(m).build().toByteArray();
        if (message instanceof LeaderMessage.Batch m) {
            return RequestBatches.encode(m.requests(), this);
        }
        if (message instanceof LeaderMessage.NothingFollows m) {
            return WireProto.NothingFollows.newBuilder()
                    .setReplica(m.replica().name())
                    .build()
                    .toByteArray();
        }
        if (message instanceof RouterMessage.Settled m) return record(m).toByteArray();
        if (message instanceof RouterMessage.SettledAll m) {
            WireProto.SettledAll.Builder record = WireProto.SettledAll.newBuilder();
            m.all().forEach(one -> record.addAll(record(one)));
            return record.build().toByteArray();
        }
        if (message instanceof RouterMessage.ServingChanged m) return record(m).toByteArray();
        if (message instanceof UnreachableReport m) return WireValues.record(m).toByteArray();
        if (message instanceof LeaderManagerMessage.Transfer m) return record(m).toByteArray();
        if (message instanceof LeaderManagerMessage.Transferred m) {
            return WireProto.Transferred.newBuilder()
                    .setOutcome(OutcomeFormat.encode(m.outcome()))
                    .build()
                    .toByteArray();
        }
        if (message instanceof LeaderManagerMessage.YieldLeadership m) {
            return WireValues.record(m).toByteArray();
        }
        if (message instanceof LeaderManagerMessage.TakeOver m) {
            return WireValues.record(m).toByteArray();
        }
        if (message instanceof StatusMessage.Report m) {
            return WireProto.Report.newBuilder()
                    .setReplyTo(refs.text(m.replyTo()))
                    .build()
                    .toByteArray();
        }
        if (message instanceof StatusMessage.Reported m) {
            return WireValues.record(m).toByteArray();
        }
        throw new IllegalArgumentException("no bytes for a " + message.getClass().getName());
    }

    /** Throws {@link CorruptRecord} for an invalid message, which Akka logs and drops. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        try {
            return message(bytes, manifest);
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new CorruptRecord(manifest, e.getMessage(), e);
        }
    }

    private Object message(byte[] bytes, String manifest) throws InvalidProtocolBufferException {
        return switch (manifest) {
            case "W1:Answered",
                    "W2:Answered",
                    "W3:Answered",
                    "W4:Answered",
                    "W6:Answered",
                    "W7:Answered" ->
                    answered(MessageCodec.decode(bytes));
            case "W1:Deliver",
                    "W2:Deliver",
                    "W3:Deliver",
                    "W4:Deliver",
                    "W6:Deliver",
                    "W7:Deliver" ->
                    deliver(WireProto.Deliver.parseFrom(bytes));
            case "W1:Hand" -> deliverChunk(MessageCodec.decode(bytes));
            case "W1:Submit" -> request(bytes, WireSerializer::command);
            case IN_SESSION -> request(WireProto.SessionRequest.parseFrom(bytes));
            case "W1:Query" -> request(bytes, WireSerializer::queryOrClose);
            case "W1:ChangeMembers" -> request(bytes, WireSerializer::readOrChangeMembers);
            case "W1:Acknowledge" -> request(bytes, WireSerializer::acknowledge);
            case "W1:OpenSession" -> order(bytes, new Operation.OpenSession());
            case "W1:Mark" -> mark(bytes);
            case "W1:MarkKind" -> request(bytes, WireSerializer::markKind);
            case "W1:Activate" -> order(bytes, new Operation.Activate());
            case "W1:Promote" -> order(bytes, new Operation.Promote());
            case "W1:StepDown" -> order(bytes, new Operation.StepDown());
            case "W1:Confirm" -> order(bytes, new Operation.Confirm());
            case "W1:Bundle" ->
                    new LeaderMessage.Batch(RequestBatches.decode(bytes, this, Request.class));
            case "W1:NothingFollows" -> nothingFollows(WireProto.NothingFollows.parseFrom(bytes));
            case "W1:Settled" -> settled(WireProto.Settled.parseFrom(bytes));
            case "W1:SettledAll" -> settled(WireProto.SettledAll.parseFrom(bytes));
            case "W1:ServingChanged" -> servingChanged(WireProto.ServingChanged.parseFrom(bytes));
            case "W1:Unreached" -> WireValues.unreached(WireProto.Unreached.parseFrom(bytes));
            case "W1:Transfer" -> transfer(WireProto.Transfer.parseFrom(bytes));
            case "W1:Transferred" -> transferred(WireProto.Transferred.parseFrom(bytes));
            case "W1:TakeOver" -> WireValues.takeOver(WireProto.TakeOver.parseFrom(bytes));
            case "W1:MakeRoom" -> WireValues.yieldLeadership(WireProto.MakeRoom.parseFrom(bytes));
            case "W1:Report" -> report(WireProto.Report.parseFrom(bytes));
            case "W1:Reported" -> WireValues.reported(WireProto.Reported.parseFrom(bytes));
            default -> throw new IllegalArgumentException("it is of a newer version than this one");
        };
    }

    private static Answered answered(Message message) {
        if (message instanceof Response answer) return new Answered(answer);
        throw new IllegalArgumentException("not a response: " + message.getClass().getSimpleName());
    }

    private static ReplicaMessage.DeliverChunk deliverChunk(Message message) {
        if (message instanceof SnapshotChunkMessage snapshotChunkMessage) {
            return new ReplicaMessage.DeliverChunk(snapshotChunkMessage);
        }
        throw new IllegalArgumentException(
                "not a snapshot chunk message: " + message.getClass().getSimpleName());
    }

    private WireProto.Deliver record(ReplicaMessage.Deliver m) {
        return WireProto.Deliver.newBuilder()
                .setLeader(refs.text(m.leader()))
                .setMessage(UnsafeByteOperations.unsafeWrap(MessageCodec.encode(m.message())))
                .build();
    }

    private ReplicaMessage.Deliver deliver(WireProto.Deliver record) {
        ProtoValues.present(record.hasLeader() && record.hasMessage());
        Message message = MessageCodec.decode(record.getMessage().toByteArray());
        if (message instanceof Response || message instanceof SnapshotChunkMessage) {
            throw new IllegalArgumentException("this is not a message from a leader to a replica");
        }
        return new ReplicaMessage.Deliver(refs.ref(record.getLeader()), message);
    }

    private MessageLite.Builder builder(Request m) {
        Operation operation = m.operation();
        if (operation instanceof Operation.Command command) {
            List<String> metadata = command.metadata().pairs();
            if (command.session().isEmpty()) return withPayload(m).addAllMetadata(metadata);
            return WireProto.SessionRequest.newBuilder()
                    .setId(m.id())
                    .setPayload(ProtoValues.bytes(command.payload()))
                    .setSession(SessionFormat.encode(command.session().get()))
                    .addAllMetadata(metadata)
                    .setReplyTo(refs.text(m.replyTo()));
        }
        if (operation instanceof Operation.Query query) {
            return query.consistency().isByLease()
                    ? withPayload(m).setByLease(true)
                    : withPayload(m);
        }
        if (operation instanceof Operation.CloseSession) {
            return withPayload(m).setByLease(false).setCloses(true);
        }
        if (operation.isAboutMembers()
                || operation instanceof Operation.Acknowledge
                || operation instanceof Operation.MarkKind) {
            return withPayload(m);
        }
        long purged = operation instanceof Operation.Mark mark ? mark.purgesUpTo().value() : 0;
        return WireProto.Order.newBuilder()
                .setId(m.id())
                .setReplyTo(refs.text(m.replyTo()))
                .setPurgesUpTo(purged);
    }

    private WireProto.Request.Builder withPayload(Request m) {
        return WireProto.Request.newBuilder()
                .setId(m.id())
                .setPayload(ProtoValues.bytes(m.operation().payload()))
                .setReplyTo(refs.text(m.replyTo()));
    }

    private Request mark(byte[] bytes) throws InvalidProtocolBufferException {
        Index purged = Index.of(WireProto.Order.parseFrom(bytes).getPurgesUpTo());
        return order(bytes, new Operation.Mark(purged));
    }

    private Request order(byte[] bytes, Operation operation) throws InvalidProtocolBufferException {
        WireProto.Order r = WireProto.Order.parseFrom(bytes);
        ProtoValues.present(r.hasId() && r.hasReplyTo());
        return new Request(r.getId(), refs.ref(r.getReplyTo()), operation);
    }

    private Request request(WireProto.SessionRequest r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasSession() && r.hasReplyTo());
        Operation command =
                new Operation.Command(
                        ProtoValues.payload(r.getPayload()),
                        Optional.of(SessionFormat.inSession(r.getSession())),
                        Metadata.ofPairs(r.getMetadataList()));
        return new Request(r.getId(), refs.ref(r.getReplyTo()), command);
    }

    private Request request(byte[] bytes, BiFunction<WireProto.Request, Payload, Operation> reading)
            throws InvalidProtocolBufferException {
        WireProto.Request r = WireProto.Request.parseFrom(bytes);
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasReplyTo());
        Operation operation = reading.apply(r, ProtoValues.payload(r.getPayload()));
        return new Request(r.getId(), refs.ref(r.getReplyTo()), operation);
    }

    private static Operation command(WireProto.Request r, Payload payload) {
        return new Operation.Command(
                payload, Optional.empty(), Metadata.ofPairs(r.getMetadataList()));
    }

    private static Operation queryOrClose(WireProto.Request r, Payload payload) {
        if (r.getCloses()) return new Operation.CloseSession(SessionFormat.toClose(payload));
        return new Operation.Query(
                payload, r.getByLease() ? Consistency.LEASE : Consistency.LINEARIZABLE);
    }

    private static Operation readOrChangeMembers(WireProto.Request r, Payload payload) {
        if (payload.size() == 0) return new Operation.Members();
        // Rejected here, because an undecodable request would crash the leader.
        MembersFormat.change(r.getId(), payload);
        return new Operation.ChangeMembers(payload);
    }

    private static Operation markKind(WireProto.Request r, Payload payload) {
        String text = new String(payload.toByteArray(), StandardCharsets.UTF_8);
        return new Operation.MarkKind(KindMarks.Change.parse(text));
    }

    private static Operation acknowledge(WireProto.Request r, Payload payload) {
        // Rejected here, because an undecodable request would crash the leader.
        EffectsCodec.acknowledge(r.getId(), payload);
        return new Operation.Acknowledge(payload);
    }

    private static LeaderMessage.NothingFollows nothingFollows(WireProto.NothingFollows r) {
        ProtoValues.present(r.hasReplica());
        return new LeaderMessage.NothingFollows(ReplicaId.of(r.getReplica()));
    }

    private static WireProto.Settled record(RouterMessage.Settled m) {
        return WireProto.Settled.newBuilder()
                .setId(m.id())
                .setOutcome(OutcomeFormat.encode(m.outcome()))
                .build();
    }

    private static RouterMessage.Settled settled(WireProto.Settled r) {
        ProtoValues.present(r.hasId() && r.hasOutcome());
        return new RouterMessage.Settled(r.getId(), OutcomeFormat.decode(r.getOutcome()));
    }

    private static RouterMessage.SettledAll settled(WireProto.SettledAll r) {
        ProtoValues.present(r.getAllCount() > 0);
        return new RouterMessage.SettledAll(
                r.getAllList().stream().map(WireSerializer::settled).toList());
    }

    private WireProto.ServingChanged record(RouterMessage.ServingChanged m) {
        return WireProto.ServingChanged.newBuilder()
                .setEpoch(m.epoch().value())
                .setServing(WatchFormat.record(m.serving()))
                .setLeader(refs.text(m.leader()))
                .setTakesBundles(true)
                .setBundlesInOrder(true)
                .setLastCall(m.draining())
                .setChangesMembers(true)
                .setActivates(true)
                .build();
    }

    private RouterMessage.ServingChanged servingChanged(WireProto.ServingChanged r) {
        ProtoValues.present(r.hasEpoch() && r.hasServing() && r.hasLeader());
        return new RouterMessage.ServingChanged(
                Term.of(r.getEpoch()),
                WatchFormat.state(r.getServing()),
                refs.ref(r.getLeader()),
                r.getLastCall());
    }

    private WireProto.Transfer record(LeaderManagerMessage.Transfer m) {
        return WireProto.Transfer.newBuilder()
                .setTo(m.to().name())
                .setWithinMillis(m.withinMillis())
                .setReplyTo(refs.text(m.replyTo()))
                .build();
    }

    private LeaderManagerMessage.Transfer transfer(WireProto.Transfer r) {
        ProtoValues.present(r.hasTo() && r.hasWithinMillis() && r.hasReplyTo());
        return new LeaderManagerMessage.Transfer(
                ReplicaId.of(r.getTo()), r.getWithinMillis(), refs.ref(r.getReplyTo()));
    }

    private static LeaderManagerMessage.Transferred transferred(WireProto.Transferred r) {
        ProtoValues.present(r.hasOutcome());
        return new LeaderManagerMessage.Transferred(OutcomeFormat.decode(r.getOutcome()));
    }

    private StatusMessage.Report report(WireProto.Report r) {
        ProtoValues.present(r.hasReplyTo());
        return new StatusMessage.Report(refs.ref(r.getReplyTo()));
    }
}
