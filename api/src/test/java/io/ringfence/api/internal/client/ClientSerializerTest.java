package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRefResolver;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.OutcomeFormat;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.identity.GroupIdentity;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The messages between services and nodes survive a round trip. */
class ClientSerializerTest {
    private static final ActorTestKit KIT = ActorTestKit.create("test");
    private static final SerializerWithStringManifest SERIALIZER =
            (SerializerWithStringManifest)
                    SerializationExtension.get(KIT.system())
                            .serializerByIdentity()
                            .apply(ClientSerializer.IDENTIFIER);

    private static final Payload X = Payload.utf8("x");
    private static final InSession SESSION = new InSession(EntryId.of(3, 4), 12, 9);
    private static final Metadata METADATA = Metadata.of(Map.of("k", "v"));

    private final TestProbe<ClientWire.ToNode> gateway = KIT.createTestProbe();
    private final TestProbe<ClientWire.ToService> service = KIT.createTestProbe();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static List<Outcome<Payload>> outcomes() {
        List<Outcome<Payload>> outcomes = new ArrayList<>();
        outcomes.add(new Outcome.Done<>(Payload.utf8("x"), EntryId.of(3, 4)));
        outcomes.add(new Outcome.Unknown<>("why"));
        Stream.of(
                        new Rejection.NotServing("why"),
                        new Rejection.Overloaded(7),
                        new Rejection.TooLarge(9, 8),
                        new Rejection.Failed("boom"),
                        new Rejection.BadRequest("what"),
                        new Rejection.SessionExpired(EntryId.of(3, 4)),
                        new Rejection.SessionsFull("full", 1_000),
                        new Rejection.ChangesGone(Index.of(7)))
                .forEach(rejection -> outcomes.add(new Outcome.Rejected<>(rejection)));
        return outcomes;
    }

    private ClientWire.Request request(Operation operation) {
        return new ClientWire.Request(-1, 9, service.getRef(), operation);
    }

