package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.state.HeapStorage;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a codec throws, the snapshot fails with that cause, and the next one is taken. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotTakerTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");

    private final Config config =
            ConfigFactory.parseString(
                            "akka.actor.provider = local, ringfence.chunk-store.disk = "
                                    + Disk.empty().name())
                    .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("test", config);
    private final TestProbe<ReplicaMessage> replica = kit.createTestProbe(ReplicaMessage.class);
    private final SnapshotChunks chunks =
            new SnapshotChunks(
                    R1,
                    () -> new MemoryChunks(config).open("counter", R1, Ownership.BY_DIRECTORY),
                    ForkJoinPool.commonPool(),
                    message -> {},
                    /* fullBytes= */ 0,
                    (chunk, file) -> true,
                    Optional.empty());
    private final SnapshotTaker taker =
            new SnapshotTaker(chunks, replica.getRef(), GroupMetrics.none().replica());

    private enum Step {
        ENCODE,
        NEXT_RECORD,
        DECODE,
        NONE
    }

    /** Throws at one step; also a checked exception, as Kotlin may. */
    private record Throwing(Step step, Throwable thrown) implements SnapshotCodec<Byte> {
        @Override
        public Iterator<byte[]> encode(Byte state) {
            at(Step.ENCODE, state);
            return Stream.of(state).map(b -> new byte[] {at(Step.NEXT_RECORD, b)}).iterator();
        }

        @Override
        public Byte decode(Iterator<byte[]> records) {
            return at(Step.DECODE, records.next()[0]);
        }

        private byte at(Step now, byte value) {
            if (now == step) Throwing.<RuntimeException>raise(thrown);
            return value;
        }

        @SuppressWarnings("unchecked") // the cast is erased, which hides a checked exception
        private static <T extends Throwable> void raise(Throwable thrown) throws T {
            throw (T) thrown;
        }
    }

    @AfterAll
    void stop() {
        chunks.close();
        kit.shutdownTestKit();
    }

    private static SnapshotContent<Byte> content(SnapshotCodec<Byte> codec) {
        return new SnapshotContent<>(
                (byte) 7,
                Sessions.NONE,
                PendingEffects.NONE,
                SnapshotFeed.NONE,
                codec,
                0,
                GroupTypes.none(),
                new HeapStorage(),
                () -> {});
    }

    private <T extends ReplicaMessage> T take(Throwing codec, Class<T> result) {
        LogPosition at = new LogPosition(EntryId.of(1, 1), 0, 0, List.of());
        var content = content(codec);
        taker.take(new SnapshotTaker.Request(1, at, Digest.NONE, content));
        return replica.expectMessageClass(result, TestNode.TIMEOUT);
    }

    static Stream<Throwing> codecs() {
        return Stream.of(Step.ENCODE, Step.NEXT_RECORD, Step.DECODE)
                .flatMap(
                        step ->
                                Stream.of(
                                                new IllegalStateException("unchecked"),
                                                new IOException("checked"),
                                                new AssertionError("an error"),
                                                new StackOverflowError(),
                                                new OutOfMemoryError("Java heap space"))
                                        .map(thrown -> new Throwing(step, thrown)));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theFailureNamesTheCause(Throwing codec) {
        ReplicaMessage.SnapshotWriteFailed failed =
                take(codec, ReplicaMessage.SnapshotWriteFailed.class);

        assertThat(failed.failure().reason())
                .contains(codec.thrown().toString(), "The log is not compacted");
        assertThat(failed.stored().isPresent()).isEqualTo(codec.step() == Step.DECODE);
        take(new Throwing(Step.NONE, codec.thrown()), ReplicaMessage.Taken.class);
    }

    @Test
    void aCauseThatPrintsTheStateIsAbbreviated() {
        Throwing codec =
                new Throwing(Step.DECODE, new IllegalStateException("x\n".repeat(1 << 20)));

        assertThat(take(codec, ReplicaMessage.SnapshotWriteFailed.class).failure().reason())
                .hasSizeLessThan(2_000)
                .hasLineCount(1);
    }

    @Test
    void aMarkersSnapshotThatWaitsIsNotReplacedByALaterPosition() {
        var content = content(new Throwing(Step.NONE, null));
        taker.hold();
        taker.mark(EntryId.of(1, 3));
        for (int index = 2; index <= 4; index++) {
            LogPosition at = new LogPosition(EntryId.of(1, index), 0, 0, List.of());
            taker.take(new SnapshotTaker.Request(index, at, Digest.NONE, content));
        }
        taker.release();
        assertThat(
                        replica.expectMessageClass(ReplicaMessage.Taken.class, TestNode.TIMEOUT)
                                .generation())
                .isEqualTo(3);
    }

    @Test
    void aSnapshotThatIsHeldBackStartsWhenItIsReleased() {
        AtomicBoolean started = new AtomicBoolean();
        SnapshotCodec<Byte> codec =
                new SnapshotCodec<>() {
                    @Override
                    public int version() {
                        started.set(true);
                        return 1;
                    }

                    @Override
                    public Iterator<byte[]> encode(Byte state) {
                        return List.of(new byte[] {state}).iterator();
                    }

                    @Override
                    public Byte decode(Iterator<byte[]> records) {
                        return records.next()[0];
                    }
                };
        LogPosition at = new LogPosition(EntryId.of(1, 1), 0, 0, List.of());
        taker.hold();
        taker.take(new SnapshotTaker.Request(1, at, Digest.NONE, content(codec)));
        assertThat(started).isFalse();
        taker.release();
        assertThat(started).isTrue();
        replica.expectMessageClass(ReplicaMessage.Taken.class, TestNode.TIMEOUT);
    }
}
