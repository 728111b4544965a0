package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The actor of replica r1 of r1, r2, r3, with its own disk and test probes around it. */
public final class ReplicaFixture implements AutoCloseable {
    static final Roster ROSTER = Roster.of("counter", "r1", "r2", "r3");
    public static final LeaderId L1 = new LeaderId(ReplicaId.of("r2"), "L1");
    public static final LeaderId L2 = new LeaderId(ReplicaId.of("r3"), "L2");

    private final Disk disk = Disk.empty();
    private final ActorTestKit kit;
    private final TestProbe<LeaderMessage> leader;
    private final TestProbe<RouterMessage> router;
    private final TestProbe<GroupActorMessage> group;
    private final PassingClock clock = new PassingClock();
    private final GroupContext shared;
    private final MemoryChunks chunks;
    private final Ownership ownership;
    private ActorRef<ReplicaMessage> replica;
    private int starts;

    ReplicaFixture() {
        this(Ownership.BY_DIRECTORY);
    }

    ReplicaFixture(Ownership ownership) {
        this.ownership = ownership;
        Config config = config(disk);
        kit = ActorTestKit.create(disk.name(), config);
        chunks = new MemoryChunks(config);
        leader = kit.createTestProbe(LeaderMessage.class);
        router = kit.createTestProbe(RouterMessage.class);
        group = kit.createTestProbe(GroupActorMessage.class);
        shared = Contexts.of(ROSTER, config, clock, new PublishedState());
        start();
    }

    private static Config config(Disk disk) {
        return RingfenceConfig.load(
                ConfigFactory.parseString(
                        """
                        ringfence {
                          profile = fast
                          replica = r1
                          replica-restart { min-backoff = 10 ms, max-backoff = 20 ms }
                          retention.akka-snapshot-size = 0
                          chunk-store { disk = "%1$s" }
                        }
                        shell.journal { class = io.ringfence.DiskJournal, disk = "%1$s" }
                        shell.snapshots = ${akka.persistence.no-snapshot-store}
                        akka.actor.provider = local
                        akka.jvm-exit-on-fatal-error = off
                        """
                                .formatted(disk.name())));
    }

    private Behavior<ReplicaMessage> behavior() {
        return ReplicaActor.create(
                shared,
                Machines.of(new Counter(), 1_000),
                new Storage(
                        "ringfence|counter|r1",
                        "shell.journal",
                        "shell.snapshots",
                        () -> chunks.open("counter", ReplicaId.of("r1"), ownership),
                        ownership),
                new ReplicaActor.Siblings(router.getRef(), group.getRef()));
    }

    Disk disk() {
        return disk;
    }

    PassingClock clock() {
        return clock;
    }

    /** The warnings that the replica logs meanwhile, in order. */
    List<String> warnings(Runnable meanwhile) {
        BooleanSupplier ours =
                () -> Thread.currentThread().getName().startsWith(kit.system().name());
        try (var log = new CapturedLog(ReplicaActor.class.getName(), Level.WARN, ours)) {
            meanwhile.run();
            return log.lines();
        }
    }

    TestProbe<LeaderMessage> leader() {
        return leader;
    }

    TestProbe<GroupActorMessage> group() {
        return group;
    }

    TestProbe<RouterMessage> router() {
        return router;
    }

    /** Kills the replica and starts it again from what its disk holds. */
    void restart() {
        kill();
        start();
    }

    void kill() {
        kit.stop(replica);
    }

    void start() {
        replica = kit.spawn(behavior());
        starts++;
    }

    void tell(Message message) {
        tell(message, leader.getRef());
    }

    void tell(Message message, ActorRef<LeaderMessage> from) {
        replica.tell(new ReplicaMessage.Deliver(from, message));
    }

    /** Sends a message to the replica, and waits for its response. */
    Response send(Message message) {
        tell(message);
        return answer();
    }

    Response answer() {
        LeaderMessage told = leader.receiveMessage();
        // The notice of a failed write to the local leader is not a response.
        while (told instanceof LeaderMessage.LocalReplicaFailed) told = leader.receiveMessage();
        return ((LeaderMessage.Answered) told).answer();
    }

    /** The replica's state, once it has recovered and finished its writes. */
    ReplicaView view() {
        return requestViews(1).receiveMessage();
    }

    /** Requests the replica's state that many times, and returns the probe that receives it. */
    TestProbe<ReplicaView> requestViews(int count) {
        TestProbe<ReplicaView> eye = kit.createTestProbe(ReplicaView.class);
        for (int i = 0; i < count; i++) replica.tell(new ReplicaMessage.GetView(eye.getRef()));
        return eye;
    }

    /** Bootstraps the group, with L1 as its leader in term 1. */
    void found() {
        send(Messages.vote(1, L1, ROSTER));
        assertThat(send(new Message.Found(Term.of(1), L1, founding(1))))
                .isInstanceOf(Response.FoundAccepted.class);
        send(Messages.open(1, L1, view().state().founding().get()));
    }

    /** The counter's value once all entries up to that index are applied. */
    String sumAt(long index) {
        TestProbe<LeaderMessage.QueryAnswered> ear =
                kit.createTestProbe(LeaderMessage.QueryAnswered.class);
        replica.tell(
                new ReplicaMessage.RunQuery(
                        1,
                        Index.of(index),
                        Payload.utf8("get"),
                        ReadTime.ZERO,
                        false,
                        ear.getRef()));
        Outcome<Payload> outcome = ear.receiveMessage().outcome();
        return ((Outcome.Done<Payload>) outcome).result().utf8();
    }

    Incarnation incarnation() {
        return view().state().incarnation().orElseThrow();
    }

    /** A snapshot of a counter, with all its chunks in the replica's store. */
    Snapshot stored(EntryId at, long sum) {
        leader.awaitAssert(() -> assertThat(MemoryChunks.tidied(disk.name())).isEqualTo(starts));
        ChunkStore store = chunks.open("counter", ReplicaId.of("r1"), ownership);
        SnapshotRecords records =
                new SnapshotRecords(
                        Sessions.NONE, PendingEffects.NONE, new Counter().snapshots().encode(sum));
        ChunkedSnapshot written = SnapshotWriter.write(store, at, records, Runnable::run).join();
        return new Snapshot(
                new LogPosition(at, 1, 1, List.of()),
                Digest.NONE,
                Digest.NONE,
                ChunkNames.content(written),
                written.chunks(),
                written.bytes());
    }

    /** A bootstrap of the group by L1 in that term, with r1's current incarnation. */
    Founding founding(long term) {
        Map<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (ReplicaId replica : ROSTER.voters()) {
            voters.put(replica, Incarnation.first("i-" + replica));
        }
        voters.put(ReplicaId.of("r1"), incarnation());
        return new Founding(new GroupId("counter", "g"), Term.of(term), new TreeMap<>(voters));
    }

    @Override
    public void close() {
        disk.heal();
        kit.shutdownTestKit();
    }
}
