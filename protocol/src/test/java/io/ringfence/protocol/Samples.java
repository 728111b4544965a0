package io.ringfence.protocol;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.entry;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.ids;
import static io.ringfence.protocol.Replicas.incarnation;

import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Discarded;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** A sample of every message, event and action. Tests walk the sealed types and need one each. */
public final class Samples {
    private static final Term TERM = Term.of(5);
    private static final StreamId STREAM = new StreamId(2);
    private static final Round ROUND = new Round(9);

    /** Of the first two entries of term 1. */
    static final Snapshot SNAPSHOT = Replicas.snapshot("1/2");

    private Samples() {}

    /** All records below a sealed type. */
    public static List<Class<?>> kindsOf(Class<?> sealed) {
        List<Class<?>> kinds = new ArrayList<>();
        if (!sealed.isSealed()) kinds.add(sealed);
        else for (Class<?> each : sealed.getPermittedSubclasses()) kinds.addAll(kindsOf(each));
        return kinds;
    }

    public static List<Message.FromLeader> fromLeader(Term term, LeaderId leader) {
        return List.of(
                new Message.RequestVote(term, leader, Replicas.ROSTER),
                new Message.Found(term, leader, FOUNDING),
                new Message.FetchLog(
                        term, leader, incarnation(R2), id("1/2"), id("1/1"), 10, 10_000),
                new Message.OpenStream(
                        term, leader, STREAM, FOUNDING, Optional.empty(), Optional.empty()),
                new Message.Append(
                        term,
                        leader,
                        STREAM,
                        id("1/2"),
                        entries("1/3"),
                        Index.of(2),
                        ROUND,
                        false,
                        0),
                new Message.InstallSnapshot(term, leader, STREAM, SNAPSHOT, R3, false),
                new Message.Quarantine(
                        term, leader, STREAM, "it differs from r1 and r3", Optional.empty()),
                new Message.HoldVote(term, leader, STREAM, ROUND, 400));
    }

    public static List<Response> answers(Term term, LeaderId leader) {
        Standing r2 = asVoter(R2);
        return List.of(
                new Response.ProbeAnswer(
                        r2,
                        term,
                        leader,
                        new Nonce(7),
                        id("1/2"),
                        Optional.of(L2),
                        Optional.of(FOUNDING),
                        Optional.empty()),
                new Response.Granted(
                        r2,
                        term,
                        leader,
                        id("1/2"),
                        Optional.of(SNAPSHOT),
                        Index.of(1),
                        Optional.of(FOUNDING),
                        Optional.empty(),
                        Optional.empty()),
                new Response.VoteTaken(r2, term, leader, L2),
                new Response.Fenced(r2, term, leader, Boundary.APPLY, Term.of(4)),
                new Response.Refused(
                        r2, term, leader, Boundary.VOTE, "a recovering replica grants nothing"),
                new Response.FoundAccepted(
                        r2, term, leader, FOUNDING.group(), 0, 0, TypeShape.NONE, false),
                new Response.LogFetched(r2, term, leader, id("1/1"), entries("1/2")),
                new Response.FetchMismatch(
                        r2, term, leader, id("1/3"), Index.of(2), LogPosition.ZERO),
                new Response.StreamOpened(
                        r2, term, leader, STREAM, id("1/2"), Index.of(1), Program.VOTER),
                new Response.StreamUnknown(r2, term, leader, STREAM),
                new Response.Appended(r2, term, leader, STREAM, Index.of(2), ROUND, Report.NONE),
                new Response.Mismatch(r2, term, leader, STREAM, Index.of(1), ROUND),
                new Response.VoteHeld(r2, term, leader, STREAM, ROUND),
                new Response.SnapshotProgress(
                        r2, term, leader, STREAM, SNAPSHOT.id(), R3, 2, Optional.empty()));
    }

    static List<Message> messages() {
        List<Message> messages = new ArrayList<>();
        messages.add(new Message.Probe(new Nonce(7), L1, Replicas.ROSTER));
        messages.addAll(fromLeader(TERM, L1));
        messages.addAll(answers(TERM, L1));
        messages.add(new SnapshotChunkMessage.FetchChunk(R2, TERM, L1, SNAPSHOT.id(), 1));
        messages.add(
                new SnapshotChunkMessage.ChunkFetched(
                        R3, TERM, L1, SNAPSHOT.id(), 1, Payload.utf8("x")));
        messages.add(
                new SnapshotChunkMessage.ChunkRefused(
                        R3, TERM, L1, SNAPSHOT.id(), 1, "it is gone"));
        messages.addAll(snapshotLocals());
        messages.add(new Local.Start("r2i1"));
        messages.add(new Local.Tick(10, 20, 30));
        messages.add(new Local.Propose(1, Payload.utf8("x")));
        messages.add(new Local.OpenSession(9, new SessionLimits(1_000, 2, 3, 4)));
        messages.add(new Local.CloseSession(9, EntryId.of(1, 2)));
        messages.add(new MachineMessage.StateTaken(id("1/2"), SpeculativeState.COMMANDS));
        messages.add(new MachineMessage.Halted(id("1/2"), "it needs a later release"));
        messages.add(
                new MachineMessage.Acknowledge(
                        1, new Acknowledgement("out", EventId.ZERO), Optional.empty()));
        messages.add(new Local.MarkSnapshot(2));
        messages.add(new Local.Activate(5));
        messages.add(new Local.MarkKind(5, KindMarks.Change.parse("FLOOR cart 2")));
        messages.add(
                new Local.GroupRelease(2, Feature.OLDEST_FORMAT, TypeShape.NONE, List.of("r3")));
        messages.add(new Local.Promote());
        messages.add(new Local.LocalReplicaFailed(new Failure.Transient("away")));
        messages.add(new Local.Read(2));
        messages.add(new Local.LeaseRead(3, 10, 20));
        messages.add(new Local.EndLease());
        messages.add(new Local.Hold());
        messages.add(new Local.Release());
        messages.add(new MembershipMessage.LeaderNodeLost(R3));
        messages.add(new MembershipMessage.LeaderResigned(L2));
        messages.add(new MembershipMessage.ReplicasPresent(new TreeSet<>(List.of(R1, R2))));
        messages.add(
                new MembershipMessage.ChangeMembers(
                        4, MemberChange.add("r4"), Optional.of(id("1/2"))));
        return messages;
    }

