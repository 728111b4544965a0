package io.ringfence.protocol.internal.search;

import static io.ringfence.protocol.internal.search.Moves.alterState;
import static io.ringfence.protocol.internal.search.Moves.among;
import static io.ringfence.protocol.internal.search.Moves.anywhere;
import static io.ringfence.protocol.internal.search.Moves.campaign;
import static io.ringfence.protocol.internal.search.Moves.change;
import static io.ringfence.protocol.internal.search.Moves.corruptChunks;
import static io.ringfence.protocol.internal.search.Moves.corruptSnapshot;
import static io.ringfence.protocol.internal.search.Moves.elapse;
import static io.ringfence.protocol.internal.search.Moves.elect;
import static io.ringfence.protocol.internal.search.Moves.kind;
import static io.ringfence.protocol.internal.search.Moves.only;
import static io.ringfence.protocol.internal.search.Moves.propose;
import static io.ringfence.protocol.internal.search.Moves.quarantine;
import static io.ringfence.protocol.internal.search.Moves.read;
import static io.ringfence.protocol.internal.search.Moves.restart;
import static io.ringfence.protocol.internal.search.Moves.settle;
import static io.ringfence.protocol.internal.search.Moves.stopLeader;
import static io.ringfence.protocol.internal.search.Moves.swapDisks;
import static io.ringfence.protocol.internal.search.Moves.tick;
import static io.ringfence.protocol.internal.search.Moves.wipe;
import static io.ringfence.protocol.internal.search.Moves.write;
import static io.ringfence.protocol.internal.search.World.R1;
import static io.ringfence.protocol.internal.search.World.R2;
import static io.ringfence.protocol.internal.search.World.R3;

import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.function.Predicate;

/** The bounds of the search. {@code docs/internals/election.md} lists the main ones. */
final class Scenarios {
    private static final MemberChange ONLY_R1 = MemberChange.remove("r2", "r3");
    private static final MemberChange ONLY_R3 = MemberChange.remove("r1", "r2");

    private Scenarios() {}

    /** All three replicas follow a leader on r1, in term 1. */
    private static Scenario led(String name) {
        return new Scenario(name).given(elect(R1, R2, R3));
    }

    private static Scenario leaderless(String name) {
        return led(name).given(stopLeader(R1));
    }

    // Elections.

    static Scenario oneTerm() {
        return leaderless("two candidates for one term")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .upToTerm(2)
                .localLags();
    }

    static Scenario lateAndRepeated() {
        return leaderless("two candidates for one term, with a restart")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .may(1, restart(R3))
                .upToTerm(2)
                .lateResponses(1)
                .duplicates(1);
    }

    static Scenario lateResponses() {
        return leaderless("two candidates for two terms")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .upToTerm(3)
                .lateResponses(2);
    }

    static Scenario threeCandidates() {
        return leaderless("three candidates for three terms")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .may(1, campaign(R3))
                .upToTerm(4);
    }

    static Scenario repeatedInFailover() {
        return led("a failover with a restart and a duplicate")
                .may(1, propose(R1))
                .may(1, campaign(R2))
                .may(1, anywhere(Moves::restart))
                .duplicates(1);
    }

    static Scenario failover() {
        return led("a leader writes while two candidates start")
                .may(1, propose(R1))
                .may(1, campaign(R2))
                .may(1, campaign(R3))
                .upToTerm(3);
    }

    static Scenario slowLocalReplica() {
        return led("a leader's own replica lags")
                .may(1, propose(R1))
                .may(1, campaign(R3))
                .localLags();
    }

    static Scenario slowLocalReplicas() {
        return leaderless("two candidates for two terms, whose own replicas lag")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .upToTerm(3)
                .localLags();
    }

    static Scenario reads() {
        return led("reads during a failover")
                .may(1, propose(R1))
                .may(1, campaign(R2))
                .may(1, read(R1), read(R2))
                .lateResponses(1);
    }

