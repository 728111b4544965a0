package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Checkpoint;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The serializer as an actor system loads it from this module's reference configuration. */
class SerializerTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());
    private static final Serialization SERIALIZATION = SerializationExtension.get(KIT.system());

    @AfterAll
    static void shutdown() {
        KIT.shutdownTestKit();
    }

    private static List<Object> samples() {
        List<Object> all = new ArrayList<>(Samples.events().values());
        all.addAll(Samples.messages().values());
        all.addAll(Samples.states().values());
        all.addAll(roundTripWithTimes());
        all.addAll(withSegments());
        return all;
    }

    private static List<Object> withSegments() {
        Snapshot segmented =
                DataFormatSamples.SNAPSHOT
                        .withSegments(400_000, 100L << 30)
                        .withFeedBytes(90L << 30);
        Response.SnapshotProgress m =
                (Response.SnapshotProgress) Samples.messages().get("SnapshotProgress");
        return List.of(
                new Event.SnapshotTaken(segmented, EntryId.of(3, 1)),
                new Event.SnapshotInstalled(segmented),
                new Message.InstallSnapshot(
                        m.term(), m.leader(), m.stream(), segmented, m.source(), true),
                new Response.SnapshotProgress(
                        m.from(),
                        m.term(),
                        m.leader(),
                        m.stream(),
                        segmented.id(),
                        m.source(),
                        9,
                        7,
                        m.trouble()));
    }

    /** Earlier builds omit these times, so the samples for missing numbers cannot have them. */
    private static List<Message> roundTripWithTimes() {
        Response.Appended m = (Response.Appended) Samples.messages().get("Appended");
        ClockReading clock = new ClockReading(1_700_000_000_003L, OptionalLong.empty(), 77);
        return List.of(
                new Message.Append(
                        m.term(),
                        m.leader(),
                        m.stream(),
                        EntryId.ZERO,
                        List.of(),
                        Index.ZERO,
                        m.round(),
                        false,
                        55),
                new Response.Appended(
                        m.from(),
                        m.term(),
                        m.leader(),
                        m.stream(),
                        m.match(),
                        m.round(),
                        m.report(),
                        55,
                        Optional.of(clock),
                        m.heap()));
    }

    @Test
    void allEventsStatesAndMessagesAreBoundToTheSerializer() {
        for (Object value : samples()) {
            assertThat(SERIALIZATION.findSerializerFor(value))
                    .isInstanceOf(RingfenceSerializer.class);
        }
    }

    @Test
    void everyValueSurvivesARoundTrip() {
        for (Object value : samples()) {
            byte[] bytes = SERIALIZATION.serialize(value).get();
            String manifest =
                    Serializers.manifestFor(SERIALIZATION.findSerializerFor(value), value);
            assertThat(
                            SERIALIZATION
                                    .deserialize(bytes, RingfenceSerializer.IDENTIFIER, manifest)
                                    .get())
                    .isEqualTo(value);
        }
    }

    @Test
    void aCheckpointWithClockStepsHasAVersionThatEarlierBuildsReject() {
        RingfenceSerializer serializer = new RingfenceSerializer();
        ReplicaState state = Samples.states().get("FollowerState-steps");
        Checkpoint checkpoint = new Checkpoint(7, state);
        assertThat(serializer.manifest(checkpoint)).isEqualTo("S6:Checkpoint");
        byte[] bytes = serializer.toBinary(checkpoint);
        assertThat(serializer.fromBinary(bytes, "S6:Checkpoint")).isEqualTo(state);
        assertThatThrownBy(() -> serializer.fromBinary(bytes, "S5:Checkpoint"))
                .isInstanceOf(CorruptRecord.class);
    }

    @Test
    void aBackupKeepsTheSumOfClockSteps() throws IOException {
        BackupHeader header =
                new BackupHeader("g", Samples.FOUNDING, DataFormatSamples.AFTER_STEPS);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(header.encode()));
        assertThat(BackupHeader.read(in)).isEqualTo(header);
    }

    @Test
    void aCheckpointAndABackupKeepTheShape() throws IOException {
        RingfenceSerializer serializer = new RingfenceSerializer();
        ReplicaState state = Samples.states().get("FollowerState-shape");
        Checkpoint checkpoint = new Checkpoint(7, state);
        BackupHeader header = new BackupHeader("g", Samples.FOUNDING, DataFormatSamples.SHAPED);

        assertThat(serializer.manifest(checkpoint)).isEqualTo("S7:Checkpoint");
        assertThat(serializer.fromBinary(serializer.toBinary(checkpoint), "S7:Checkpoint"))
                .isEqualTo(state);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(header.encode()));
        assertThat(BackupHeader.read(in)).isEqualTo(header);
    }

    @Test
    void aLocalMessageIsRejected() {
        for (Message local : Samples.locals()) {
            assertThat(SERIALIZATION.serialize(local).isFailure()).isTrue();
        }
    }

    @Test
    void aForeignValueIsRejected() {
        RingfenceSerializer serializer = new RingfenceSerializer();
        assertThatThrownBy(() -> serializer.toBinary("x"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> serializer.manifest("x"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> serializer.fromBinary(new byte[0], ""))
                .isInstanceOf(CorruptRecord.class);
    }

    @Test
    void bytesNeverChooseAJavaClass() {
        assertThat(
                        KIT.system()
                                .settings()
                                .config()
                                .getBoolean("akka.actor.allow-java-serialization"))
                .isFalse();
    }
}
