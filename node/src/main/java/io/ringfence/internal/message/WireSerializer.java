package io.ringfence.internal.message;

import static java.util.Map.entry;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.api.internal.wire.Manifests;
import io.ringfence.api.internal.wire.OutcomeFormat;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.api.internal.wire.RefText;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.message.LeaderMessage.Answered;
import io.ringfence.internal.proto.WireProto;
import io.ringfence.persistence.CorruptRecord;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.persistence.codec.FormatVersion;
import io.ringfence.persistence.codec.MessageCodec;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.effects.Metadata;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import io.ringfence.protocol.message.SnapshotChunkMessage;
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
                    entry(LeaderMessage.Acknowledge.class, "W1:Acknowledge"),
                    entry(LeaderMessage.Activate.class, "W1:Activate"),
                    entry(LeaderMessage.Batch.class, "W1:Bundle"),
                    entry(LeaderMessage.ChangeMembers.class, "W1:ChangeMembers"),
                    entry(LeaderMessage.Confirm.class, "W1:Confirm"),
                    entry(LeaderMessage.OpenSession.class, "W1:OpenSession"),
                    entry(LeaderMessage.TakeSnapshot.class, "W1:Mark"),
                    entry(LeaderMessage.NothingFollows.class, "W1:NothingFollows"),
                    entry(LeaderMessage.Promote.class, "W1:Promote"),
                    entry(LeaderMessage.Query.class, "W1:Query"),
                    entry(LeaderMessage.StepDown.class, "W1:StepDown"),
                    entry(LeaderMessage.Submit.class, "W1:Submit"),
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
        boolean inSession = message instanceof LeaderMessage.Submit m && m.session().isPresent();
        if (inSession) return IN_SESSION;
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
        if (message instanceof LeaderMessage.Submit m) {
            return m.session().map(session -> record(m, session)).orElseGet(() -> record(m));
        }
        if (message instanceof LeaderMessage.ChangeMembers m) {
            return request(m.id(), m.change(), m.replyTo()).toByteArray();
        }
        if (message instanceof LeaderMessage.Acknowledge m) {
            return request(m.id(), m.request(), m.replyTo()).toByteArray();
        }
        if (message instanceof LeaderMessage.OpenSession m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.TakeSnapshot m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.Activate m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.Promote m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.StepDown m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.Confirm m) return order(m.id(), m.replyTo());
        if (message instanceof LeaderMessage.Query m) {
            WireProto.Request request = request(m.id(), m.query(), m.replyTo());
            boolean plain = !m.byLease() && !m.closes();
            return plain
                    ? request.toByteArray()
                    : request.toBuilder()
                            .setByLease(m.byLease())
                            .setCloses(m.closes())
                            .build()
                            .toByteArray();
        }
        if (message instanceof LeaderMessage.Batch m) {
            return RequestBatches.encode(m.requests(), m.acceptsBatchedResponses(), this);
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
            return WireValues.record(m.status()).toByteArray();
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
            case "W1:Submit" -> submit(WireProto.Request.parseFrom(bytes));
            case IN_SESSION -> submit(WireProto.SessionRequest.parseFrom(bytes));
            case "W1:ChangeMembers" -> changeMembers(WireProto.Request.parseFrom(bytes));
            case "W1:Acknowledge" -> acknowledge(WireProto.Request.parseFrom(bytes));
            case "W1:OpenSession" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.OpenSession::new);
            case "W1:Mark" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.TakeSnapshot::new);
            case "W1:Activate" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.Activate::new);
            case "W1:Promote" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.Promote::new);
            case "W1:StepDown" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.StepDown::new);
            case "W1:Confirm" ->
                    order(WireProto.Order.parseFrom(bytes), LeaderMessage.Confirm::new);
            case "W1:Query" -> query(WireProto.Request.parseFrom(bytes));
            case "W1:Bundle" ->
                    RequestBatches.decode(
                            bytes, this, LeaderMessage.class, LeaderMessage.Batch::new);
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
            case "W1:Reported" ->
                    new StatusMessage.Reported(
                            WireValues.status(WireProto.Reported.parseFrom(bytes)));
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

    private WireProto.Request request(long id, Payload payload, ActorRef<RouterMessage> replyTo) {
        return WireProto.Request.newBuilder()
                .setId(id)
                .setPayload(ProtoValues.bytes(payload))
                .setReplyTo(refs.text(replyTo))
                .build();
    }

    private LeaderMessage.Submit submit(WireProto.Request r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasReplyTo());
        return new LeaderMessage.Submit(
                r.getId(),
                ProtoValues.payload(r.getPayload()),
                Optional.empty(),
                refs.ref(r.getReplyTo()),
                Metadata.ofPairs(r.getMetadataList()));
    }

    private LeaderMessage.ChangeMembers changeMembers(WireProto.Request r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasReplyTo());
        Payload change = ProtoValues.payload(r.getPayload());
        // Rejected here, because an undecodable request would crash the leader.
        if (change.size() > 0) MembersFormat.change(r.getId(), change);
        return new LeaderMessage.ChangeMembers(r.getId(), change, refs.ref(r.getReplyTo()));
    }

    private LeaderMessage.Acknowledge acknowledge(WireProto.Request r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasReplyTo());
        Payload request = ProtoValues.payload(r.getPayload());
        // Rejected here, because an undecodable request would crash the leader.
        EffectsCodec.acknowledge(r.getId(), request);
        return new LeaderMessage.Acknowledge(r.getId(), request, refs.ref(r.getReplyTo()));
    }

    private byte[] record(LeaderMessage.Submit m) {
        WireProto.Request plain = request(m.id(), m.command(), m.replyTo());
        if (m.metadata().isEmpty()) return plain.toByteArray();
        return plain.toBuilder().addAllMetadata(m.metadata().pairs()).build().toByteArray();
    }

    private byte[] record(LeaderMessage.Submit m, InSession session) {
        return WireProto.SessionRequest.newBuilder()
                .setId(m.id())
                .setPayload(ProtoValues.bytes(m.command()))
                .setSession(SessionFormat.encode(session))
                .addAllMetadata(m.metadata().pairs())
                .setReplyTo(refs.text(m.replyTo()))
                .build()
                .toByteArray();
    }

    private LeaderMessage.Submit submit(WireProto.SessionRequest r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasSession() && r.hasReplyTo());
        return new LeaderMessage.Submit(
                r.getId(),
                ProtoValues.payload(r.getPayload()),
                Optional.of(SessionFormat.inSession(r.getSession())),
                refs.ref(r.getReplyTo()),
                Metadata.ofPairs(r.getMetadataList()));
    }

    private byte[] order(long id, ActorRef<RouterMessage> replyTo) {
        return WireProto.Order.newBuilder()
                .setId(id)
                .setReplyTo(refs.text(replyTo))
                .build()
                .toByteArray();
    }

    private <T> T order(WireProto.Order r, BiFunction<Long, ActorRef<RouterMessage>, T> kind) {
        ProtoValues.present(r.hasId() && r.hasReplyTo());
        return kind.apply(r.getId(), refs.ref(r.getReplyTo()));
    }

    private LeaderMessage.Query query(WireProto.Request r) {
        ProtoValues.present(r.hasId() && r.hasPayload() && r.hasReplyTo());
        return new LeaderMessage.Query(
                r.getId(),
                ProtoValues.payload(r.getPayload()),
                r.getByLease(),
                r.getCloses(),
                refs.ref(r.getReplyTo()));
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
                .setTakesBundles(m.acceptsBatches())
                .setBundlesInOrder(m.acceptsBatches())
                .setLastCall(m.draining())
                .setChangesMembers(m.supportsMemberChanges())
                .setActivates(m.supportsActivation())
                .build();
    }

    private RouterMessage.ServingChanged servingChanged(WireProto.ServingChanged r) {
        ProtoValues.present(r.hasEpoch() && r.hasServing() && r.hasLeader());
        return new RouterMessage.ServingChanged(
                Term.of(r.getEpoch()),
                WatchFormat.state(r.getServing()),
                refs.ref(r.getLeader()),
                r.getTakesBundles() && r.getBundlesInOrder(),
                r.getLastCall(),
                r.getChangesMembers(),
                r.getActivates());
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