    /** Figure 8 of the Raft paper: r1 has two entries of term 1, and r3 has one of term 2. */
    static Scenario conflictingLogs() {
        return led("conflicting logs")
                .oneEntryPerAppend()
                .given(propose(R1))
                .given(propose(R1))
                .given(only(among(R1)))
                .given(stopLeader(R1))
                .given(campaign(R3))
                .given(only(among(R2, R3).and(kind(Message.Append.class).negate()).or(among(R3))))
                .given(stopLeader(R3))
                .may(1, campaign(R1))
                .may(1, campaign(R3))
                .upToTerm(4);
    }

    /** r1 leads in term 2, and its no-op entry has the index of r2's last entry, of term 1. */
    static Scenario longerFollower() {
        return new Scenario("a follower with a longer log")
                .oneEntryPerAppend()
                .given(elect(R2, R1, R3))
                .given(propose(R2))
                .given(only(among(R1, R2)))
                .given(propose(R2))
                .given(only(among(R2)))
                .given(stopLeader(R2))
                .given(campaign(R1))
                .given(only(among(R1, R3).and(kind(Message.Append.class).negate()).or(among(R1))))
                .may(3, tick(R1))
                .may(1, campaign(R3));
    }

    // Lost disks.

    static Scenario bootstrap() {
        return new Scenario("bootstrap with a lost disk")
                .may(1, campaign(R1))
                .may(1, campaign(R3))
                .may(1, anywhere(Moves::wipe))
                .upToTerm(2);
    }

    static Scenario partialBootstrap() {
        return new Scenario("a bootstrap that one voter missed")
                .given(campaign(R1))
                .given(only(kind(Message.Found.class).negate().or(among(R1, R2))))
                .given(stopLeader(R1))
                .given(campaign(R3))
                .given(w -> w.deliverAll(kind(Message.Probe.class).or(among(R2, R3))))
                .may(1, campaign(R2))
                .may(1, campaign(R3))
                .may(1, wipe(R1))
                .upToTerm(3);
    }

    static Scenario lateBootstrap() {
        return new Scenario("late bootstrap requests")
                .given(campaign(R1))
                .given(w -> w.deliverAll(kind(Message.Found.class).negate()))
                .given(w -> w.deliverCopies(kind(Message.Found.class)))
                .given(w -> w.deliverAll(kind(Message.Found.class).negate()))
                .may(1, wipe(R2))
                .may(1, propose(R1))
                .may(1, tick(R1))
                .heals();
    }

    static Scenario lostDisk() {
        return led("a disk is lost during a failover")
                .may(1, propose(R1))
                .may(1, campaign(R2))
                .may(1, anywhere(Moves::wipe))
                .may(1, tick(R1), tick(R2))
                .lateResponses(1);
    }

    static Scenario lostDiskInElection() {
        return leaderless("a disk is lost while two candidates campaign")
                .may(1, campaign(R1))
                .may(1, campaign(R2))
                .may(1, wipe(R2), wipe(R3))
                .may(1, tick(R1), tick(R2))
                .upToTerm(3);
    }

    static Scenario staleRebuilder() {
        return led("a superseded leader rebuilds a replica")
                .given(elect(R2, R3))
                .may(1, wipe(R2), wipe(R3))
                .may(1, propose(R1))
                .may(2, tick(R1));
    }

    /** The requests of r3's candidate are in flight, and r2 leads in the same term. */
    static Scenario rebuildWithinATerm() {
        return leaderless("a voter is rebuilt within the term of its vote")
                .given(campaign(R3))
                .given(w -> w.deliverAll(kind(Message.Probe.class)))
                .given(campaign(R2))
                .given(w -> w.deliverAll(among(R1, R2)))
                .may(1, wipe(R1))
                .may(2, tick(R2))
                .upToTerm(2)
                .localLags();
    }

    static Scenario readmission() {
        return led("a failover during a readmission")
                .given(wipe(R2))
                .given(tick(R1))
                .given(w -> w.deliverAll(among(R1, R2)))
                .may(1, tick(R1))
                .may(1, propose(R1))
                .may(1, campaign(R2))
                .may(1, campaign(R3))
                .upToTerm(3);
    }