    private List<ClientWire> samples() {
        List<ClientWire> samples = new ArrayList<>();
        samples.add(new ClientWire.Connect(service.getRef(), true));
        samples.add(new ClientWire.ProcessEnded("akka://test@127.0.0.1:25520"));
        samples.add(new ClientWire.Connected(gateway.getRef(), true, List.of()));
        List<ClientWire.Claim> claims =
                List.of(
                        new ClientWire.Claim("g", new GroupIdentity(7, "r1-a+b")),
                        new ClientWire.Claim("g-0", GroupIdentity.NONE));
        samples.add(new ClientWire.Connected(gateway.getRef(), false, claims));
        List<ClientWire.Request> requests =
                Stream.of(
                                new Operation.Command(X),
                                new Operation.Command(X, Optional.of(SESSION), METADATA),
                                new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE),
                                new Operation.Query(X, Consistency.LEASE),
                                new Operation.Query(X, Consistency.LOCAL),
                                new Operation.Query(X, Consistency.atLeast(7)),
                                new Operation.Query(X, Consistency.atLeast(EntryId.of(3, 7))),
                                new Operation.OpenSession(),
                                new Operation.CloseSession(SESSION.session()),
                                new Operation.Watch(X),
                                new Operation.Mark(),
                                new Operation.Mark(Index.of(7)),
                                new Operation.Members())
                        .map(this::request)
                        .toList();
        samples.addAll(requests);
        samples.add(new ClientWire.Batch(requests));
        samples.add(new ClientWire.Response(5, new Outcome.Done<>(X, EntryId.of(3, 4), 1_500)));
        List<ClientWire.Response> all = new ArrayList<>();
        for (Outcome<Payload> outcome : outcomes()) {
            all.add(new ClientWire.Response(Long.MIN_VALUE, outcome));
        }
        samples.addAll(all);
        samples.add(new ClientWire.ResponseBatch(all));
        return samples;
    }

    @Test
    void everyMessageTypeHasASample() {
        assertThat(samples())
                .extracting(Object::getClass)
                .contains(ClientWire.ToNode.class.getPermittedSubclasses())
                .contains(ClientWire.ToService.class.getPermittedSubclasses());
        List<Class<?>> rejections = new ArrayList<>();
        for (Outcome<Payload> outcome : outcomes()) {
            if (outcome instanceof Outcome.Rejected<Payload> rejected) {
                rejections.add(rejected.rejection().getClass());
            }
        }
        assertThat(rejections).containsExactlyInAnyOrder(Rejection.class.getPermittedSubclasses());
    }

    @Test
    void everyMessageRoundTrips() {
        for (ClientWire message : samples()) {
            KIT.serializationTestKit().verifySerialization(message, true);
        }
    }

    @Test
    @DisplayName("F9 a truncated message, or one with a missing field, is rejected")
    void anIncompleteMessageIsRejected() {
        for (ClientWire message : samples()) {
            String manifest = SERIALIZER.manifest(message);
            assertThatThrownBy(() -> SERIALIZER.fromBinary(new byte[0], manifest))
                    .as(manifest)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(manifest);
            byte[] bytes = SERIALIZER.toBinary(message);
            byte[] cut = Arrays.copyOf(bytes, bytes.length - 1);
            assertThatThrownBy(() -> SERIALIZER.fromBinary(cut, manifest))
                    .as(manifest)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aRequestToCloseAnUndecodableSessionIsRejected() throws IOException {
        Operation read = new Operation.Query(X, Consistency.LINEARIZABLE);
        byte[] query = SERIALIZER.toBinary(new ClientWire.Request(1, 9, service.getRef(), read));
        byte[] close =
                ClientProto.Asked.parseFrom(query).toBuilder()
                        .setCloses(true)
                        .build()
                        .toByteArray();

        assertThatThrownBy(() -> SERIALIZER.fromBinary(close, "C1:Asked"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void operationsThatShareAMessageDifferInTheFlagsThatEarlierBuildsRead()
            throws NotSerializableException {
        String replyTo = ActorRefResolver.get(KIT.system()).toSerializationFormat(service.getRef());
        ClientProto.Asked query =
                ClientProto.Asked.newBuilder()
                        .setId(-1)
                        .setChanges(false)
                        .setPayload(ByteString.copyFromUtf8("x"))
                        .setWithinMillis(9)
                        .setReplyTo(replyTo)
                        .build();
        assertSentAs(
                new Operation.Query(X, Consistency.LINEARIZABLE), "C1:Asked", query.toBuilder());
        assertSentAs(
                new Operation.CloseSession(SESSION.session()),
                "C1:Asked",
                query.toBuilder()
                        .setPayload(ProtoValues.record(SESSION.session()).toByteString())
                        .setCloses(true));
        assertSentAs(
                new Operation.Command(X, Optional.empty(), METADATA),
                "C1:Asked",
                query.toBuilder().setChanges(true).addMetadata("k").addMetadata("v"));
        ClientProto.AskedOfPartition.Builder members =
                ClientProto.AskedOfPartition.newBuilder()
                        .setId(-1)
                        .setWithinMillis(9)
                        .setReplyTo(replyTo);
        assertSentAs(new Operation.Members(), "C1:AskedOfPartition", members);
        assertSentAs(new Operation.Mark(), "C1:AskedOfPartition", members.setTakesSnapshot(true));
    }

    private void assertSentAs(Operation operation, String manifest, MessageLite.Builder record)
            throws NotSerializableException {
        assertThat(SERIALIZER.manifest(request(operation))).isEqualTo(manifest);
        assertBytes(request(operation), record.build().toByteArray());
    }

    @Test
    void aManifestOfAnotherVersionIsRejected() {
        assertThatThrownBy(() -> SERIALIZER.fromBinary(new byte[0], "C2:Asked"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("C2:Asked");
    }

    @Test
    void aFullGroupIsOverloadedWithFieldsThatEarlierReleasesSkip() {
        Outcome<Payload> full = new Outcome.Rejected<>(Rejection.Overloaded.ofFull("r1 is full"));
        assertThat(OutcomeFormat.decode(OutcomeFormat.encode(full))).isEqualTo(full);
        ClientProto.Outcome.Builder older = OutcomeFormat.record(full).toBuilder();
        older.getRejectedBuilder().clearOverloadedReason().clearOverloadedFull();
        assertThat(OutcomeFormat.outcome(older.build()))
                .isEqualTo(new Outcome.Rejected<>(new Rejection.Overloaded(1_000)));
    }

    @Test
    void theEncodingOfAnOutcomeIsStable() {
        List<String> golden =
                outcomes().stream()
                        .map(outcome -> OutcomeFormat.encode(outcome).toByteArray())
                        .map(HexFormat.of()::formatHex)
                        .toList();
        assertThat(golden)
                .containsExactly(
                        "0a170a01781212090300000000000000110400000000000000",
                        "1a03776879",
                        "12050a03776879",
                        "1209110700000000000000",
                        "120c1a0a0d090000001508000000",
                        "12062204626f6f6d",
                        "12062a0477686174",
                        "12143212090300000000000000110400000000000000",
                        "12113a0f0a0466756c6c11e803000000000000",
                        "120a81010700000000000000");
    }

    @Test
    void plainBatchesHaveTheBytesOfTheGeneratedClasses() throws NotSerializableException {
        SplittableRandom chance = new SplittableRandom(1);
        for (int round = 0; round < 200; round++) {
            List<ClientWire.Request> requests = new ArrayList<>();
            List<ClientWire.Response> answers = new ArrayList<>();
            for (int i = chance.nextInt(20); i >= 0; i--) {
                byte[] bytes = new byte[chance.nextInt(1 << chance.nextInt(16))];
                chance.nextBytes(bytes);
                Payload payload = Payload.wrap(bytes);
                boolean rare = chance.nextInt(50) == 0;
                InSession session =
                        new InSession(
                                EntryId.of(3, 1 + chance.nextLong(1L << 60)),
                                9 + round,
                                1 + chance.nextInt(9));
                List<Operation> plain =
                        List.of(
                                new Operation.Command(payload),
                                new Operation.Command(payload, Optional.of(session), Metadata.NONE),
                                new Operation.Query(payload, Consistency.LINEARIZABLE));
                List<Operation> others =
                        List.of(
                                new Operation.CloseSession(session.session()),
                                new Operation.Command(payload, Optional.of(session), METADATA),
                                new Operation.Query(payload, Consistency.LEASE));
                Operation operation = (rare ? others : plain).get(chance.nextInt(3));
                requests.add(
                        new ClientWire.Request(
                                chance.nextLong(),
                                chance.nextInt(9_000),
                                service.getRef(),
                                operation));
                EntryId at = EntryId.of(1 + chance.nextInt(300), 1 + chance.nextLong(1L << 60));
                answers.add(
                        new ClientWire.Response(
                                chance.nextLong(), new Outcome.Done<>(payload, at, rare ? 5 : 0)));
            }
            assertBytes(
                    new ClientWire.Batch(requests), RequestBatches.encode(requests, SERIALIZER));
            ClientWire.ResponseBatch all = new ClientWire.ResponseBatch(answers);
            assertBytes(all, ClientSerializer.record(all).toByteArray());
        }
    }

    private static void assertBytes(ClientWire message, byte[] generated)
            throws NotSerializableException {
        assertThat(SERIALIZER.toBinary(message)).isEqualTo(generated);
        assertThat(SERIALIZER.fromBinary(generated, SERIALIZER.manifest(message)))
                .isEqualTo(message);
    }
}
