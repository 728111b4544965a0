package io.ringfence.internal.replica.message;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.core.ReplicaFixture;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The largest messages of a guest replica fit into the frames of the application's cluster. */
class GuestFramesTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create("test", ConfigFactory.load(ConfigFactory.empty()));
    private static final SerializerWithStringManifest SERIALIZER =
            (SerializerWithStringManifest)
                    SerializationExtension.get(KIT.system())
                            .serializerByIdentity()
                            .apply(WireSerializer.IDENTIFIER);

    /** Artery's own part of a frame: the addresses of both actors, and the kind of message. */
    private static final int HEADER_BYTES = 4 * 1024;

    private final TestProbe<RouterMessage> router = KIT.createTestProbe();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @ValueSource(strings = {"128 KiB", "256 KiB", "2 MiB"})
    void theLargestMessagesFit(String frame) {
        Config config =
                RingfenceConfig.load(
                        ConfigFactory.parseString(
                                "ringfence { replica = r1, actor-system = guest },"
                                        + " akka.remote.artery.advanced.maximum-frame-size = "
                                        + frame));
        Settings settings = Settings.of(config);
        Payload command = bytes(settings.leader().commandBytesMax());
        Payload chunk = bytes(config.getBytes("ringfence.chunk-store.chunk-bytes"));
        Payload reply = bytes(settings.sizes().stateReplyBytes());
        Payload entry = bytes(settings.sizes().messageBytes());
        SnapshotId snapshot = new SnapshotId(EntryId.of(1, 1), new Digest("00".repeat(44)));
        List<Wire> largest =
                List.of(
                        new LeaderMessage.Request(
                                1,
                                router.getRef(),
                                new Operation.Command(command, session(1), Metadata.NONE)),
                        new RouterMessage.Settled(1, new Outcome.Done<>(reply, EntryId.of(1, 1))),
                        new LeaderMessage.Answered(fetched(slice(entry, 1, settings))),
                        new LeaderMessage.Answered(fetched(slice(bytes(1), 5_000, settings))),
                        new LeaderMessage.Answered(fetched(slice(bytes(400), 5_000, settings))),
                        new ReplicaMessage.DeliverChunk(
                                new SnapshotChunkMessage.ChunkFetched(
                                        ReplicaId.of("r1"),
                                        Term.of(1),
                                        ReplicaFixture.L1,
                                        snapshot,
                                        0,
                                        chunk)));
        assertThat(largest)
                .allMatch(
                        message ->
                                SERIALIZER.toBinary(message).length + HEADER_BYTES
                                        <= config.getBytes(
                                                "akka.remote.artery.advanced.maximum-frame-size"));
    }

    private static Payload bytes(long size) {
        return Payload.wrap(new byte[(int) size]);
    }

    private static Optional<InSession> session(long number) {
        return Optional.of(new InSession(EntryId.of(1, 1), number, 1));
    }

    /** The append that a leader sends for this many commands. */
    private static List<Entry> slice(Payload command, int count, Settings settings) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Content content = new Content.Command(command, session(i));
            entries.add(Entry.of(EntryId.of(1, i), Long.MAX_VALUE / 2, content));
        }
        return Log.EMPTY
                .append(entries)
                .slice(
                        Index.of(1),
                        settings.leader().batchEntriesMax(),
                        settings.leader().batchBytesMax());
    }

    private static Response fetched(List<Entry> entries) {
        Standing from =
                new Standing(ReplicaId.of("r1"), Incarnation.first("i"), Standing.Kind.VOTER);
        return new Response.LogFetched(from, Term.of(1), ReplicaFixture.L1, EntryId.ZERO, entries);
    }
}