    static Scenario oldDisk() {
        return led("a replaced disk comes back")
                .given(w -> w.replaceDisk(R2))
                .given(settle(R1, R2, R3))
                .may(1, propose(R1))
                .may(1, swapDisks(R2))
                .may(1, campaign(R2), campaign(R3))
                .heals();
    }

    static Scenario quarantines() {
        return led("two replicas are quarantined")
                .given(quarantine(R2))
                .given(quarantine(R3))
                .given(tick(R1))
                .given(w -> w.deliverAll(kind(Message.Append.class)))
                .given(w -> w.lose(packet -> packet.to().equals(R2)))
                .may(2, tick(R1))
                .may(1, anywhere(Moves::campaign));
    }

    static Scenario recoverGroup() {
        return led("recovery from one replica")
                .given(wipe(R2))
                .given(wipe(R3))
                .given(stopLeader(R1))
                .given(w -> w.tellReplica(R1, new Local.FoundAnew("source", false, 0)))
                .may(1, campaign(R1))
                .may(1, campaign(R2));
    }

    // Membership changes.

    static Scenario shrinking() {
        return led("two voters are removed during a failover")
                .may(1, change(R1, ONLY_R1))
                .may(1, change(R1, MemberChange.add("r4")), propose(R1))
                .may(1, campaign(R2), campaign(R3));
    }

    /** r3 has voted for its own candidate, whose requests are still in flight. r1 leads. */
    static Scenario changeWithinATerm() {
        return leaderless("the voters change within the term of a vote")
                .given(campaign(R3))
                .given(w -> w.deliverAll(kind(Message.Probe.class)))
                .given(w -> w.deliverCopies(among(R3)))
                .given(campaign(R1))
                .given(w -> w.deliverAll(among(R1, R2)))
                .may(1, change(R1, ONLY_R3))
                .upToTerm(2)
                .localLags();
    }

    /** The joint entry is on r1 and r2. Its leader has reverted it, and only r1 has that entry. */
    static Scenario reverted() {
        Predicate<Packet> entries =
                p -> p.message() instanceof Message.Append m && !m.entries().isEmpty();
        return led("a change is reverted")
                .oneEntryPerAppend()
                .given(change(R1, ONLY_R3))
                .given(w -> w.deliverAll(entries.negate()))
                .given(only(among(R1, R2)))
                .given(elapse(1_500))
                .given(tick(R1))
                .given(only(among(R1)))
                .given(tick(R1))
                .given(w -> w.lose(packet -> !packet.to().equals(R3)))
                .may(1, campaign(R3))
                .may(1, campaign(R1));
    }

    static Scenario changeAndLostDisk() {
        return led("a disk is lost while a voter is removed")
                .may(1, change(R1, MemberChange.remove("r3")))
                .may(1, anywhere(Moves::wipe))
                .may(1, tick(R1))
                .may(1, campaign(R2), campaign(R3));
    }

    static Scenario replacing() {
        return new Scenario("a voter is replaced during a failover")
                .initialVoters(R1, R2)
                .given(elect(R1, R2, R3))
                .may(1, change(R1, MemberChange.replace("r1", "r3")))
                .may(1, campaign(R2))
                .may(1, campaign(R3))
                .upToTerm(3);
    }

    private static Scenario withLearners(String name) {
        return new Scenario(name)
                .initialVoters(R1)
                .given(elect(R1, R2, R3))
                .given(change(R1, MemberChange.add("r2", "r3")))
                .given(settle(R1, R2, R3));
    }

    static Scenario growing() {
        return withLearners("two learners are promoted during a failover")
                .may(1, change(R1, MemberChange.promote("r2", "r3")))
                .may(1, campaign(R2))
                .may(1, read(R1))
                .heals();
    }

    static Scenario rejoining() {
        return led("a removed voter joins with an empty disk")
                .given(change(R1, MemberChange.remove("r2")))
                .given(settle(R1, R2, R3))
                .given(wipe(R2))
                .oneEntryPerAppend()
                .may(1, change(R1, MemberChange.add("r2")))
                .may(2, tick(R1))
                .heals();
    }

