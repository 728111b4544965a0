package io.ringfence.api.internal.client;

import static java.util.Map.entry;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.ringfence.api.Consistency;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Manifests;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.OutcomeFormat;
import io.ringfence.api.internal.wire.PlainBatches;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.api.internal.wire.RefText;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serializes the messages between services and nodes. A manifest consists of the version and the
 * kind, such as {@code C1:Asked}.
 */
public final class ClientSerializer extends SerializerWithStringManifest {
    /** "RF_" and 3. */
    static final int IDENTIFIER = 0x52465F03;

    /** Nodes of other versions know these names, so they stay when a type is renamed. */
    private static final Map<Class<? extends ClientWire>, String> MANIFESTS =
            Map.ofEntries(
                    entry(ClientWire.Connect.class, "C1:Knock"),
                    entry(ClientWire.Connected.class, "C1:Opened"),
                    entry(ClientWire.ProcessEnded.class, "C1:ProcessEnded"),
                    entry(ClientWire.Batch.class, "C1:Bundle"),
                    entry(ClientWire.Response.class, "C1:Answered"),
                    entry(ClientWire.ResponseBatch.class, "C1:AnsweredAll"));

    /** The operations that a service can request. Several share a message, which has a flag. */
    private static final Map<Class<? extends Operation>, String> OPERATIONS =
            Map.ofEntries(
                    entry(Operation.Command.class, "C1:Asked"),
                    entry(Operation.Query.class, "C1:Asked"),
                    entry(Operation.CloseSession.class, "C1:Asked"),
                    entry(Operation.OpenSession.class, "C1:AskedForSession"),
                    entry(Operation.Watch.class, "C1:AskedToWatch"),
                    entry(Operation.Mark.class, "C1:AskedOfPartition"),
                    entry(Operation.Members.class, "C1:AskedOfPartition"));

    private final RefText refs;

