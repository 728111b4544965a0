package io.ringfence.internal.replica.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.AddressFromURIString;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRefResolver;
import akka.cluster.UniqueAddress;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Failover;
import io.ringfence.HeapStatus;
import io.ringfence.ProcessStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.internal.proto.WireProto;
import io.ringfence.internal.replica.core.Messages;
import io.ringfence.internal.replica.core.ReplicaFixture;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.Standing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages between nodes survive a round trip, and invalid ones are rejected. */
class WireSerializerTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create("test", ConfigFactory.load(ConfigFactory.empty()));
    private static final SerializerWithStringManifest SERIALIZER =
            (SerializerWithStringManifest)
                    SerializationExtension.get(KIT.system())
                            .serializerByIdentity()
                            .apply(WireSerializer.IDENTIFIER);

    private static final InSession SESSION = new InSession(EntryId.of(3, 4), 12, 9);
    private static final Payload X = Payload.utf8("x");
    private static final Metadata METADATA = Metadata.of(Map.of("k", "v"));

    private final TestProbe<LeaderMessage> leader = KIT.createTestProbe();
    private final TestProbe<RouterMessage> router = KIT.createTestProbe();
    private final TestProbe<LeaderManagerMessage.Transferred> successor = KIT.createTestProbe();
    private final TestProbe<StatusMessage.Reported> reader = KIT.createTestProbe();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private LeaderMessage.Request request(Operation operation) {
        return new LeaderMessage.Request(7, router.getRef(), operation);
    }

    private static List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.Command(X));
        operations.add(new Operation.Command(X, Optional.of(SESSION), METADATA));
        operations.add(new Operation.Query(X, Consistency.LINEARIZABLE));
        operations.add(new Operation.Query(X, Consistency.LEASE));
        operations.add(new Operation.Confirm());
        operations.add(new Operation.OpenSession());
        operations.add(new Operation.CloseSession(SESSION.session()));
        Acknowledgement what = new Acknowledgement("out", new EventId(EntryId.of(3, 9), 1));
        operations.add(new Operation.Acknowledge(EffectsCodec.encode(what, Optional.of(X))));
        operations.add(new Operation.Mark());
        operations.add(new Operation.Mark(Index.of(7)));
        operations.add(new Operation.Promote());
        operations.add(new Operation.StepDown());
        operations.add(new Operation.Activate());
        operations.add(new Operation.MarkKind(KindMarks.Change.parse("FLOOR cart 2")));
        operations.add(new Operation.Members());
        for (MemberChange change : changes()) {
            Payload encoded = MembersFormat.encode(change, Optional.of(EntryId.of(3, 4)));
            assertThat(MembersFormat.change(9, encoded).change()).isEqualTo(change);
            operations.add(new Operation.ChangeMembers(encoded));
        }
        return operations;
    }

    private List<Wire> samples() {
        List<Wire> samples = new ArrayList<>();
        samples.add(new ReplicaMessage.Deliver(leader.getRef(), Messages.probe()));
        samples.add(new ReplicaMessage.DeliverChunk(Messages.piece()));
        samples.add(new LeaderMessage.Answered(answer()));
        for (int format = Feature.OLDEST_FORMAT; format <= Feature.HIGHEST_FORMAT; format++) {
            samples.add(new LeaderMessage.Answered(answerAfterClockStep(format)));
        }
        List<LeaderMessage.Request> requests = operations().stream().map(this::request).toList();
        samples.addAll(requests);
        samples.add(new LeaderMessage.Batch(requests));
        samples.add(new LeaderMessage.NothingFollows(ReplicaId.of("r2")));
        List<RouterMessage.Settled> settled = new ArrayList<>();
        for (Outcome<Payload> outcome : outcomes()) {
            settled.add(new RouterMessage.Settled(-1, outcome));
        }
        samples.addAll(settled);
        samples.add(new RouterMessage.SettledAll(settled));
        for (ServingState state : states()) {
            samples.add(
                    new RouterMessage.ServingChanged(Term.of(3), state, leader.getRef(), false));
            samples.add(new RouterMessage.ServingChanged(Term.of(3), state, leader.getRef(), true));
            samples.add(new StatusMessage.Reported(status(state), Optional.empty()));
        }
        SnapshotId snapshot = new SnapshotId(EntryId.of(3, 40), Digest.of(new byte[] {1, 2}));
        samples.add(
                new StatusMessage.Reported(
                        status(states().get(0)),
                        Optional.of(new StatusMessage.Newest(snapshot, ReplicaId.of("r2")))));
        samples.add(new StatusMessage.Report(reader.getRef()));
        samples.add(
                new LeaderManagerMessage.Transfer(ReplicaId.of("r2"), 60_000, successor.getRef()));
        for (Outcome<Payload> outcome : outcomes()) {
            samples.add(new LeaderManagerMessage.Transferred(outcome));
        }
        samples.add(new LeaderManagerMessage.YieldLeadership(unreached().at(), ReplicaId.of("r3")));
        samples.add(new LeaderManagerMessage.TakeOver(ReplicaFixture.L1));
        samples.add(unreached());
        samples.add(new UnreachableReport(unreached().at(), List.of()));
        return samples;
    }

    private static List<MemberChange> changes() {
        return List.of(
                MemberChange.add("r4", "r5"),
                MemberChange.promote("r4"),
                MemberChange.remove("r1"),
                new MemberChange.Demote(ReplicaId.of("r1")),
                MemberChange.replace("r1", "r4"));
    }

    /** It would crash the leader, and fail all its pending requests. */
    @Test
    void anUndecodableMembershipChangeIsRejected() {
        Wire unreadable = request(new Operation.ChangeMembers(X));
        byte[] bytes = SERIALIZER.toBinary(unreadable);
        assertThatThrownBy(() -> SERIALIZER.fromBinary(bytes, SERIALIZER.manifest(unreadable)))
                .isInstanceOf(CorruptRecord.class);
    }

    @Test
    void aRequestToCloseAnUndecodableSessionIsRejected() throws IOException {
        byte[] query = SERIALIZER.toBinary(request(new Operation.Query(X, Consistency.LEASE)));
        byte[] close =
                WireProto.Request.parseFrom(query).toBuilder()
                        .setCloses(true)
                        .build()
                        .toByteArray();

        assertThatThrownBy(() -> SERIALIZER.fromBinary(close, "W1:Query"))
                .isInstanceOf(CorruptRecord.class);
    }

    private static Response answer() {
        Standing from =
                new Standing(ReplicaId.of("r1"), Incarnation.first("i"), Standing.Kind.VOTER);
        return new Response.VoteTaken(from, Term.of(2), ReplicaFixture.L1, ReplicaFixture.L2);
    }

    private static Response answerAfterClockStep(int format) {
        EntryId at = EntryId.of(2, 7);
        LogPosition base =
                new LogPosition(
                        at, 9_000, 0, List.of(), Optional.empty(), 1, List.of(), format, 800);
        return new Response.FetchMismatch(
                answer().from(), Term.of(2), ReplicaFixture.L1, at, at.index(), base);
    }

    private static List<Outcome<Payload>> outcomes() {
        List<Outcome<Payload>> outcomes = new ArrayList<>();
        outcomes.add(new Outcome.Done<>(Payload.EMPTY, EntryId.of(2, 7)));
        outcomes.add(new Outcome.Unknown<>("why"));
        outcomes.add(new Outcome.Rejected<>(new Rejection.NotServing("")));
        outcomes.add(new Outcome.Rejected<>(new Rejection.Overloaded(20)));
        outcomes.add(new Outcome.Rejected<>(new Rejection.TooLarge(2, 1)));
        outcomes.add(new Outcome.Rejected<>(new Rejection.Failed("it threw")));
        outcomes.add(new Outcome.Rejected<>(new Rejection.BadRequest("no command")));
        outcomes.add(new Outcome.Rejected<>(new Rejection.SessionExpired(EntryId.of(3, 4))));
        outcomes.add(new Outcome.Rejected<>(new Rejection.SessionsFull("full", 1_000)));
        outcomes.add(new Outcome.Rejected<>(new Rejection.ChangesGone(Index.of(7))));
        return outcomes;
    }

    private static List<ServingState> states() {
        return List.of(
                new ServingState.NotServing("starting"),
                new ServingState.Serving(Term.of(4)),
                new ServingState.Poisoned("broken"));
    }

    private static Failover failover() {
        return new Failover(
                "r3", 4, Map.of(Failover.Phase.DETECTED, 0L, Failover.Phase.SERVING, 250L), 99);
    }

    private static UnreachableReport unreached() {
        UniqueAddress one =
                UniqueAddress.apply(AddressFromURIString.parse("akka://a@h:1"), Long.MIN_VALUE);
        UniqueAddress other = UniqueAddress.apply(AddressFromURIString.parse("akka://a@h:2"), 2L);
        return new UnreachableReport(one, List.of(other));
    }

    private static ReplicaStatus status(ServingState serving) {
        boolean serves = serving instanceof ServingState.Serving;
        Resync resync = new Resync(EntryId.of(3, 8), ReplicaId.of("r2"), 5, 10);
        Optional<String> some = serves ? Optional.of("some") : Optional.empty();
        return new ReplicaStatus(
                "akka://a@h:1",
                "g",
                some,
                "r1",
                "leader",
                4,
                some,
                EntryId.of(4, 9),
                8,
                7,
                EntryId.ZERO,
                3,
                "0123456789ab",
                serves ? Optional.of(resync) : Optional.empty(),
                some,
                serving,
                some,
                some,
                6,
                5,
                serves ? Optional.of(failover()) : Optional.empty(),
                serves,
                serves ? 0 : -1,
                serves
                        ? Optional.of(new NamedMembers(members(), EntryId.of(3, 2)))
                        : Optional.empty(),
                serves ? Optional.of(process()) : Optional.empty(),
                some.map(
                        shape ->
                                new io.ringfence.VersionStatus(
                                        1,
                                        1,
                                        1,
                                        some,
                                        5,
                                        5,
                                        shape,
                                        "later",
                                        true,
                                        true,
                                        List.of("a name"),
                                        List.of("card/a"))),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static Members members() {
        SortedMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        voters.put(ReplicaId.of("r1"), Incarnation.first("i"));
        SortedMap<ReplicaId, Members.Aim> learners = new TreeMap<>();
        learners.put(ReplicaId.of("r4"), Members.Aim.toReplace(ReplicaId.of("r1")));
        return new Members(voters, new TreeMap<>(), learners);
    }

    private static ProcessStatus process() {
        return new ProcessStatus(
                "0.1.0",
                1,
                2,
                3,
                4,
                5,
                Optional.of("http://h:8081/"),
                Optional.of(new HeapStatus(3, 6, 7, 8)),
                0);
    }

    @Test
    void everyWireMessageHasASample() {
        assertThat(samples())
                .extracting(Object::getClass)
                .contains(Wire.class.getPermittedSubclasses());
    }

    /** A node serves a watch itself. */
    @Test
    void everyOperationOfALeaderHasASample() {
        List<Class<?>> missing = new ArrayList<>(List.of(Operation.class.getDeclaredClasses()));
        missing.removeIf(Class::isInterface);
        missing.removeAll(operations().stream().map(Object::getClass).toList());
        assertThat(missing).containsExactly(Operation.Watch.class);
    }

    @Test
    void requestsAreSentAsTheMessagesThatEarlierBuildsRead() throws IOException {
        String replyTo = ActorRefResolver.get(KIT.system()).toSerializationFormat(router.getRef());
        WireProto.Request x =
                WireProto.Request.newBuilder()
                        .setId(7)
                        .setPayload(ByteString.copyFromUtf8("x"))
                        .setReplyTo(replyTo)
                        .build();
        assertSentAs(
                new Operation.Command(X, Optional.empty(), METADATA),
                "W1:Submit",
                x.toBuilder().addMetadata("k").addMetadata("v"));
        assertSentAs(new Operation.Query(X, Consistency.LINEARIZABLE), "W1:Query", x.toBuilder());
        assertSentAs(
                new Operation.Query(X, Consistency.LEASE),
                "W1:Query",
                x.toBuilder().setByLease(true));
        assertSentAs(
                new Operation.CloseSession(SESSION.session()),
                "W1:Query",
                x.toBuilder()
                        .setPayload(ProtoValues.record(SESSION.session()).toByteString())
                        .setByLease(false)
                        .setCloses(true));
        assertSentAs(
                new Operation.Members(),
                "W1:ChangeMembers",
                x.toBuilder().setPayload(ByteString.EMPTY));
        WireProto.Order.Builder order = WireProto.Order.newBuilder().setId(7).setReplyTo(replyTo);
        assertSentAs(new Operation.Mark(), "W1:Mark", order);
    }

    private void assertSentAs(Operation operation, String manifest, MessageLite.Builder record)
            throws IOException {
        byte[] bytes = record.build().toByteArray();
        assertThat(SERIALIZER.manifest(request(operation))).isEqualTo(manifest);
        assertThat(SERIALIZER.toBinary(request(operation))).isEqualTo(bytes);
        assertThat(SERIALIZER.fromBinary(bytes, manifest)).isEqualTo(request(operation));
    }

    @Test
    void everyMessageSurvivesARoundTrip() {
        for (Wire message : samples()) {
            KIT.serializationTestKit().verifySerialization(message, true);
        }
    }

    @Test
    void theFlagsThatTheLastReleaseReadsAreSet() throws IOException {
        Wire told =
                new RouterMessage.ServingChanged(
                        Term.of(3), states().get(1), leader.getRef(), false);
        var sent = WireProto.ServingChanged.parseFrom(SERIALIZER.toBinary(told));
        assertThat(
                        List.of(
                                sent.getTakesBundles(),
                                sent.getBundlesInOrder(),
                                sent.getChangesMembers(),
                                sent.getActivates()))
                .containsOnly(true);
    }

    @Test
    @DisplayName("F9 a truncated message, or one without a numeric field, is rejected")
    void anIncompleteMessageIsRejected() {
        for (Wire message : samples()) {
            String manifest = SERIALIZER.manifest(message);
            if (message instanceof StatusMessage.Reported) continue;
            assertThatThrownBy(() -> SERIALIZER.fromBinary(new byte[0], manifest))
                    .as(manifest)
                    .isInstanceOf(CorruptRecord.class);
            byte[] bytes = SERIALIZER.toBinary(message);
            byte[] cut = Arrays.copyOf(bytes, bytes.length - 1);
            assertThatThrownBy(() -> SERIALIZER.fromBinary(cut, manifest))
                    .as(manifest)
                    .isInstanceOf(CorruptRecord.class);
        }
    }

    @Test
    void anUnknownManifestIsRejected() {
        assertThatThrownBy(() -> SERIALIZER.fromBinary(new byte[0], "W2:Submit"))
                .isInstanceOf(CorruptRecord.class)
                .hasMessageContaining("W2:Submit");
    }

    @Test
    void aMessageInTheWrongDirectionIsRejected() {
        byte[] question =
                io.ringfence.persistence.internal.codec.MessageCodec.encode(Messages.probe());
        assertThatThrownBy(() -> SERIALIZER.fromBinary(question, "W1:Answered"))
                .isInstanceOf(CorruptRecord.class);
    }
}