    static Scenario lateInvitation() {
        Predicate<Packet> invitation = kind(Message.OpenStream.class);
        return new Scenario("a late invitation to join")
                .initialVoters(R1, R2)
                .given(elect(R1, R2, R3))
                .given(change(R1, MemberChange.add("r3")))
                .given(w -> w.deliverCopies(invitation))
                .given(w -> w.deliverAll(invitation.negate()))
                .given(change(R1, MemberChange.promote("r3")))
                .given(w -> w.deliverAll(invitation.negate()))
                .given(wipe(R2))
                .given(tick(R1))
                .given(w -> w.deliverAll(invitation.negate()))
                .may(1, quarantine(R3))
                .may(2, tick(R1))
                .may(1, campaign(R3));
    }

    // Read leases.

    static Scenario lease() {
        return new Scenario("a read lease during a failover")
                .readLease(100)
                .given(elect(R1, R2, R3))
                .given(elapse(30))
                .given(tick(R1))
                .given(w -> w.deliverAll(among(R1).or(kind(Message.Append.class))))
                .given(w -> w.deliverWithLateResponses(among(R1, R3)))
                .given(w -> w.lose(packet -> packet.to().equals(R2)))
                .may(2, elapse(60))
                .may(1, tick(R1))
                .may(1, campaign(R2))
                .may(1, read(R1));
    }

    static Scenario leaseAndRestarts() {
        return new Scenario("replicas restart during a read lease")
                .readLease(100)
                .given(elect(R1, R2, R3))
                .may(2, anywhere(Moves::restart))
                .may(2, elapse(60))
                .may(1, campaign(R2))
                .may(1, read(R1));
    }

    static Scenario leaseOfNewVoters() {
        return withLearners("a read lease after a promotion")
                .readLease(100)
                .given(change(R1, MemberChange.promote("r2", "r3")))
                .given(settle(R1, R2, R3))
                .may(1, elapse(120))
                .may(1, tick(R1))
                .may(1, campaign(R2))
                .may(1, read(R1));
    }

    // Snapshots.

    /** A snapshot after so many entries or bytes. The log keeps {@code tail} entries before it. */
    private static SnapshotSettings every(int entries, int bytes, int tail) {
        return new SnapshotSettings(entries, bytes, 0, tail, 1_000 * tail, 1_000L * tail, 1, 1_000);
    }

    static Scenario snapshots() {
        return led("snapshots after a rebuild")
                .snapshots(every(3, 0, 0))
                .given(wipe(R2))
                .given(settle(R1, R2, R3))
                .may(3, propose(R1))
                .may(1, tick(R1));
    }

    static Scenario snapshotsBySize() {
        return led("snapshots by size")
                .snapshots(every(100, 200, 0))
                .given(write(R1, R2, R3))
                .may(5, propose(R1));
    }

    static Scenario transfer() {
        return led("a snapshot is transferred")
                .snapshots(every(2, 0, 0))
                .given(write(R1, R2))
                .may(2, tick(R1))
                .may(1, corruptChunks())
                .duplicates(1);
    }

    static Scenario divergence() {
        return led("a state diverges")
                .snapshots(every(2, 0, 9))
                .may(1, alterState(R2))
                .may(1, propose(R1))
                .may(2, tick(R1))
                .heals();
    }

    static Scenario transferAfterDivergence() {
        return led("two states differ, and the third replica needs a snapshot")
                .snapshots(every(2, 0, 0))
                .given(alterState(R2))
                .given(write(R1, R2))
                .may(3, tick(R1));
    }

    static Scenario corruptSnapshots() {
        return led("a snapshot is taken again")
                .snapshots(every(2, 0, 9))
                .given(write(R1, R2, R3))
                .given(write(R1, R2, R3))
                .may(1, alterState(R3))
                .may(1, propose(R1))
                .may(1, tick(R1))
                .may(1, corruptSnapshot(R3));
    }
}