    /** Called by Akka. */
    public ClientSerializer(ExtendedActorSystem system) {
        this.refs = new RefText(ActorRefResolver.get(Adapter.toTyped(system)));
    }

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object message) {
        if (!(message instanceof ClientWire.Request m)) return Manifests.of(MANIFESTS, message);
        if (m.operation().session().isPresent()) return "C1:AskedInSession";
        if (!m.operation().consistency().equals(Consistency.LINEARIZABLE)) return "C1:AskedToRead";
        return Manifests.of(OPERATIONS, m.operation());
    }

    @Override
    public byte[] toBinary(Object message) {
        if (message instanceof ClientWire.Batch m) {
            return PlainBatches.encode(m, refs)
                    .orElseGet(() -> RequestBatches.encode(m.requests(), this));
        }
        if (message instanceof ClientWire.ResponseBatch m) {
            return PlainBatches.encode(m).orElseGet(() -> record(m).toByteArray());
        }
        if (message instanceof ClientWire.Response m) return record(m).toByteArray();
        return builder(message).build().toByteArray();
    }

    static ClientProto.AnsweredAll record(ClientWire.ResponseBatch m) {
        ClientProto.AnsweredAll.Builder all = ClientProto.AnsweredAll.newBuilder();
        m.responses().forEach(one -> all.addAnswers(record(one)));
        return all.build();
    }

    private static ClientProto.Answered record(ClientWire.Response m) {
        return ClientProto.Answered.newBuilder()
                .setId(m.id())
                .setOutcome(OutcomeFormat.record(m.outcome()))
                .build();
    }

    private static ClientProto.Opened.Claim record(ClientWire.Claim claim) {
        return ClientProto.Opened.Claim.newBuilder()
                .setGroup(claim.group())
                .setIdentity(claim.identity().toString())
                .build();
    }

    private MessageLite.Builder builder(Object message) {
        if (message instanceof ClientWire.Connect m) {
            return ClientProto.Knock.newBuilder()
                    .setReplyTo(refs.text(m.replyTo()))
                    .setTakesNews(m.acceptsNotifications());
        }
        if (message instanceof ClientWire.Connected m) {
            return ClientProto.Opened.newBuilder()
                    .setDoor(refs.text(m.gateway()))
                    .setTakesBundles(true)
                    .setLeads(m.leads())
                    .addAllClaims(m.claims().stream().map(ClientSerializer::record).toList());
        }
        if (message instanceof ClientWire.ProcessEnded m) {
            return ClientProto.ProcessEnded.newBuilder().setAddress(m.address());
        }
        if (message instanceof ClientWire.Request m) return builder(m, m.operation());
        throw new IllegalArgumentException("no bytes for a " + message.getClass().getName());
    }

    private MessageLite.Builder builder(ClientWire.Request m, Operation operation) {
        ByteString payload = ProtoValues.bytes(operation.payload());
        List<String> metadata =
                operation instanceof Operation.Command c ? c.metadata().pairs() : List.of();
        String replyTo = refs.text(m.replyTo());
        return switch (manifest(m)) {
            case "C1:Asked" ->
                    ClientProto.Asked.newBuilder()
                            .setId(m.id())
                            .setChanges(operation instanceof Operation.Command)
                            .setCloses(operation instanceof Operation.CloseSession)
                            .setKeyed(operation.keyed())
                            .setPayload(payload)
                            .addAllMetadata(metadata)
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            case "C1:AskedToRead" ->
                    ClientProto.AskedToRead.newBuilder()
                            .setId(m.id())
                            .setConsistency(operation.consistency().kind().name())
                            .setEpoch(operation.consistency().epoch().value())
                            .setIndex(operation.consistency().index().value())
                            .setQuery(payload)
                            .setKeyed(operation.keyed())
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            case "C1:AskedInSession" ->
                    ClientProto.AskedInSession.newBuilder()
                            .setId(m.id())
                            .setSession(SessionFormat.record(operation.session().orElseThrow()))
                            .setPayload(payload)
                            .addAllMetadata(metadata)
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            case "C1:AskedForSession" ->
                    ClientProto.AskedForSession.newBuilder()
                            .setId(m.id())
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            case "C1:AskedToWatch" ->
                    ClientProto.AskedToWatch.newBuilder()
                            .setId(m.id())
                            .setWatch(payload)
                            .setKeyed(operation.keyed())
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            case "C1:AskedOfPartition" ->
                    ClientProto.AskedOfPartition.newBuilder()
                            .setId(m.id())
                            .setTakesSnapshot(operation instanceof Operation.Mark)
                            .setPurgesUpTo(
                                    operation instanceof Operation.Mark mark
                                            ? mark.purgesUpTo().value()
                                            : 0)
                            .setWithinMillis(m.withinMillis())
                            .setReplyTo(replyTo);
            default -> throw new AssertionError("no bytes for " + operation);
        };
    }

    /** Throws {@link IllegalArgumentException} if malformed; Akka logs and drops the message. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        try {
            Optional<ClientWire> plain = plain(bytes, manifest);
            return plain.isPresent() ? plain.get() : message(bytes, manifest);
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            throw new IllegalArgumentException(manifest + " refused: " + e.getMessage(), e);
        }
    }

    private Optional<ClientWire> plain(byte[] bytes, String manifest) {
        if (manifest.equals("C1:Bundle")) return PlainBatches.decodeBatch(bytes, refs);
        return manifest.equals("C1:AnsweredAll")
                ? PlainBatches.decodeResponses(bytes)
                : Optional.empty();
    }

    private Object message(byte[] bytes, String manifest) throws InvalidProtocolBufferException {
        return switch (manifest) {
            case "C1:Knock" -> connect(ClientProto.Knock.parseFrom(bytes));
            case "C1:Opened" -> connected(ClientProto.Opened.parseFrom(bytes));
            case "C1:ProcessEnded" -> ended(ClientProto.ProcessEnded.parseFrom(bytes));
            case "C1:Asked" -> request(ClientProto.Asked.parseFrom(bytes));
            case "C1:AskedToRead" -> request(ClientProto.AskedToRead.parseFrom(bytes));
            case "C1:AskedInSession" -> request(ClientProto.AskedInSession.parseFrom(bytes));
            case "C1:AskedForSession" -> request(ClientProto.AskedForSession.parseFrom(bytes));
            case "C1:AskedToWatch" -> request(ClientProto.AskedToWatch.parseFrom(bytes));
            case "C1:AskedOfPartition" -> request(ClientProto.AskedOfPartition.parseFrom(bytes));
            case "C1:Bundle" ->
                    new ClientWire.Batch(
                            RequestBatches.decode(bytes, this, ClientWire.Request.class));
            case "C1:Answered" -> response(ClientProto.Answered.parseFrom(bytes));
            case "C1:AnsweredAll" -> response(ClientProto.AnsweredAll.parseFrom(bytes));
            default -> throw new IllegalArgumentException("this version reads C1 only");
        };
    }

    private ClientWire.Connect connect(ClientProto.Knock r) {
        ProtoValues.present(r.hasReplyTo());
        return new ClientWire.Connect(refs.ref(r.getReplyTo()), r.getTakesNews());
    }

    private ClientWire.Connected connected(ClientProto.Opened r) {
        ProtoValues.present(r.hasDoor());
        return new ClientWire.Connected(
                refs.ref(r.getDoor()),
                r.getLeads(),
                r.getClaimsList().stream().map(ClientSerializer::claim).toList());
    }

    private static ClientWire.Claim claim(ClientProto.Opened.Claim r) {
        return new ClientWire.Claim(r.getGroup(), GroupIdentity.parse(r.getIdentity()));
    }

    private static ClientWire.ProcessEnded ended(ClientProto.ProcessEnded r) {
        ProtoValues.present(r.hasAddress());
        return new ClientWire.ProcessEnded(r.getAddress());
    }

    private ClientWire.Request request(ClientProto.Asked r) {
        ProtoValues.present(r.hasId() && r.hasChanges() && r.hasPayload());
        ProtoValues.present(r.hasWithinMillis() && r.hasReplyTo());
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), operation(r));
    }

    private static Operation operation(ClientProto.Asked r) {
        Payload payload = ProtoValues.payload(r.getPayload());
        if (r.getCloses()) return new Operation.CloseSession(SessionFormat.toClose(payload));
        if (!r.getChanges()) {
            return new Operation.Query(payload, Consistency.LINEARIZABLE, r.getKeyed());
        }
        return new Operation.Command(
                payload, Optional.empty(), Metadata.ofPairs(r.getMetadataList()));
    }

    private ClientWire.Request request(ClientProto.AskedToRead r) {
        ProtoValues.present(r.hasId() && r.hasConsistency() && r.hasEpoch() && r.hasIndex());
        ProtoValues.present(r.hasQuery() && r.hasWithinMillis() && r.hasReplyTo());
        Consistency consistency =
                new Consistency(
                        Consistency.Kind.valueOf(r.getConsistency()),
                        Term.of(r.getEpoch()),
                        Index.of(r.getIndex()));
        Operation query =
                new Operation.Query(ProtoValues.payload(r.getQuery()), consistency, r.getKeyed());
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), query);
    }

    private ClientWire.Request request(ClientProto.AskedInSession r) {
        ProtoValues.present(r.hasId() && r.hasSession() && r.hasPayload());
        ProtoValues.present(r.hasWithinMillis() && r.hasReplyTo());
        Operation command =
                new Operation.Command(
                        ProtoValues.payload(r.getPayload()),
                        Optional.of(SessionFormat.inSession(r.getSession())),
                        Metadata.ofPairs(r.getMetadataList()));
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), command);
    }

    private ClientWire.Request request(ClientProto.AskedForSession r) {
        ProtoValues.present(r.hasId() && r.hasWithinMillis() && r.hasReplyTo());
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), new Operation.OpenSession());
    }

    private ClientWire.Request request(ClientProto.AskedOfPartition r) {
        ProtoValues.present(r.hasId() && r.hasWithinMillis() && r.hasReplyTo());
        Operation operation =
                r.getTakesSnapshot()
                        ? new Operation.Mark(Index.of(r.getPurgesUpTo()))
                        : new Operation.Members();
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), operation);
    }

    private ClientWire.Request request(ClientProto.AskedToWatch r) {
        ProtoValues.present(r.hasId() && r.hasWatch() && r.hasWithinMillis() && r.hasReplyTo());
        Operation watch = new Operation.Watch(ProtoValues.payload(r.getWatch()), r.getKeyed());
        return request(r.getId(), r.getWithinMillis(), r.getReplyTo(), watch);
    }

    private ClientWire.Request request(long id, long millis, String replyTo, Operation operation) {
        return new ClientWire.Request(id, millis, refs.ref(replyTo), operation);
    }

    private static ClientWire.Response response(ClientProto.Answered r) {
        ProtoValues.present(r.hasId() && r.hasOutcome());
        return new ClientWire.Response(r.getId(), OutcomeFormat.outcome(r.getOutcome()));
    }

    private static ClientWire.ResponseBatch response(ClientProto.AnsweredAll r) {
        ProtoValues.present(r.getAnswersCount() > 0);
        return new ClientWire.ResponseBatch(
                r.getAnswersList().stream().map(ClientSerializer::response).toList());
    }
}