    static List<Local> snapshotLocals() {
        return List.of(
                new Local.Recovered(),
                new Local.FoundAnew("r2i2", false, 0),
                new Local.RestoreBackup("r2i3", FOUNDING, SNAPSHOT),
                new Local.FingerprintTaken(SNAPSHOT.fingerprint()),
                new Local.SnapshotWritten(SNAPSHOT),
                new Local.ChunksFound(SNAPSHOT.id(), 2),
                new Local.ChunkStored(SNAPSHOT.id(), 1),
                new Local.SnapshotChecked(SNAPSHOT.id(), Optional.empty()),
                new Local.SnapshotLost(SNAPSHOT.id(), "chunk 1 is gone"));
    }

    static List<Event> events() {
        return List.of(
                new Event.Started(incarnation(R2)),
                new Event.TermAdvanced(TERM),
                new Event.VoteGranted(TERM, L1),
                new Event.GroupFounded(FOUNDING),
                new Event.EntriesAppended(id("1/1"), entries("1/2"), Index.of(1)),
                new Event.Quarantined("damage"),
                new Event.RebuildStarted(FOUNDING),
                new Event.Joined(FOUNDING, id("2/3")),
                new Event.Rebuilt(id("2/3")),
                new Event.SnapshotTaken(SNAPSHOT, id("1/1")),
                new Event.SnapshotInstalled(SNAPSHOT),
                new Event.SnapshotRefused(SNAPSHOT.id(), "chunk 1 is gone"),
                new Event.SetApart(FOUNDING.group(), Replicas.secondIncarnation(R2), Term.of(7)));
    }

    private static SnapshotChunkMessage.FetchChunk ask() {
        return new SnapshotChunkMessage.FetchChunk(R2, TERM, L1, SNAPSHOT.id(), 1);
    }

    static List<Action> actions() {
        return List.of(
                new Action.Reply(answers(TERM, L1).get(0)),
                new Action.Keep(VolatileState.NONE),
                new Action.Apply(Index.of(4)),
                new Action.Reset(),
                new Action.ReportDiscarded(new Discarded(ids("1/2"), ids("1/3"))),
                new Action.ReportCritical("damage"),
                new Action.Report("a sentence"),
                new Action.TakeFingerprint(id("1/2")),
                new Action.TakeSnapshot(SNAPSHOT.position()),
                new Action.Restore(SNAPSHOT),
                new Action.DropChunks(Index.of(2), List.of(SNAPSHOT.id())),
                new Action.DropSnapshot(SNAPSHOT.id()),
                new Action.FindChunks(SNAPSHOT),
                new Action.SendChunkMessage(R3, ask()),
                new Action.SendChunk(ask()),
                new Action.StoreChunk(SNAPSHOT.id(), 1, Payload.utf8("x")),
                new Action.CheckSnapshot(SNAPSHOT));
    }

    static List<LeaderAction> leaderActions() {
        return List.of(
                new LeaderAction.Send(R2, fromLeader(TERM, L1).get(0)),
                new LeaderAction.Publish(new ServingState.Serving(TERM)),
                new LeaderAction.Accept(3, id("5/6")),
                new LeaderAction.Reject(4, new Rejection.NotServing("starting")),
                new LeaderAction.AllowRead(5, Index.of(6), ReadTime.ZERO),
                new LeaderAction.RespondMembers(6, FOUNDING.members(), id("5/6")),
                new LeaderAction.RespondUnknown(7, "superseded"),
                new LeaderAction.Abandon(Index.of(7), "superseded"),
                new LeaderAction.HandOver("no voter"),
                new LeaderAction.End("r1 hears another"),
                new LeaderAction.TakeState(id("5/6")),
                new LeaderAction.Report("a sentence"));
    }

    static List<Rejection> rejections() {
        return List.of(
                new Rejection.NotServing("starting"),
                new Rejection.Overloaded(100),
                new Rejection.TooLarge(9, 8),
                new Rejection.Failed("no such key"),
                new Rejection.SessionExpired(id("1/2")),
                new Rejection.SessionsFull("2 sessions are open", 1_000),
                new Rejection.ChangesGone(Index.of(7)),
                new Rejection.BadRequest("no key"));
    }

    static List<ServingState> servingStates() {
        return List.of(
                new ServingState.NotServing("starting"),
                new ServingState.Serving(TERM),
                new ServingState.Poisoned("journal unreadable"));
    }

    static List<Content> contents() {
        return List.of(
                new Content.NoOp(),
                new Content.SnapshotMarker(),
                new Content.OpenSession(new SessionLimits(1_000, 2, 3, 4), false),
                new Content.CloseSession(EntryId.of(1, 2)),
                entry("1/2").content(),
                new Content.Decided(
                        List.of(Payload.utf8("x")),
                        Payload.utf8("y"),
                        Optional.empty(),
                        Optional.empty()),
                new Content.VersionRaised(2),
                new Content.ClockStep(1_500),
                new Content.Readmitted(R2, Replicas.secondIncarnation(R2)),
                new Content.MembersChanged(FOUNDING.members()));
    }
}
