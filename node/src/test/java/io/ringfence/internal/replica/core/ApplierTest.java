package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.TestNode;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Committed;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The state during a restore, and the behavior of a halted replica. */
class ApplierTest {
    private static final ReplicaId R1 = ReplicaId.of("r1");

    private final ActorTestKit kit = ActorTestKit.create("test", config());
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
    private final Applier<Long, String, Long> applier = applier();

    /** The state that was read last. */
    private volatile WeakReference<Long> last = new WeakReference<>(null);

    private volatile boolean alone;

    /** False while the snapshot is written and read back. */
    private volatile boolean restoring;

    private static Config config;

    private static Config config() {
        config =
                ConfigFactory.parseString(
                                "akka.actor.provider = local, ringfence.chunk-store.disk = "
                                        + Disk.empty().name())
                        .withFallback(ConfigFactory.load());
        return config;
    }

    private Applier<Long, String, Long> applier() {
        return new Applier<>(
                Machines.of(new Counter(false, this::read), 1_000),
                chunks,
                replica.getRef(),
                GroupMetrics.none().replica(),
                new LeaderReservations<>(Duration.ZERO, TestInbox.<RouterMessage>create().getRef()),
                new LocalLeaderRequests());
    }

    @AfterEach
    void stop() {
        chunks.close();
        kit.shutdownTestKit();
    }

    private Long read(Long state) {
        if (!restoring) return state;
        alone = Garbage.isCollected(last);
        // A distinct object with no other references.
        Long fresh = Long.valueOf(1_000_000 + state);
        last = new WeakReference<>(fresh);
        return fresh;
    }

    private void restore(Snapshot snapshot) {
        restoring = true;
        applier.restore(snapshot);
        replica.expectMessageClass(ReplicaMessage.Restored.class, TestNode.TIMEOUT).resume().run();
        // The probe keeps what it received last, and with it the state.
        replica.getRef().tell(new ReplicaMessage.Wake());
        replica.expectMessageClass(ReplicaMessage.Wake.class);
    }

    @Test
    void theOldStateIsReleasedBeforeTheNextIsRead() {
        applier.takeSnapshot(new LogPosition(EntryId.of(1, 1), 0, 0, List.of()));
        ReplicaMessage.Taken taken = replica.expectMessageClass(ReplicaMessage.Taken.class);
        Snapshot snapshot = ((Local.SnapshotWritten) taken.message()).snapshot();
        restore(snapshot);
        assertThat(last.refersTo(null)).isFalse();
        restore(snapshot);
        assertThat(alone).isTrue();
    }

    @Test
    void aLeaderGetsTheStateOfARestoredSnapshotThoughNoEntryFollows() {
        EntryId fence = EntryId.of(1, 1);
        Applier<?, ?, ?> deciding =
                new Applier<>(
                        Machines.of(Groups.machine(Group.of("stock", new Tally())), 1_000),
                        chunks,
                        replica.getRef(),
                        GroupMetrics.none().replica(),
                        new LeaderReservations<>(
                                Duration.ZERO, TestInbox.<RouterMessage>create().getRef()),
                        new LocalLeaderRequests());
        deciding.takeSnapshot(new LogPosition(fence, 0, 0, List.of()));
        ReplicaMessage.Taken taken =
                replica.expectMessageClass(ReplicaMessage.Taken.class, TestNode.TIMEOUT);
        TestProbe<LeaderMessage> leader = kit.createTestProbe(LeaderMessage.class);
        deciding.handle(new ReplicaMessage.HandOverState(fence, 1_000, leader.getRef()));

        deciding.restore(((Local.SnapshotWritten) taken.message()).snapshot());
        replica.expectMessageClass(ReplicaMessage.Restored.class, TestNode.TIMEOUT).resume().run();

        assertThat(leader.expectMessageClass(LeaderMessage.StateTaken.class).state().at())
                .isEqualTo(fence);
    }

    private static final class Tally implements EventSourced<Long, Long, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long sum, Context context, Long more) {
            return Decision.persist(more, sum + more);
        }

        @Override
        public Long apply(Long sum, Long more) {
            return sum + more;
        }
    }

    @Test
    void aDigestIsThatOfItsEntryAfterLaterEntriesWereAppliedEarly() {
        Content command = new Content.Command(Payload.utf8("1"));
        Log log =
                Log.EMPTY.append(
                        LongStream.rangeClosed(1, 9)
                                .mapToObj(index -> Entry.of(EntryId.of(1, index), 1, command))
                                .toList());
        List<Message> inTurn = digests(applier(), log);

        applier.applyEarly(new Committed(log, Index.of(4)), 2);
        applier.applyEarly(new Committed(log, Index.of(9)), 2);

        assertThat(applier.applied()).isEqualTo(EntryId.of(1, 9));
        assertThat(digests(applier, log)).isEqualTo(inTurn);
    }

    /** The digests that the rules request after the write: at every second entry. */
    private List<Message> digests(Applier<?, ?, ?> applying, Log log) {
        List<Message> taken = new ArrayList<>();
        for (long index = 2; index <= 8; index += 2) {
            applying.apply(log, Index.of(index));
            applying.takeFingerprint(EntryId.of(1, index));
            taken.add(replica.expectMessageClass(ReplicaMessage.Taken.class).message());
        }
        return taken;
    }
}
